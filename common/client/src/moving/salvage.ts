import { posix } from 'node:path';
import { FailureError } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { type Loss, type LossReport, lossReport } from '@rfs/base/losses';
import { wholeAcl } from '@rfs/protocol/attributes';
import { policyFromMessage, REPLICATION_POLICY, usedDataBlocks } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import {
  DatanodeInfoProto_AdminState as AdminState,
  DatanodeReportTypeProto,
  type LocatedBlockProto,
  type LocatedBlocksProto,
  SafeModeActionProto,
} from '@rfs/protocol/messages';
import type { DfsClient, FileStatus } from '../dfs/index.js';
import type { DfsInputStream } from '../reading/index.js';
import type { NamenodeConnector } from './connector.js';
import { copyToLostFound, LOST_FOUND_DIRECTORY } from './lost-found.js';

export interface SalvageOptions {
  /** Only computes the report. */
  readonly dryRun: boolean;
  /** The operator accepts that dead datanodes may have better replicas. */
  readonly ignoreDead: boolean;
  /** Called before each file, with its position among `count` files. */
  readonly onFile: (path: string, index: number, count: number) => void;
}

/** The files that have lost bytes, and those that could not be salvaged. */
export interface SalvageReport extends LossReport {
  /** These files are unchanged and still damaged. */
  readonly skipped: readonly { readonly path: string; readonly reason: string }[];
}

/**
 * A lease recovery begins with the next heartbeat. One that exceeds this timeout is assumed to have found too few
 * bytes.
 */
const RECOVERY_TIMEOUT_MS = 30_000;
const POLL_MS = 200;
const ONLY_IN_SNAPSHOT =
  'only a snapshot has the damaged block. "rfs fsck -includeSnapshots" names it. Delete that snapshot';
const RAW = '/.reserved/raw';

/**
 * Shortens each damaged file at or below `root` to its longest prefix that matches its checksums. A file keeps its
 * content until a synced copy of the prefix replaces it. Intact blocks after the damage are copied to /lost+found. Only
 * for superusers. Throws FailureError, and changes nothing, while datanodes may have replicas that the namenode does
 * not know.
 */
export async function salvage(
  connector: NamenodeConnector,
  root: string,
  options: SalvageOptions,
): Promise<SalvageReport> {
  const { files, clock } = connector;
  if ((await files.getFileInfo(root)) === undefined) throw refused(`${root} does not exist`);
  await checkDatanodes(files, options.ignoreDead);
  const interrupted = await interruptedFiles(files, root);
  if (!options.dryRun) await recoverLeases(connector, [...interrupted.keys()]);
  const paths = [...new Set([...interrupted.keys(), ...(await corruptFiles(connector, root))])].sort();
  const losses: Loss[] = [];
  const skipped: SalvageReport['skipped'][number][] = [];
  for (const [index, path] of paths.entries()) {
    options.onFile(path, index, paths.length);
    try {
      const loss = await salvageFile(connector, path, interrupted.get(path), options.dryRun);
      if (loss !== undefined) losses.push(loss);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      skipped.push({ path, reason: error.message });
    }
  }
  return { ...lossReport(clock.nowMs(), losses), skipped };
}

async function checkDatanodes(files: DfsClient, ignoreDead: boolean): Promise<void> {
  if (await files.safeMode(SafeModeActionProto.SAFEMODE_GET)) {
    throw refused('The cluster is in safe mode. Start all datanodes, and then run "rfs dfsadmin -safemode leave"');
  }
  const silent = (await files.datanodeReport(DatanodeReportTypeProto.LIVE)).filter((each) => !each.lastBlockReportTime);
  if (silent.length > 0) {
    throw refused(`These datanodes have not reported their replicas yet: ${silent.map(nameOf).join(', ')}. Try again`);
  }
  const dead = (await files.datanodeReport(DatanodeReportTypeProto.DEAD)).filter(
    ({ adminState }) => adminState !== AdminState.DECOMMISSIONED,
  );
  if (dead.length === 0 || ignoreDead) return;
  throw refused(
    `These datanodes are dead, and may have intact replicas: ${dead.map(nameOf).join(', ')}. ` +
      'Start them. If they are lost, repeat the command with --ignore-dead',
  );
}

/**
 * The open files whose writers cannot continue, with their statuses: no datanode can tell the length of the last block,
 * or the block is shorter than the namenode has recorded.
 */
async function interruptedFiles(files: DfsClient, root: string): Promise<Map<string, FileStatus>> {
  const found = new Map<string, FileStatus>();
  const isFile = (await files.getFileInfo(root))?.kind === 'file';
  for (const path of isFile ? [root] : await files.snapshots.openFiles(root)) {
    const status = await files.getFileInfo(path);
    if (status === undefined || status.isErasureCoded) continue;
    const visibleBytes = await files.open(path, { raw: true, retries: false }).then(
      ({ lengthBytes }) => lengthBytes,
      (error) => (error instanceof FailureError && error.failure.code === 'IOException' ? -1 : status.lengthBytes),
    );
    if (visibleBytes < status.lengthBytes) found.set(path, status);
  }
  return found;
}

async function recoverLeases({ files, clock }: NamenodeConnector, paths: readonly string[]): Promise<void> {
  // A refusal leaves the file open, and it is then replaced.
  await Promise.allSettled(paths.map((path) => files.recoverLease(path)));
  const untilMs = clock.monotonicMs() + RECOVERY_TIMEOUT_MS;
  for (const path of paths) {
    while (clock.monotonicMs() < untilMs && !(await files.isFileClosed(path))) {
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
  }
}

async function corruptFiles({ namenodes }: NamenodeConnector, path: string): Promise<Set<string>> {
  const found = new Set<string>();
  for (let cookie: string | undefined; ; ) {
    const { corrupt } = await namenodes.call('listCorruptFileBlocks', { path, cookie });
    if (corrupt.files.length === 0) return found;
    for (const file of corrupt.files) found.add(file);
    cookie = corrupt.cookie;
  }
}

/** @param interrupted the status before the lease recovery, if the file was open and had no writer */
async function salvageFile(
  connector: NamenodeConnector,
  path: string,
  interrupted: FileStatus | undefined,
  dryRun: boolean,
): Promise<Loss | undefined> {
  const { files } = connector;
  const version = (await files.entries.get(path))?.version;
  const status = await files.getFileInfo(path);
  if (status === undefined) throw refused(ONLY_IN_SNAPSHOT);
  const located = await leaderLocations(connector, path, 0, Number.MAX_SAFE_INTEGER);
  if (located.underConstruction && interrupted === undefined) {
    throw refused('it is open. If its writer is gone, run "rfs debug recoverLease -path PATH" and repeat the command');
  }
  if (located.blocks.some(({ rfsHasNewerReplicas }) => rfsHasNewerReplicas)) {
    throw refused('it has replicas that are newer than the namespace. See "rfs restore --report"');
  }
  const damage = located.blocks.find((block) => !isIntact(located, block)) ?? unfinishedBlock(located);
  const originalBytes = (interrupted ?? status).lengthBytes;
  if (damage === undefined && !located.underConstruction) {
    if (interrupted !== undefined) return lossOf(path, originalBytes, status.lengthBytes, true);
    // A datanode may have verified its replica meanwhile.
    if ((await corruptFiles(connector, path)).size === 0) return undefined;
    throw refused(ONLY_IN_SNAPSHOT);
  }
  const tolerant = { retries: false, readsShortReplicas: true, lastBlockBytes: status.blockSizeBytes };
  const input = await files.open(path, { ...tolerant, raw: true, version });
  let keptBytes = damage?.offset ?? input.lengthBytes;
  for await (const piece of readablePieces(input, keptBytes, input.lengthBytes)) keptBytes += piece.length;
  await checkReachable(connector, path, keptBytes);
  const behind = located.blocks.filter((block) => block.offset > keptBytes && isIntact(located, block));
  if (!dryRun) {
    if (behind.length > 0) await rescue(files, path, located, keptBytes);
    await replaceByPrefix(files, status, located, version, readablePieces(input, 0, keptBytes), keptBytes);
  }
  const loss = lossOf(path, originalBytes, keptBytes, interrupted !== undefined);
  if (loss === undefined || behind.length === 0) return loss;
  return {
    ...loss,
    reason: `${loss.reason}; the intact blocks after the damage are copied to ${LOST_FOUND_DIRECTORY}${path}`,
  };
}

function lossOf(path: string, originalBytes: number, recoveredBytes: number, wasOpen: boolean): Loss | undefined {
  if (recoveredBytes >= originalBytes) {
    return wasOpen ? { kind: 'open', path, reason: 'its writer was interrupted', recoveredBytes } : undefined;
  }
  const [kind, what] = recoveredBytes === 0 ? (['lost', 'first'] as const) : (['shortened', 'next'] as const);
  return { kind, path, reason: `no replica has its ${what} byte with a valid checksum`, originalBytes, recoveredBytes };
}

function unfinishedBlock({ isLastBlockComplete, lastBlock }: LocatedBlocksProto): LocatedBlockProto | undefined {
  return isLastBlockComplete ? undefined : lastBlock;
}

/** True for a complete block that the namenode knows enough good replicas of. */
function isIntact(located: LocatedBlocksProto, { b, corrupt, locs, blockIndices }: LocatedBlockProto): boolean {
  if (corrupt || b.blockId === unfinishedBlock(located)?.b.blockId) return false;
  if (located.ecPolicy === undefined) return locs.length > 0;
  return new Set(blockIndices).size >= usedDataBlocks(policyFromMessage(located.ecPolicy), b.numBytes ?? 0);
}

/**
 * Yields the bytes from `from` up to `to` or the first unreadable byte. A datanode refuses a range that extends beyond
 * its replica, so each failure halves the range.
 */
async function* readablePieces(input: DfsInputStream, from: number, to: number): AsyncGenerator<Uint8Array, void> {
  for (let at = from, rangeBytes = to - from; at < to && rangeBytes > 0; ) {
    try {
      for await (const piece of input.stream(at, Math.min(rangeBytes, to - at))) {
        at += piece.length;
        yield piece;
      }
    } catch (error) {
      if (!(error instanceof FailureError && error.failure.code === 'BlockMissingException')) throw error;
      rangeBytes = Math.floor(rangeBytes / 2);
    }
  }
}

/** The blocks of a byte range with all replicas that may have a prefix. Only the leader serves this request. */
async function leaderLocations(
  { namenodes }: NamenodeConnector,
  src: string,
  offset: number,
  length: number,
): Promise<LocatedBlocksProto> {
  const { locations } = await namenodes.call('getBlockLocations', { src, offset, length, rfsListsShortReplicas: true });
  if (locations === undefined) throw refused(`${src} does not exist`);
  return locations;
}

/** A failed read proves a loss only if the datanodes of the block with the byte at `offset` respond. */
async function checkReachable(connector: NamenodeConnector, src: string, offset: number): Promise<void> {
  const { blocks, lastBlock } = await leaderLocations(connector, src, offset, 1);
  for (const datanode of (blocks[0] ?? lastBlock)?.locs ?? []) {
    await connector.callDatanode(datanode.id, 'getDatanodeInfo', {}).catch((error: Error) => {
      throw refused(`the datanode ${nameOf(datanode)} has a replica and does not respond: ${error.message}`);
    });
  }
}

/** Copies the intact blocks after `position` to /lost+found. */
async function rescue(files: DfsClient, path: string, located: LocatedBlocksProto, position: number) {
  const target = LOST_FOUND_DIRECTORY + path;
  if ((await files.getFileInfo(target)) !== undefined) throw refused(`${target} exists. Rename or delete it`);
  const blocks = located.blocks
    .filter(({ offset }) => offset > position)
    .map((block) => ({
      offsetBytes: block.offset,
      lengthBytes: block.b.numBytes ?? 0,
      known: isIntact(located, block),
    }));
  // Only superusers may read the copy: /lost+found lacks the protection of the file's directories.
  if (await copyToLostFound({ path, mode: 0, blocks }, { superuser: files, caller: files, log: silentLogger })) return;
  await files.delete(target, true);
  throw refused(`its intact blocks could not be copied to ${target}. Try again`);
}

/** The stored bytes are copied as they are, so an encrypted file keeps its key, which is a raw extended attribute. */
async function replaceByPrefix(
  files: DfsClient,
  status: FileStatus,
  { ecPolicy, underConstruction }: LocatedBlocksProto,
  ifVersion: string | undefined,
  pieces: AsyncIterable<Uint8Array>,
  lengthBytes: number,
): Promise<void> {
  const { path, fileId, owner, group, mode, hasAcl, replication, blockSizeBytes } = status;
  const staged = RAW + posix.join(posix.dirname(path), `.rfs-salvage-${fileId}`);
  const layout = ecPolicy
    ? { ecPolicyName: policyFromMessage(ecPolicy).name }
    : { ecPolicyName: REPLICATION_POLICY.name, replication };
  const output = await files.create(staged, { ...layout, blockSizeBytes, mode: 0, overwrite: true, syncBlocks: true });
  try {
    let copiedBytes = 0;
    for await (const piece of pieces) {
      await output.write(piece);
      copiedBytes += piece.length;
    }
    if (copiedBytes < lengthBytes) throw refused(`its byte ${copiedBytes} could not be read. Try again`);
    await output.close();
    for (const xattr of await files.attributes.xattrs(RAW + path)) await files.attributes.setXAttr(staged, xattr);
    // The content of an open file cannot be replaced, so the copy replaces its inode.
    if (underConstruction) {
      await files.setOwner(staged, owner, group);
      await files.attributes.setAcl(staged, wholeAcl(mode, hasAcl ? await files.attributes.aclEntries(path) : []));
      await files.setPermission(staged, mode);
    }
    const how = underConstruction ? 'REPLACE_FILE' : 'REPLACE_CONTENT';
    await files.entries.publish(staged, { target: RAW + path, mode: how, ifVersion });
  } catch (error) {
    output.abort();
    await files.delete(staged, false);
    throw error;
  }
}

function nameOf({ id }: LocatedBlockProto['locs'][number]): string {
  return `${id.hostName}:${id.xferPort}`;
}

function refused(why: string): FailureError {
  return new FailureError(failure('IOException', why));
}
