import { readFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';

/**
 * The response of Apache HDFS 3.4.1 to one request. apache/record.py recorded it and replaced the values that differ in
 * each run.
 */
export interface RecordedResponse {
  readonly status: number;
  readonly type?: string;
  readonly location?: string;
  readonly body?: string;
}

export interface RecordedExchange {
  /** The method, a space, and the URL after the prefix. */
  readonly request: string;
  readonly body?: string;
  /** The second answer is the datanode's. */
  readonly answers: readonly RecordedResponse[];
}

export const recordedApacheExchanges = readRecording('answers.json') as readonly RecordedExchange[];

/** The status of a request that rfs answers differently on purpose, and the reason. */
interface DeliberateDifference {
  readonly status: number;
  readonly why: string;
  /** The namenode's service refuses the request. So a test with a stand-in for the service does not see this. */
  readonly byNamenode?: true;
}

export const deliberateDifferencesFromApache = readRecording('deliberate.json') as Readonly<
  Record<string, DeliberateDifference>
>;

function readRecording(name: string): unknown {
  return JSON.parse(readFileSync(new URL(`../../apache/${name}`, import.meta.url), 'utf8'));
}

/** The refusal in a recorded answer. */
export interface RecordedRefusal {
  readonly exception: string;
  readonly javaClassName: string;
  readonly message: string | null;
}

export function parseRecordedRefusal({ body }: RecordedResponse): RecordedRefusal | undefined {
  if (body === undefined || !/^\{\s*"RemoteException"/.test(body)) return undefined;
  return (JSON.parse(body) as { RemoteException: RecordedRefusal }).RemoteException;
}

/** Replaces addresses, and removes what Apache does not send, as in apache/record.py. */
function normalize(text: string): string {
  return text.replaceAll(/127\.0\.0\.\d+:\d+/g, 'host:7').replaceAll(/&(stateid|redirectid)=[\w-]+/g, '');
}

export interface ReceivedResponse extends RecordedResponse {
  readonly headers: IncomingMessage['headers'];
}

/** Sends a request exactly as written and reads the whole response. */
export function sendRawRequest(
  port: number,
  method: string,
  path: string,
  options: { readonly body?: string | undefined; readonly headers?: Record<string, string> } = {},
): Promise<ReceivedResponse> {
  return new Promise((resolve, reject) => {
    const sent = httpRequest({ port, host: '127.0.0.1', method, path, headers: options.headers ?? {}, agent: false });
    sent.on('error', reject);
    sent.on('response', (response) => {
      const chunks: string[] = [];
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const { headers, statusCode = 0 } = response;
        const body = normalize(chunks.join(''));
        resolve({
          status: statusCode,
          headers,
          ...(headers['content-type'] === undefined ? {} : { type: headers['content-type'] }),
          ...(headers.location === undefined ? {} : { location: normalize(headers.location) }),
          ...(body === '' ? {} : { body }),
        });
      });
    });
    sent.end(options.body);
  });
}
