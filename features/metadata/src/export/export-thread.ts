import { isFailure } from '@rfs/base/failure';
import { lowerThreadPriority } from '@rfs/base/system';
import { serveParent, withTransferList } from '@rfs/base/threads';
import { openReadOnlyStoreView } from '@rfs/namenode/store';
import { failure } from '@rfs/protocol/exceptions';
import { mergePartialExports } from './formats/merge.js';
import { ExportJob, footerMetadataOfExport, WRITERS_BY_FORMAT } from './job.js';
import type { ExportThreadCalls, ExportThreadParentCalls, MergeThreadArguments } from './messages.js';

function send(chunk: Uint8Array): void {
  host.notify('chunk', withTransferList(chunk, [chunk.buffer as ArrayBuffer]));
}

const run: ExportThreadCalls['run'] = async (location, request, stopped) => {
  const isStopped = (): boolean => Atomics.load(stopped, 0) === 1;
  const view = openReadOnlyStoreView(location);
  if (view === undefined)
    return failure('RetriableException', 'This namenode has just installed a snapshot; try again');
  try {
    const job = ExportJob.begin(view, request, ({ request, resource, allowed, verdict }) => {
      if (!allowed) host.notify('denied', { request, resource, allowed, verdict });
    });
    if (isFailure(job)) return job;
    host.notify('begun', job.state);
    while (job.read(isStopped) && !isStopped()) {
      const { blockIdsToLocate } = job;
      const chunk = job.take(
        blockIdsToLocate &&
          (await host.call('locate', withTransferList(blockIdsToLocate, [blockIdsToLocate.buffer as ArrayBuffer]))),
      );
      await host.call('awaitCredit');
      send(chunk);
    }
    if (!isStopped()) send(job.end());
    return job.rows;
  } finally {
    view.close();
  }
};

async function* readPart(part: number): AsyncGenerator<Uint8Array, void> {
  for (let bytes = await host.call('readPart', part); bytes; bytes = await host.call('readPart', part)) yield bytes;
}

async function merge({ partCount, request, state }: MergeThreadArguments): Promise<number> {
  const parts = Array.from({ length: partCount }, (_, part) => readPart(part));
  const chunks = mergePartialExports(
    parts,
    request.columns,
    (columns) => new WRITERS_BY_FORMAT[request.format](columns),
    footerMetadataOfExport(request, state),
  );
  let next = await chunks.next();
  for (; !next.done; next = await chunks.next()) {
    await host.call('awaitCredit');
    send(next.value);
  }
  return next.value;
}

lowerThreadPriority();
const host = serveParent<ExportThreadParentCalls>({ run, merge } satisfies ExportThreadCalls);
