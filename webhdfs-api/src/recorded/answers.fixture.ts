import { readFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';

/**
 * The response of Apache HDFS 3.4.1 to one request. apache/record.py recorded it and replaced the values that differ in
 * each run.
 */
export interface Recorded {
  readonly status: number;
  readonly type?: string;
  readonly location?: string;
  readonly body?: string;
}

export interface Step {
  /** The method, a space, and the URL after the prefix. */
  readonly request: string;
  readonly body?: string;
  /** The second answer is the datanode's. */
  readonly answers: readonly Recorded[];
}

export const steps = read('answers.json') as readonly Step[];

/** The status of a request that rfs answers differently on purpose, and the reason. */
interface Deliberate {
  readonly status: number;
  readonly why: string;
  /** The namenode's service refuses the request. So a test with a stand-in for the service does not see this. */
  readonly byNamenode?: true;
}

export const deliberate = read('deliberate.json') as Readonly<Record<string, Deliberate>>;

function read(name: string): unknown {
  return JSON.parse(readFileSync(new URL(`../../apache/${name}`, import.meta.url), 'utf8'));
}

/** The refusal in a recorded answer. */
export interface RecordedRefusal {
  readonly exception: string;
  readonly javaClassName: string;
  readonly message: string | null;
}

export function refusalIn({ body }: Recorded): RecordedRefusal | undefined {
  if (body === undefined || !/^\{\s*"RemoteException"/.test(body)) return undefined;
  return (JSON.parse(body) as { RemoteException: RecordedRefusal }).RemoteException;
}

/** Replaces addresses, and removes what Apache does not send, as in apache/record.py. */
function equal(text: string): string {
  return text.replaceAll(/127\.0\.0\.\d+:\d+/g, 'host:7').replaceAll(/&stateid=-?\d+/g, '');
}

export interface Asked extends Recorded {
  readonly headers: IncomingMessage['headers'];
}

/** Sends a request exactly as written and reads the whole response. */
export function ask(
  port: number,
  method: string,
  path: string,
  options: { readonly body?: string | undefined; readonly headers?: Record<string, string> } = {},
): Promise<Asked> {
  return new Promise((resolve, reject) => {
    const sent = httpRequest({ port, host: '127.0.0.1', method, path, headers: options.headers ?? {}, agent: false });
    sent.on('error', reject);
    sent.on('response', (response) => {
      const pieces: string[] = [];
      response.setEncoding('utf8');
      response.on('data', (piece: string) => pieces.push(piece));
      response.on('error', reject);
      response.on('end', () => {
        const { headers, statusCode = 0 } = response;
        const body = equal(pieces.join(''));
        resolve({
          status: statusCode,
          headers,
          ...(headers['content-type'] === undefined ? {} : { type: headers['content-type'] }),
          ...(headers.location === undefined ? {} : { location: equal(headers.location) }),
          ...(body === '' ? {} : { body }),
        });
      });
    });
    sent.end(options.body);
  });
}
