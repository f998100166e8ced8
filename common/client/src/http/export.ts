import { json } from 'node:stream/consumers';
import type { Address } from '@rfs/base/config';
import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import { activeHttpAddress, responsiveHttpAddresses } from './addresses.js';
import type { HttpClient } from './client.js';
import { describeFetchError, fetchErrorToRefusal, parseRemoteException } from './refusal.js';

/** An export that a namenode has begun to send. */
export interface NamespaceExportResponse {
  /** The index of the last log entry in the exported state, and the time of that entry. */
  readonly index: string;
  readonly time: string;
  /** Identifies the exported rows. Empty if the namenode cannot confirm them later. */
  readonly tag: string;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** What to export. */
export interface NamespaceExportRequest {
  readonly path: string;
  readonly table: string;
  readonly format: string;
  /** The names of the wanted columns; undefined means all. */
  readonly columns: readonly string[] | undefined;
  /** False: only the columns are wanted, without rows. */
  readonly rows?: boolean;
}

/** The file system to query, and the HTTP client that authenticates the caller. */
export interface NamenodeHttpContext {
  readonly authority: string;
  readonly http: HttpClient;
}

/**
 * Requests an export from each namenode in turn, followers first. Returns "unchanged" if it would have the
 * rows of the earlier export with the tag `known`. Throws FailureError.
 */
export async function openNamespaceExport(
  client: NamenodeHttpContext,
  wanted: NamespaceExportRequest,
): Promise<NamespaceExportResponse>;
export async function openNamespaceExport(
  client: NamenodeHttpContext,
  wanted: NamespaceExportRequest,
  known: string | undefined,
): Promise<NamespaceExportResponse | 'unchanged'>;
export async function openNamespaceExport(
  client: NamenodeHttpContext,
  { path, table, format, columns, rows = true }: NamespaceExportRequest,
  known?: string,
): Promise<NamespaceExportResponse | 'unchanged'> {
  const query = new URLSearchParams({ path, table, format, rows: String(rows) });
  if (columns !== undefined) query.set('columns', columns.join());
  return tryEachNamenode(client, (address) =>
    request(client.http, client.http.urlOf(address, `/api/v1/export?${query}`), known),
  );
}

/** Requests a backup of all nameservices from each namenode in turn, and returns its bytes. Throws FailureError. */
export async function fetchBackup(client: NamenodeHttpContext): Promise<AsyncIterable<Uint8Array>> {
  return (await download(client, '/api/v1/backup', 'backup')).bytes;
}

/**
 * Requests an Apache HDFS fsimage, as `dfsadmin -fetchImage` does. Throws FailureError, and so does reading the bytes.
 */
export async function fetchFsImage(client: NamenodeHttpContext) {
  const { headers, bytes } = await download(client, '/imagetransfer?getimage=1&txid=latest', 'image');
  return { name: headers.get('x-image-edits-name') ?? '', md5: headers.get('x-md5-digest'), bytes };
}

/** Requests a path of the console's API from each namenode in turn. Throws FailureError. */
export async function fetchConsoleApiJson(client: NamenodeHttpContext, path: string): Promise<unknown> {
  return json((await download(client, path, 'answer')).bytes);
}

/** Sends a request of the console's API to the active namenode: a GET, or with a body a POST. Throws FailureError. */
export async function requestFromLeader(
  { authority, http }: NamenodeHttpContext,
  path: string,
  body?: object,
): Promise<unknown> {
  const url = http.urlOf(await activeHttpAddress(authority, http), path);
  const headers = { 'content-type': 'application/json', 'X-XSRF-HEADER': '1' };
  const init = body && { method: 'POST', headers, body: JSON.stringify(body) };
  const { ok, status, text } = await http
    .fetch(url, init)
    .then(async (response) => ({ ok: response.ok, status: response.status, text: await response.text() }))
    .catch((error) => Promise.reject(new FailureError(fetchErrorToRefusal(error, url.host))));
  if (!ok) throw new FailureError(parseRemoteException(text, `${url.host} responded with status ${status}`));
  return JSON.parse(text);
}

/**
 * Runs a whole download again if it has failed with an IOException. A namenode that has met damage on the way refuses
 * the second request, so another namenode serves it, or the error names the damage.
 */
export function repeatFailedDownload<Result>(attempt: () => Promise<Result>): Promise<Result> {
  return attempt().catch((error) => {
    if (error instanceof FailureError && error.failure.code === 'IOException') return attempt();
    throw error;
  });
}

function download(client: NamenodeHttpContext, path: string, what: string) {
  return tryEachNamenode(client, async (address) => {
    const url = client.http.urlOf(address, path);
    try {
      const response = await client.http.fetch(url);
      if (response.ok) return { headers: response.headers, bytes: bytesIn(response, `the ${what} from ${url.host}`) };
      return new FailureError(
        parseRemoteException(await response.text(), `${url.host} responded with status ${response.status}`),
      );
    } catch (error) {
      return new FailureError(fetchErrorToRefusal(error, url.host));
    }
  });
}

async function* bytesIn(response: Response, what: string): AsyncGenerator<Uint8Array, void> {
  try {
    yield* bodyOf(response);
  } catch (error) {
    const text = `${what} was interrupted (${describeFetchError(error as Error)}). See the log of that namenode for the cause`;
    throw refusalError('IOException', text);
  }
}

async function tryEachNamenode<Reply>(
  { authority, http }: NamenodeHttpContext,
  request: (address: Address) => Promise<Reply | FailureError>,
): Promise<Reply> {
  let reason: FailureError | undefined;
  for (const address of await responsiveHttpAddresses(authority, http)) {
    const found = await request(address);
    if (!(found instanceof FailureError)) return found;
    reason = found;
    // Another namenode would refuse this too.
    if (found.failure.code !== 'RetriableException' && found.failure.code !== 'ConnectException') break;
  }
  throw reason;
}

async function request(
  http: HttpClient,
  url: URL,
  known: string | undefined,
): Promise<NamespaceExportResponse | 'unchanged' | FailureError> {
  try {
    const response = await http.fetch(url, { headers: known === undefined ? {} : { 'if-none-match': known } });
    const { headers, status } = response;
    if (status === 304) return 'unchanged';
    const index = headers.get('x-rfs-index');
    const time = headers.get('x-rfs-time');
    const tag = headers.get('etag') ?? '';
    if (response.ok && index !== null && time !== null)
      return { index, time, tag, bytes: bytesIn(response, `the export from ${url.host}`) };
    return new FailureError(parseRemoteException(await response.text(), `${url.host} responded with status ${status}`));
  } catch (error) {
    return new FailureError(fetchErrorToRefusal(error, url.host));
  }
}

/**
 * The body of a response. It keeps the response itself until the reading begins: Node.js cancels the body of a response
 * that nothing refers to any more, and the export would be empty.
 */
async function* bodyOf(response: Response): AsyncGenerator<Uint8Array, void> {
  if (response.body !== null) yield* response.body;
}
