import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { requireAddress } from '@rfs/base/address';
import { ByteReader, ByteWriter, type Codec } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { connectTcp, connectTls } from '@rfs/base/network';

export interface GrpcMethod<Request, Response> {
  /** Such as `/pdpb.PD/GetRegion`. */
  readonly path: string;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
}

/** Sends one message to `host:port` and receives one. After a rejection, the server may or may not have acted. */
export interface Transport {
  call<Request, Response>(
    address: string,
    method: GrpcMethod<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response>;
  close(): void;
}

/** PEM files. They are read for each new connection, so they can be replaced. */
export interface TlsPaths {
  readonly ca: string;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/** Before each message are a byte that says whether it is compressed, and its length in 4 bytes. */
const PREFIX_BYTES = 5;
const MAX_RESPONSE_BYTES = 256 << 20;
/** With HTTP/2's default of 64 KB, a page of a scan would take many round trips. */
const WINDOW_BYTES = 8 << 20;

/** gRPC (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md), with one connection for each address. */
export class GrpcTransport implements Transport {
  private readonly clock: Clock;
  private readonly tls: TlsPaths | undefined;
  private readonly sessions = new Map<string, ClientHttp2Session>();
  private isClosed = false;

  constructor(clock: Clock, tls?: TlsPaths) {
    this.clock = clock;
    this.tls = tls;
  }

  async call<Request, Response>(
    address: string,
    method: GrpcMethod<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response> {
    const session = this.sessionTo(address);
    // The connection may be silently dead, so the next call opens a new one.
    const timer = this.clock.setTimer(timeoutMs, () => session.destroy(new Error('the request timed out')));
    try {
      const body = await exchange(session, method.path, frame(method.request, request));
      if (body.length < PREFIX_BYTES || body[0] !== 0 || body.readUInt32BE(1) !== body.length - PREFIX_BYTES) {
        throw new Error('the response is not a single uncompressed message');
      }
      return method.response.decode(new ByteReader(body, PREFIX_BYTES), body.length);
    } catch (error) {
      const { message } = ((error as Error).cause ?? error) as Error;
      throw new Error(`${method.path} at ${address}: ${message}`);
    } finally {
      timer.cancel();
    }
  }

  close(): void {
    this.isClosed = true;
    for (const session of this.sessions.values()) session.destroy();
  }

  private sessionTo(address: string): ClientHttp2Session {
    if (this.isClosed) throw new Error('the client is closed');
    const known = this.sessions.get(address);
    if (known !== undefined && !known.closed && !known.destroyed) return known;
    const { tls } = this;
    const read = (path: string | undefined) => (path === undefined ? undefined : readFileSync(path));
    const session = connect(`${tls ? 'https' : 'http'}://${address}`, {
      settings: { initialWindowSize: WINDOW_BYTES },
      createConnection: () => {
        const target = requireAddress(address);
        if (tls === undefined) return connectTcp(target);
        return connectTls(target, {
          ca: read(tls.ca),
          cert: read(tls.cert),
          key: read(tls.key),
          ALPNProtocols: ['h2'],
        });
      },
    });
    session.once('connect', () => session.destroyed || session.setLocalWindowSize(WINDOW_BYTES));
    // The session's streams get the same error.
    session.on('error', () => undefined);
    this.sessions.set(address, session);
    return session;
  }
}

function frame<Request>(codec: Codec<Request>, request: Request): Buffer {
  const writer = new ByteWriter(256);
  writer.bytes(new Uint8Array(PREFIX_BYTES));
  codec.encode(writer, request);
  const bytes = writer.copy();
  bytes.writeUInt32BE(bytes.length - PREFIX_BYTES, 1);
  return bytes;
}

function exchange(session: ClientHttp2Session, path: string, request: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const pieces: Buffer[] = [];
    let bytes = 0;
    // An error may have its status in the headers.
    let ending: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers']) stream.on(event, (headers) => (ending = headers));
    stream.on('data', (piece: Buffer) => {
      bytes += piece.length;
      if (bytes <= MAX_RESPONSE_BYTES) pieces.push(piece);
      else stream.destroy(new Error(`the response is larger than ${MAX_RESPONSE_BYTES} bytes`));
    });
    stream.on('error', reject);
    stream.on('close', () => {
      const { 'grpc-status': status, 'grpc-message': message = '' } = ending;
      if (status === '0') resolve(Buffer.concat(pieces, bytes));
      else reject(new Error(status === undefined ? 'the connection was closed' : `gRPC status ${status} ${message}`));
    });
    stream.end(request);
  });
}
