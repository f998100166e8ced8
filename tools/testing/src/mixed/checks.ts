import { basename } from 'node:path';
import { crc32c } from '@rfs/base/checksum';
import type { Random } from '@rfs/base/env';
import { MOUNT_STAGING_PREFIX } from '@rfs/protocol/attributes';
import { countNonEmptyDataBlocks, ecPolicyFromProto, spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { runRfs } from '../cluster/index.js';
import { replicaFiles } from './faults.js';
import {
  assertSameBytes,
  ENCRYPTION_ZONE_PATH,
  isInSnapshot,
  pick,
  REPLICATION_FACTORS,
  SNAPSHOTTABLE_DIRECTORY_PATH,
  WORKLOAD_DIRECTORIES,
  WORKLOAD_ROOT,
  WorkloadCheckError,
} from './model.js';
import type { FileAccessAdapter } from './protocols.js';
import { readAllReplicas } from './replicas.js';
import type { MixedWorkloadContext } from './run.js';

/** The directories that workload.sh gives a quota. */
const WITH_QUOTA = [`${WORKLOAD_ROOT}/both`, SNAPSHOTTABLE_DIRECTORY_PATH];

/** Waits until the cluster has healed, and compares all of it with the model. Tiering rules still convert files meanwhile. */
export async function checkClusterAgainstModel(
  run: MixedWorkloadContext,
  random: Random,
  protocols: readonly FileAccessAdapter[],
): Promise<void> {
  await run.retrying(() => deleteAbandonedUploads(run));
  await run.eventually(() => placementProblem(run));
  for (const [path, bytes] of run.model.files) {
    const { name, read } = pick(random, protocols);
    assertSameBytes('a read', path, await run.read(path), bytes);
    assertSameBytes(`a read by ${name}`, path, await run.retrying(() => read(path)), bytes);
    const stored = path.startsWith(ENCRYPTION_ZONE_PATH) ? await run.read(path, true) : bytes;
    await checkChecksum(run, path, stored.subarray(0, pick(random, [bytes.length, random.below(bytes.length + 1)])));
    await checkReplicas(run, path, stored);
    await checkParity(run, path);
  }
  for (const directory of WITH_QUOTA) await run.eventually(() => quotaProblem(run, directory));
  await run.eventually(cacheProblem);
  await run.eventually(async () => {
    const { code, out } = await runRfs(['fsck', '/']);
    const [findings = ''] = out.split('Status:');
    return code === 0 && !/Under replicated|Missing|CORRUPT/.test(findings) ? undefined : `fsck says: ${out}`;
  });
  run.note('files checked', `${run.model.files.size}`);
}

/** A WebHDFS upload whose datanode dies leaves its staged file for the user to delete (docs/recover/troubleshooting.md). */
async function deleteAbandonedUploads(run: MixedWorkloadContext): Promise<void> {
  if (!run.counts.has('write by WebHDFS failed')) return;
  for (const directory of WORKLOAD_DIRECTORIES) {
    for await (const { path } of run.dfs.list(directory)) {
      if (!basename(path).startsWith(MOUNT_STAGING_PREFIX)) continue;
      await run.dfs.delete(path, false);
      run.note('abandoned upload deleted', path);
    }
  }
}

/** Deletes everything, and waits until no replica is left on any disk or in any cache. */
export async function deleteAllAndCheckNoReplicas(run: MixedWorkloadContext): Promise<void> {
  const { dfs, model } = run;
  for (const name of model.snapshots) await dfs.snapshots.remove(SNAPSHOTTABLE_DIRECTORY_PATH, name);
  await run.eventually(async () => {
    // /system has the copies of conversions and the locks of balancers that were killed.
    // /lost+found has the blocks that the last `fsck -salvage` has copied.
    for (const path of [WORKLOAD_ROOT, '/system', '/lost+found']) await dfs.delete(path, true);
    const [left] = run.daemons.datanodes.flatMap(({ dir }) => replicaFiles(dir));
    const { usedBytes } = await dfs.fsStats();
    return left === undefined && usedBytes === 0 ? undefined : `${usedBytes} bytes are used, and ${left} is left`;
  });
  await run.eventually(async () => {
    const { out } = await runRfs(['dfsadmin', '-report']);
    return /^Cache Used: 0 /m.test(out) ? /^Cache Used: [1-9].*/m.exec(out)?.[0] : `the report is ${out}`;
  });
}

/** The datanodes have room for all files, so all that the directives need must be cached. */
async function cacheProblem(): Promise<string | undefined> {
  const { out } = await runRfs(['cacheadmin', '--json', '-listPools']);
  const [pool] = JSON.parse(out) as { bytesNeeded: number; bytesCached: number }[];
  return pool !== undefined && pool.bytesCached === pool.bytesNeeded ? undefined : `the cache pool is ${out}`;
}

function blocksOf({ dfs }: MixedWorkloadContext, path: string) {
  return dfs.blockLocations(path, 0, Number.MAX_SAFE_INTEGER);
}

/** Compares the locations of each block with its redundancy, and with the files on the disks. */
async function placementProblem(run: MixedWorkloadContext): Promise<string | undefined> {
  const onDisk = new Set(
    run.daemons.datanodes.flatMap(({ data, dir }) =>
      replicaFiles(dir).map((path) => `${data.split(':')[1]}/${basename(path)}`),
    ),
  );
  for (const path of run.model.files.keys()) {
    const { blocks, ecPolicy } = await blocksOf(run, path);
    const policy = ecPolicy && ecPolicyFromProto(ecPolicy);
    const replication = (await run.dfs.getFileInfo(path))?.replication;
    for (const block of blocks) {
      const { b, locs, blockIndices, corrupt } = block;
      const datanodes = new Set(locs.map(({ id }) => id.xferPort)).size;
      const parts = policy && countNonEmptyDataBlocks(policy, b.numBytes ?? 0) + policy.parityUnits;
      // A snapshot shows the replication of its time, but its blocks have that of the present file
      // (docs/reference/compatibility.md).
      const isEnough = parts
        ? datanodes === parts && new Set(blockIndices).size === parts
        : isInSnapshot(path)
          ? REPLICATION_FACTORS.includes(datanodes)
          : datanodes === replication;
      if (corrupt || !isEnough || locs.length !== datanodes) {
        return `block ${b.blockId} of ${path} has ${locs.length} locations on ${datanodes} datanodes, for ${parts ?? replication}`;
      }
      const missing = locs
        .map(({ id }, at) => `${id.xferPort}/${fileName(block, at)}`)
        .find((each) => !onDisk.has(each));
      if (missing !== undefined) return `the namenode names the replica ${missing} of ${path}, which is on no disk`;
    }
  }
  return undefined;
}

/** The name of the replica's file at a location. On disk, the ids of internal blocks count up from -2^63. */
function fileName({ b, blockIndices }: LocatedBlockProto, location: number): string {
  const index = blockIndices?.[location];
  return `blk_${index === undefined ? b.blockId : BigInt(-b.blockId - 1 + index) - 2n ** 63n}`;
}

/** @param stored the bytes of the file as the datanodes have them */
async function checkReplicas(run: MixedWorkloadContext, path: string, stored: Buffer): Promise<void> {
  for (const { block, datanode, bytes } of await run.retrying(() => readAllReplicas(run.dfs, path))) {
    const { offset, b } = block;
    const how = `the replica of block ${b.blockId} on port ${datanode.xferPort}`;
    assertSameBytes(how, path, bytes, stored.subarray(offset, offset + (b.numBytes ?? 0)));
  }
}

/** @param prefix the first bytes of the file as the datanodes have them */
async function checkChecksum(run: MixedWorkloadContext, path: string, prefix: Buffer): Promise<void> {
  const lengthBytes = prefix.length;
  if (lengthBytes === 0) return;
  const { bytes } = await run.retrying(() => run.dfs.fileChecksum(path, { mode: 'COMPOSITE_CRC', lengthBytes }));
  if (Buffer.from(bytes).readUInt32BE() === crc32c(prefix) >>> 0) return;
  throw new WorkloadCheckError(`the checksum of the first ${lengthBytes} bytes of ${path} is wrong`);
}

async function checkParity(run: MixedWorkloadContext, path: string): Promise<void> {
  const { blocks, ecPolicy } = await run.retrying(() => blocksOf(run, path));
  if (ecPolicy === undefined) return;
  for (const group of blocks) {
    const result = await run.dfs.checkParity(group, ecPolicyFromProto(ecPolicy));
    if (result.kind === 'mismatch')
      throw new WorkloadCheckError(`the parity of ${path} is wrong: ${JSON.stringify(result)}`);
  }
}

/** Compares the usage that a quota keeps with a count of the directory, and with the model. */
async function quotaProblem(run: MixedWorkloadContext, directory: string): Promise<string | undefined> {
  const { dfs, model } = run;
  const paths = model.current.filter((each) => each.startsWith(`${directory}/`));
  let modelBytes = 0;
  for (const path of paths) {
    const { blocks, ecPolicy } = await blocksOf(run, path);
    const redundancy = ecPolicy ? ecPolicyFromProto(ecPolicy) : ((await dfs.getFileInfo(path))?.replication as number);
    for (const { b } of blocks) modelBytes += spaceConsumedByBlock(redundancy, b.numBytes ?? 0);
  }
  const kept = (await dfs.getQuotaUsage(directory)).spaceConsumedBytes;
  const counted = (await dfs.getContentSummary(directory)).spaceConsumedBytes;
  const hasSnapshots = directory === SNAPSHOTTABLE_DIRECTORY_PATH && model.snapshots.length > 0;
  // The quota counts all blocks that only snapshots have. A summary leaves out some of those of deleted files, and of files
  // that were moved out of the snapshottable directory (docs/reference/compatibility.md).
  const isQuotaRight = kept === counted || (kept > counted && (hasSnapshots || (await someIsInSnapshot(run, paths))));
  if (isQuotaRight && (hasSnapshots ? counted >= modelBytes : counted === modelBytes)) return undefined;
  return `${directory} has a quota usage of ${kept} bytes, a summary of ${counted}, and files of ${modelBytes}`;
}

/** True if a snapshot has one of these files, under any name. */
async function someIsInSnapshot({ dfs, model }: MixedWorkloadContext, paths: readonly string[]): Promise<boolean> {
  const idsOf = (files: readonly string[]) =>
    Promise.all(files.map(async (path) => (await dfs.getFileInfo(path))?.fileId));
  const inSnapshots = await idsOf([...model.files.keys()].filter(isInSnapshot));
  return (await idsOf(paths)).some((id) => inSnapshots.includes(id));
}
