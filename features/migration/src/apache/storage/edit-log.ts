import { open } from 'node:fs/promises';
import { catchFileNotFound } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { EditLogSegment, EditOp } from '../edits/index.js';
import { type ApacheStorage, findStorageFiles, READ_CHUNK_BYTES } from './directories.js';
import type { ApacheEnv } from './journal-node.js';
import { type EditSource, JournalQuorumClient, segmentToEditSource } from './quorum.js';

/** No segment has the transactions from `firstTxid` on. Apache purges old edits, so a newer image may have them. */
export class MissingEditsError extends StartRefused {
  constructor(firstTxid: number, lastTxid: number, storage: ApacheStorage) {
    const places = [...storage.directories, ...(storage.journal === undefined ? [] : ['the journal nodes'])];
    super(
      `the edits from transaction ${firstTxid} to ${lastTxid} are not in ${places.join(', ')}. Without them, files ` +
        'would be lost and their blocks deleted. Restore their segments, or a newer image',
    );
  }
}

/**
 * All ops after `txid`, without a gap. If a copy of a segment is damaged, another one takes its place.
 *
 * With `'committed'`, Apache may run and nothing is changed. The ops are those that no crash or failover can roll back.
 * With `'final'`, Apache is stopped, and the ops are those that its next start would replay. The journal nodes then
 * promise a new epoch, as they do for each new writer, so Apache can still start afterwards.
 *
 * Throws DamagedEditsError, MissingEditsError or another StartRefused, after the last good op.
 */
export async function* editsAfter(
  storage: ApacheStorage,
  txid: number,
  extent: 'committed' | 'final',
  env: ApacheEnv,
): AsyncGenerator<EditOp, void> {
  const sources = await sourcesOf(storage, txid + 1, extent === 'final', env);
  let next = txid + 1;
  // The last transaction that a failed copy should have had.
  let failed: { readonly txid: number; readonly error: StartRefused } | undefined;
  const failure = () => (failed !== undefined && failed.txid >= next ? failed.error : undefined);
  for (const source of sources) {
    if (source.lastTxid !== undefined && source.lastTxid < next) continue;
    if (source.firstTxid > next) throw failure() ?? new MissingEditsError(next, source.firstTxid - 1, storage);
    let reached = source.firstTxid;
    try {
      for await (const op of source.read()) {
        reached = op.txid + 1;
        if (op.txid < next) continue;
        next = reached;
        yield op;
      }
    } catch (error) {
      if (!(error instanceof StartRefused)) throw error;
      // Another copy must get past the damage of a segment in progress, and to the end of a finalized one.
      const needed = source.lastTxid ?? reached;
      if (needed >= (failed?.txid ?? 0)) failed = { txid: needed, error };
    }
  }
  const error = failure();
  if (error !== undefined) throw error;
  const mustReach = extent === 'final' ? storage.seenTxid : (storage.images[0]?.txid ?? 0);
  if (next <= mustReach) throw new MissingEditsError(next, mustReach, storage);
}

/** In the order of their first transactions. */
async function sourcesOf(storage: ApacheStorage, txid: number, isFinal: boolean, env: ApacheEnv) {
  const { journal, sharedDirectory, editsDirectories } = storage;
  const sources: EditSource[] = [];
  for (const directory of new Set([...editsDirectories, ...(sharedDirectory === undefined ? [] : [sharedDirectory])])) {
    // With shared edits, a namenode's local in-progress segment may have ops that a failover has discarded.
    const decides = journal === undefined && directory === (sharedDirectory ?? directory);
    for (const segment of await segmentsIn(directory, !isFinal)) {
      if (decides || segment.lastTxid !== undefined) sources.push(segmentToEditSource(segment));
    }
  }
  const quorum = journal && new JournalQuorumClient(journal, storage, env);
  const all = sources.concat((await (isFinal ? quorum?.recovered(txid) : quorum?.committed(txid))) ?? []);
  // A failed directory keeps a stale in-progress segment, so ignore those that a finalized segment covers.
  const lastFinalized = all.reduce((last, { lastTxid = 0 }) => Math.max(last, lastTxid), 0);
  return all
    .filter(({ firstTxid, lastTxid }) => lastTxid !== undefined || firstTxid > lastFinalized)
    .sort((a, b) => a.firstTxid - b.firstTxid);
}

async function segmentsIn(directory: string, mayGrow: boolean): Promise<EditLogSegment[]> {
  const files = [
    ...(await findStorageFiles(directory, /^edits_inprogress_(\d+)$/)),
    ...(await findStorageFiles(directory, /^edits_(\d+)-(\d+)$/)),
  ];
  return files.map(({ path, numbers: [firstTxid = 0, lastTxid] }) => {
    const isGrowing = mayGrow && lastTxid === undefined;
    return { name: path, firstTxid, lastTxid, isGrowing, open: () => bytesOf(path, isGrowing) };
  });
}

/** A file that Apache has renamed or purged since the listing has no bytes. */
async function* bytesOf(path: string, isGrowing: boolean): AsyncGenerator<Uint8Array> {
  const file = await catchFileNotFound(open(path, 'r'), undefined);
  if (file === undefined) return;
  try {
    for await (const piece of file.createReadStream({ highWaterMark: READ_CHUNK_BYTES, autoClose: false })) {
      // Apache may not have synced these bytes yet. Sync them, so that a power loss cannot lose edits that were already
      // read.
      if (isGrowing) await file.datasync();
      yield piece;
    }
  } finally {
    await file.close();
  }
}
