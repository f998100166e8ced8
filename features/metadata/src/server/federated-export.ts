import { maxOf } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import type { NameserviceHttpClient } from '@rfs/namenode/endpoints';
import { API_PATH_PREFIX } from '@rfs/namenode/endpoints';
import type { PathNameserviceScope } from '@rfs/namenode/federation';
import type { Identity } from '@rfs/protocol/service';
import type { NamespaceExporter, RunningExport, StartExport } from '../export/exports.js';
import type { ExportedState, ExportRequest } from '../export/job.js';

export interface FederatedExportOptions {
  /** Exports what this nameservice has. */
  readonly startExport: StartExport;
  readonly nameservices?: NameserviceHttpClient;
  readonly mergeExports?: NamespaceExporter['merge'];
}

type Wanted = Pick<ExportRequest, 'path' | 'table' | 'columns' | 'rows'>;

/** How long an export waits for the index of a nameservice that has none of its rows. */
const INDEX_TIMEOUT_MS = 1000;

/** Starts exports that have the rows of all nameservices. */
export function createFederatedExporter({
  startExport,
  nameservices,
  mergeExports,
}: FederatedExportOptions): StartExport {
  return (request, listener, identity) => {
    if (!nameservices || !mergeExports || !identity || nameservices.gatherer.count === 1)
      return startExport(request, listener);
    const stopped = new AbortController();
    let running: RunningExport | undefined;
    let credit = 0;
    const open = (scope: PathNameserviceScope) => openParts(nameservices, scope, request, identity, stopped.signal);
    void nameservices.gather(request.path, identity, open).then((opened) => {
      if (stopped.signal.aborted) return;
      if (isFailure(opened)) return listener.refused(opened);
      listener.begun(opened.state);
      running = mergeExports({ request, state: opened.state }, opened.parts, listener);
      for (; credit > 0; credit--) running.more();
    });
    return {
      more: () => (running === undefined ? void credit++ : running.more()),
      stop: () => {
        stopped.abort();
        running?.stop();
      },
    };
  };
}

/** Throws FailureError. */
async function openParts(
  nameservices: NameserviceHttpClient,
  scope: PathNameserviceScope,
  { path, table, columns, rows }: Wanted,
  identity: Identity,
  stopped: AbortSignal,
): Promise<{ state: ExportedState; parts: AsyncIterator<Uint8Array, void>[] }> {
  const query = new URLSearchParams({
    path,
    table,
    rows: String(rows),
    columns: columns ? ['path', ...columns].join() : '',
  });
  const failed = new AbortController();
  const request = {
    url: `${API_PATH_PREFIX}/export?${query}`,
    identity,
    scope,
    signal: AbortSignal.any([stopped, failed.signal]),
  };
  const indexes = await Promise.all(
    Array.from({ length: nameservices.gatherer.count }, (_, each) =>
      scope.owners.includes(each) || !nameservices.gatherer.numbers.includes(each)
        ? '0'
        : newestIndex(nameservices, each, identity),
    ),
  );
  const responses = await Promise.all(scope.owners.map((owner) => nameservices.request(owner, request))).catch(
    (error: unknown) => {
      failed.abort();
      throw error;
    },
  );
  const header = (at: number, name: string): string => responses[at]?.headers.get(name) ?? '';
  for (const [at, owner] of scope.owners.entries()) indexes[owner] = header(at, 'x-rfs-index');
  const timeMs = maxOf(responses.map((_, at) => Date.parse(header(at, 'x-rfs-time'))));
  return {
    state: {
      index: indexes.join('.'),
      timeMs,
      clusterId: header(0, 'x-rfs-cluster'),
      isRepeatable: responses.every(({ headers }) => headers.has('etag')),
    },
    parts: scope.owners.map((owner, at) => nameservices.bodyOf(owner, responses[at] as Response)),
  };
}

/**
 * The event position after the export. It is "?" for an unavailable nameservice, which must not block an export of the
 * others.
 */
async function newestIndex(
  nameservices: NameserviceHttpClient,
  nameservice: number,
  identity: Identity,
): Promise<string> {
  try {
    const request = { url: '/events?from=now&follow=false', identity, signal: AbortSignal.timeout(INDEX_TIMEOUT_MS) };
    const text = await nameservices.read(nameservice, request);
    return /^id: (\d+)$/m.exec(text)?.[1] ?? '?';
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return '?';
  }
}
