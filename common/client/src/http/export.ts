import { FailureError } from '@rfs/base/failure';
import { httpAddresses } from './addresses.js';
import type { HttpClient } from './client.js';
import { noAnswer, refusalIn } from './refusal.js';

/** An export that a namenode has begun to send. */
export interface OpenedExport {
  /** The index of the last log entry in the exported state, and the time of that entry. */
  readonly index: string;
  readonly time: string;
  /** Identifies the exported state, also among several clusters. */
  readonly tag: string;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** What to export. */
export interface WantedExport {
  readonly path: string;
  readonly table: string;
  readonly format: string;
  /** The names of the wanted columns; undefined means all. */
  readonly columns: readonly string[] | undefined;
  /** False: only the columns are wanted, without rows. */
  readonly rows?: boolean;
}

/** Where to ask, and for whom. */
export interface ExportClient {
  readonly authority: string;
  readonly http: HttpClient;
}

/**
 * Asks the namenodes one after the other for an export, those that do not lead first. The answer is "unchanged" if the
 * log has no newer entry than the state `known`, which an earlier export had. Throws FailureError.
 */
export async function openExport(client: ExportClient, wanted: WantedExport): Promise<OpenedExport>;
export async function openExport(
  client: ExportClient,
  wanted: WantedExport,
  known: string | undefined,
): Promise<OpenedExport | 'unchanged'>;
export async function openExport(
  { authority, http }: ExportClient,
  { path, table, format, columns, rows = true }: WantedExport,
  known?: string,
): Promise<OpenedExport | 'unchanged'> {
  const query = new URLSearchParams({ path, table, format, rows: String(rows) });
  if (columns !== undefined) query.set('columns', columns.join());
  let reason: FailureError | undefined;
  for (const address of await httpAddresses(authority, http)) {
    const url = http.urlOf(address, `/api/v1/export?${query}`);
    const found = await ask(http, url, known);
    if (!(found instanceof FailureError)) return found;
    reason = found;
    // Another namenode would refuse this too.
    if (found.failure.code !== 'RetriableException' && found.failure.code !== 'ConnectException') break;
  }
  throw reason;
}

async function ask(
  http: HttpClient,
  url: URL,
  known: string | undefined,
): Promise<OpenedExport | 'unchanged' | FailureError> {
  try {
    const response = await http.fetch(url, { headers: known === undefined ? {} : { 'if-none-match': known } });
    const { headers, status } = response;
    if (status === 304) return 'unchanged';
    const index = headers.get('x-rfs-index');
    const time = headers.get('x-rfs-time');
    const tag = headers.get('etag') ?? '';
    if (response.ok && index !== null && time !== null) return { index, time, tag, bytes: bodyOf(response) };
    return new FailureError(refusalIn(await response.text(), `${url.host} answers ${status}`));
  } catch (error) {
    return new FailureError(noAnswer(error, url.host));
  }
}

/**
 * The body of a response. It keeps the response itself until the reading begins: Node.js cancels the body of a response
 * that nothing refers to any more, and the export would be empty.
 */
async function* bodyOf(response: Response): AsyncGenerator<Uint8Array, void> {
  if (response.body !== null) yield* response.body;
}
