import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { Readable } from 'node:stream';

interface Server {
  readonly endpoint: string;
  readonly accessKey: string;
  readonly secretKey: string;
}

const SIGNED = 'host;x-amz-content-sha256;x-amz-date';

/** A client that costs little: it signs no bodies, and keeps none. */
export class S3Client {
  private readonly server: Server;
  private readonly agent: Agent;
  private readonly url: URL;
  private readonly scope = [
    new Date().toISOString().slice(0, 10).replaceAll('-', ''),
    'us-east-1',
    's3',
    'aws4_request',
  ];
  private readonly signingKey: Uint8Array;

  /** @param ca the certificate of the gateway's CA, if it uses HTTPS */
  constructor(server: Server, ca?: Buffer) {
    this.agent = ca === undefined ? new Agent({ keepAlive: true }) : new TlsAgent({ keepAlive: true, ca });
    this.server = server;
    this.url = new URL(server.endpoint);
    const sign = (key: Uint8Array, part: string): Uint8Array => createHmac('sha256', key).update(part).digest();
    this.signingKey = this.scope.reduce(sign, Buffer.from(`AWS4${server.secretKey}`));
  }

  /**
   * Returns the length of the response's body. Throws unless it is a success.
   * @param path with the query, whose parameters must be sorted and encoded
   */
  async send(method: string, path: string, body: readonly Buffer[] = []): Promise<number> {
    const length = body.reduce((sum, piece) => sum + piece.length, 0);
    const headers = { ...this.signature(method, path), 'content-length': length };
    const { protocol, hostname, port } = this.url;
    const sent = request({ agent: this.agent, protocol, hostname, port, method, path, headers });
    if (body.length > 1) Readable.from(body).pipe(sent);
    else sent.end(body[0]);
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      sent.on('response', resolve).on('error', reject),
    );
    let bytes = 0;
    response.on('data', (piece: Buffer) => {
      bytes += piece.length;
    });
    await once(response, 'end');
    if ((response.statusCode as number) >= 300)
      throw new Error(`${method} ${this.url.origin}${path}: ${response.statusCode}`);
    return bytes;
  }

  close(): void {
    this.agent.destroy();
  }

  private signature(method: string, target: string): Record<string, string> {
    const [path, query = ''] = target.split('?');
    const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
    const headers = { host: this.url.host, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD', 'x-amz-date': date };
    const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`);
    const canonical = [method, path, query, ...lines, '', SIGNED, 'UNSIGNED-PAYLOAD'].join('\n');
    const scope = this.scope.join('/');
    const text = ['AWS4-HMAC-SHA256', date, scope, createHash('sha256').update(canonical).digest('hex')].join('\n');
    const signature = createHmac('sha256', this.signingKey).update(text).digest('hex');
    const credential = `Credential=${this.server.accessKey}/${scope}`;
    return {
      ...headers,
      authorization: `AWS4-HMAC-SHA256 ${credential}, SignedHeaders=${SIGNED}, Signature=${signature}`,
    };
  }
}
