import { assertInvariant } from '../../world/invariant.js';
import { DIRECTORY, LedgerFile } from '../checks/ledger.js';
import type { ClientContext } from './context.js';

/** More would keep too many blocks. It does not limit the snapshots before a truncate. */
const MAX_SNAPSHOTS = 8;

/**
 * Takes a snapshot, and adds its copies of the open files and of `closed` to the ledger. Each must have what was flushed
 * before, unless a fault kept the leader from asking the datanodes, or these from knowing.
 */
export async function takeSnapshot(client: ClientContext, closed?: LedgerFile): Promise<void> {
  const { dfs, ledger, progress, process, world } = client;
  if (closed === undefined && (world.counts.snapshots ?? 0) >= MAX_SNAPSHOTS) return;
  await dfs.snapshots.allow(DIRECTORY);
  const before = ledger.files
    .filter((file) => (file === closed || !file.isSettled) && file.untruncated === undefined)
    .map((file) => ({
      file,
      flushedBytes: file.flushedBytes,
      versions: file.formerVersions.length,
      faults: progress.watch(file, process),
    }));
  const snapshot = await dfs.snapshots.create(DIRECTORY, `s${world.count('snapshots')}`);
  progress.observe();
  const copies = before
    .filter(({ file, versions }) => file.formerVersions.length === versions)
    .map(({ file, flushedBytes, faults }) => ({
      path: snapshot + file.path.slice(DIRECTORY.length),
      bytes: file.bytes,
      promisedBytes:
        file === closed || (faults.isCalm() && progress.hasWitness(file))
          ? Math.min(flushedBytes, file.flushedBytes)
          : 0,
    }));
  for (const { path, bytes, promisedBytes } of copies) {
    const { lengthBytes } = (await dfs.getFileInfo(path))!;
    assertInvariant(
      promisedBytes <= lengthBytes && lengthBytes <= bytes.length,
      'snapshot',
      () => `${path} has ${lengthBytes} bytes, but ${promisedBytes} were flushed and ${bytes.length} written`,
    );
    const kept = new LedgerFile(path, false);
    kept.bytes = bytes.subarray(0, lengthBytes);
    kept.flushedBytes = lengthBytes;
    ledger.snapshotFiles.push(kept);
  }
}
