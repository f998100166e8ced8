import { isFailure } from '@rfs/base/failure';
import type { ResponseOf } from '@rfs/protocol/service';
import { formatCallResponse } from '../clients/calls.js';
import { formatLocatedBlocks, locateBlocksJob, readBlocks } from '../clients/file-jobs.js';
import { type ClientJobContext, callNamenode, type SimClientJob } from '../clients/steps.js';
import {
  formatModelBlocks,
  formatModelFileStatus,
  type ModelInode,
  modelFileStatusOf,
  splitPathComponents,
} from '../model/model-files.js';
import { assertInvariant } from '../world/invariant.js';
import type { FederationChangeLedger } from './ledger.js';

/** The status of a path must be one that it had while the client waited. */
export function* readAndCheckStatus(ledger: FederationChangeLedger, path: string): SimClientJob {
  const end = watchModelPath(ledger, path, (node) => formatModelFileStatus(node && modelFileStatusOf(node)));
  const seen = formatCallResponse('getFileInfo', yield { type: 'status', path, coordinated: false });
  const states = new Set(end());
  assertInvariant(
    states.has(seen),
    'linearizability',
    () => `${path} is read as "${seen}"; it was ${[...states].join(', ')}`,
  );
}

/** A file in a snapshot must have blocks that it had while the client waited. */
export function* readAndCheckSnapshotFile(
  worker: ClientJobContext,
  ledger: FederationChangeLedger,
  path: string,
): SimClientJob {
  const beganMs = worker.world.scheduler.nowMs;
  const end = watchModelPath(ledger, path, (node) => formatModelBlocks(node?.blocks ?? []));
  const blocks = yield* locateBlocksJob(path);
  const states = new Set(end());
  if (blocks === undefined) return;
  const seen = formatLocatedBlocks(blocks);
  assertInvariant(
    states.has(seen),
    'snapshot',
    () => `${path} has the blocks ${seen} for a reader; it had ${[...states].join(', ')}`,
  );
  readBlocks(worker, blocks, beganMs);
}

/**
 * The owners of a divided directory answer at different moments. So a listing has only entries that existed at some time,
 * and exactly once each inode that was there all the time, however it was renamed.
 */
export function* readAndCheckListing(ledger: FederationChangeLedger, src: string): SimClientJob {
  const end = watchModelPath(
    ledger,
    src,
    (node) => node?.children && new Map([...node.children].map(([name, { id }]) => [id, name])),
  );
  const request = { src, startAfter: new Uint8Array(0), needLocation: false };
  const response = yield* callNamenode<ResponseOf<'getListing'>>('getListing', request);
  const states = end();
  if (!states.every((state) => state !== undefined) || isDenied(response)) return;
  const listing = isFailure(response) ? undefined : response.dirList?.partialListing;
  assertInvariant(listing !== undefined, 'listing', () => `${src} cannot be listed: ${JSON.stringify(response)}`);
  for (const { path, fileId = 0 } of listing) {
    const name = Buffer.from(path).toString();
    assertInvariant(
      states.some((state) => state.get(fileId) === name),
      'listing',
      () => `${src} never had ${name} as ${fileId}`,
    );
  }
  for (const id of inAll(states)) {
    const count = listing.filter(({ fileId }) => fileId === id).length;
    assertInvariant(count === 1, 'listing', () => `${src} has the inode ${id} ${count} times`);
  }
}

/** Likewise, a summary counts all that was below the directory all the time, and nothing that never was. */
export function* readAndCheckSummary(ledger: FederationChangeLedger, path: string): SimClientJob {
  const end = watchModelPath(ledger, path, (node) => node?.children && new Set(idsOf(node)));
  const response = yield* callNamenode<ResponseOf<'getContentSummary'>>('getContentSummary', { path });
  const states = end();
  if (!states.every((state) => state !== undefined) || isDenied(response)) return;
  assertInvariant(!isFailure(response), 'summary', () => `${path} has none: ${JSON.stringify(response)}`);
  const { fileCount, directoryCount, snapshotFileCount = 0, snapshotDirectoryCount = 0 } = response.summary;
  const count = fileCount + directoryCount - snapshotFileCount - snapshotDirectoryCount;
  const [least, most] = [inAll(states).length, new Set(states.flatMap((state) => [...state])).size];
  assertInvariant(
    least <= count && count <= most,
    'summary',
    () => `${path} has ${count} inodes, not ${least} to ${most}`,
  );
}

/** Looks at a path now and after every command. The returned function ends that, and returns what was seen. */
export function watchModelPath<T>(
  ledger: FederationChangeLedger,
  path: string,
  inspect: (node: ModelInode | undefined) => T,
): () => T[] {
  const states: T[] = [];
  const reader = (): void =>
    void states.push(...ledger.views(() => inspect(ledger.model.find(splitPathComponents(path)))));
  ledger.readers.add(reader);
  reader();
  return () => {
    ledger.readers.delete(reader);
    return states;
  };
}

function inAll(states: readonly (ReadonlyMap<number, string> | ReadonlySet<number>)[]): number[] {
  return [...states[0]!.keys()].filter((id) => states.every((state) => state.has(id)));
}

function idsOf({ id, children }: ModelInode): number[] {
  return [id, ...[...(children?.values() ?? [])].flatMap(idsOf)];
}

function isDenied(response: unknown): boolean {
  return isFailure(response) && response.code === 'AccessControlException';
}
