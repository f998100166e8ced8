import { crc32c } from '@rfs/base/checksum';
import { PeriodicTask, pause } from '@rfs/base/env';
import type { FailureError } from '@rfs/base/failure';
import { EC_CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import {
  canSurviveRackLoss,
  countNonEmptyDataBlocks,
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  REPLICATION_EC_POLICY,
  type Redundancy,
  survivesRackLoss,
} from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  type LocatedBlockProto,
  type LocatedBlocksProto,
  ErasureCodingPolicyState as State,
} from '@rfs/protocol/messages';
import type { DfsOutputStream } from '../writing/index.js';
import { blockLengthsAfterConversion, splitAmbiguousBlockGroups } from './block-boundaries.js';
import type { NamenodeConnector } from './namenode-connector.js';
import { reservedInodePath, type WalkedFile } from './walk-files.js';

export interface EcConversionOptions {
  /** REPLICATION_EC_POLICY makes replicated files. */
  readonly policy: ErasureCodingPolicy;
  /** The replication of such files. */
  readonly replication: number;
  /** The operator asserts that no program has the files open, so open streams need no protection. */
  readonly readersClosed?: boolean;
  /** The operator accepts that a file no longer survives the loss of a rack. */
  readonly ignoreRacks?: boolean;
  /** Aborts the conversion with the signal's reason. The file is then unchanged. */
  readonly stop: AbortSignal;
  /**
   * Called with the bytes copied or compared, twice the file's length in total. It may delay the conversion to throttle
   * it.
   */
  readonly advance: (bytes: number) => Promise<void> | void;
}

/** Datanodes report a replica within a heartbeat, also to a new leader. */
const REPORTS_TIMEOUT_MS = 30_000;
const REPORTS_POLL_MS = 100;
/** The mode of a copy in progress. The swap changes it. */
const COPY_MODE = 0o600;
/** A running conversion sets the modification time of its copy this often. */
const TOUCH_MS = 60_000;
const ABANDONED_MS = 10 * TOUCH_MS;

/**
 * The policy with this name, if it is enabled and the cluster has a datanode for each internal block or replica. Throws
 * FailureError.
 */
export async function requireUsableEcPolicy(
  connector: NamenodeConnector,
  name: string,
  replication: number,
): Promise<ErasureCodingPolicy> {
  const { ecPolicies } = await connector.namenodes.call('getErasureCodingPolicies', {});
  const enabled = ecPolicies.filter(({ state }) => state === State.ENABLED).map(ecPolicyFromProto);
  const policy = [REPLICATION_EC_POLICY, ...enabled].find((candidate) => candidate.name === name);
  if (policy === undefined) {
    throw illegal(`The policy ${name} is not enabled. See "rfs ec -listPolicies" and "rfs ec -enablePolicy".`);
  }
  const needed = policy === REPLICATION_EC_POLICY ? replication : policy.dataUnits + policy.parityUnits;
  const inService = (await racksInService(connector)).length;
  if (inService >= needed) return policy;
  throw illegal(
    `${name} needs ${needed} datanodes, and ${inService} are in service. Add some, or choose another policy.`,
  );
}

/** The rack of each datanode in service. */
async function racksInService(connector: NamenodeConnector): Promise<(string | undefined)[]> {
  const datanodes = (await connector.reports()).map(({ datanodeInfo }) => datanodeInfo);
  return datanodes.filter(({ adminState }) => !adminState).map(({ location }) => location);
}

export function needsEcConversion({ status }: WalkedFile, policy: ErasureCodingPolicy): boolean {
  return (status.ecPolicy?.id ?? REPLICATION_EC_POLICY.id) !== policy.id;
}

/**
 * Converts a closed file in place to another erasure coding policy or to replication. Writes and syncs a copy with the
 * new layout and reads it back. One command then swaps the blocks of the file and the copy, unless the file has changed
 * meanwhile (docs/contributing/features.md#erasure-coding-conversion). Only for superusers. Throws FailureError.
 */
export async function convertFileEcPolicy(
  connector: NamenodeConnector,
  file: WalkedFile,
  conversion: EcConversionOptions,
): Promise<void> {
  const { files, namenodes, clock } = connector;
  const { policy, replication, readersClosed = false } = conversion;
  const { fileId = 0, blocksize = 0 } = file.status;
  const source = reservedInodePath(fileId);
  const present = await files.blockLocations(source, 0, Number.MAX_SAFE_INTEGER);
  if (present.underConstruction) throw refused('it is being written');
  const keepsRacks = await mustSurviveRackLoss(connector, present, conversion);
  const needsLayoutChecks = policy !== REPLICATION_EC_POLICY && !readersClosed && present.fileLength > 0;
  const swap = { fileId, last: present.lastBlock?.b, needsLayoutChecks };
  await files.mkdirs(EC_CONVERSIONS_DIRECTORY, 0o700);
  const { copyName, formerBlockSize } = await namenodes.call('rfsSwapBlocks', swap);
  if (needsLayoutChecks && formerBlockSize !== undefined) throw ambiguousBoundaries('it was converted before');

  const from = { policy: policyOf(present) ?? REPLICATION_EC_POLICY, blockSizeBytes: blocksize };
  const blockSizeBytes =
    policy === REPLICATION_EC_POLICY
      ? (formerBlockSize ?? blocksize)
      : Math.ceil(blocksize / policy.cellSizeBytes) * policy.cellSizeBytes;
  const presentLengths = present.blocks.map(({ b }) => b.numBytes ?? 0);
  const planned = blockLengthsAfterConversion(presentLengths, from, { policy, blockSizeBytes });
  const lengths = needsLayoutChecks ? splitAmbiguousBlockGroups(planned, from.policy, policy) : planned;
  if (lengths === undefined) throw ambiguousBoundaries(`${policy.name} has the same lengths as ${from.policy.name}`);

  const name = `${EC_CONVERSIONS_DIRECTORY}/${copyName}`;
  // The bytes of an encrypted file are copied as they are, so the copy must not get a key of its own.
  const output = await files.create(`/.reserved/raw${name}`, {
    mode: COPY_MODE,
    ecPolicyName: policy.name,
    replication,
    blockSizeBytes,
    syncBlocks: true,
  });
  const copy = reservedInodePath(output.fileId);
  const touching = new PeriodicTask(clock, TOUCH_MS, () =>
    namenodes.attempt('setTimes', { src: copy, mtime: clock.nowMs(), atime: -1 }),
  ).start();
  try {
    await placeLike(connector, copy, source);
    const written = await readAll(connector, source, conversion, blockWriter(output, lengths));
    await output.close();
    await untilRedundant(connector, copy, conversion, keepsRacks);
    if (written !== (await readAll(connector, copy, conversion))) throw refused('its copy has different content');
    await namenodes.call('rfsSwapBlocks', { ...swap, copyId: output.fileId });
  } catch (error) {
    // The file is complete both before and after the swap, so the copy can always be deleted.
    output.abort();
    await namenodes.attempt('delete', { src: copy, recursive: false });
    throw error;
  } finally {
    touching.stop();
  }
}

/** True when the file has a block that survives the loss of a rack. Throws FailureError if its new blocks could not. */
async function mustSurviveRackLoss(
  connector: NamenodeConnector,
  present: LocatedBlocksProto,
  conversion: EcConversionOptions,
): Promise<boolean> {
  const survives = ({ locs }: LocatedBlockProto): boolean =>
    new Set(racksOf(locs)).size > 1 && survivesRackLoss(policyOf(present) ?? locs.length, racksOf(locs));
  if (conversion.ignoreRacks === true || !present.blocks.some(survives)) return false;
  if (canSurviveRackLoss(redundancyOf(conversion), await racksInService(connector))) return true;
  throw refused(
    `it survives the loss of a rack now, but would not with ${conversion.policy.name}. Add racks, choose another ` +
      'policy, or run "rfs ec -convert" with -ignoreRacks',
  );
}

/** A function that writes pieces, and ends the blocks so that they have these lengths. */
function blockWriter(output: DfsOutputStream, lengths: readonly number[]): (piece: Uint8Array) => Promise<void> {
  let [block, filled] = [0, 0];
  return async (piece) => {
    for (let at = 0; at < piece.length;) {
      const length = lengths[block];
      if (length === undefined) throw refused('it was changed during its conversion');
      const chunk = piece.subarray(at, at + length - filled);
      await output.write(chunk);
      at += chunk.length;
      filled = (filled + chunk.length) % length;
      if (filled === 0 && ++block < lengths.length) await output.hsync({ endBlock: true });
    }
  };
}

/**
 * Gives the copy the file's storage policy, but only if it differs, because setting storage policies may be disabled.
 */
async function placeLike({ namenodes }: NamenodeConnector, copy: string, source: string): Promise<void> {
  const storagePolicyOf = async (path: string) =>
    (await namenodes.call('getStoragePolicy', { path })).storagePolicy.name;
  const policyName = await storagePolicyOf(source);
  if (policyName === 'LAZY_PERSIST' || policyName === (await storagePolicyOf(copy))) return;
  await namenodes.call('setStoragePolicy', { src: copy, policyName });
}

/** Passes the stored bytes of a file to `take`. Returns their CRC32C. */
async function readAll(
  { files }: NamenodeConnector,
  path: string,
  { stop, advance }: EcConversionOptions,
  take?: (piece: Uint8Array) => Promise<void>,
): Promise<number> {
  let crc = 0;
  for await (const piece of (await files.open(path, { raw: true })).stream()) {
    stop.throwIfAborted();
    crc = crc32c(piece, crc);
    await take?.(piece);
    await advance(piece.length);
  }
  return crc;
}

/**
 * Waits until the copy is fully redundant. A writer continues after losing datanodes or with too many on one rack, and
 * such a copy must not replace a file that is better protected.
 */
async function untilRedundant(
  { files, clock }: NamenodeConnector,
  copy: string,
  conversion: EcConversionOptions,
  keepsRacks: boolean,
): Promise<void> {
  const { policy, replication } = conversion;
  const isWhole = ({ b, locs, blockIndices }: LocatedBlockProto): boolean =>
    policy === REPLICATION_EC_POLICY
      ? locs.length >= replication
      : new Set(blockIndices).size >= countNonEmptyDataBlocks(policy, b.numBytes ?? 0) + policy.parityUnits;
  const isSpread = ({ locs }: LocatedBlockProto) =>
    !keepsRacks || survivesRackLoss(redundancyOf(conversion), racksOf(locs));
  const untilMs = clock.monotonicMs() + REPORTS_TIMEOUT_MS;
  for (;;) {
    const { blocks } = await files.blockLocations(copy, 0, Number.MAX_SAFE_INTEGER);
    if (blocks.every((block) => isWhole(block) && isSpread(block))) return;
    if (clock.monotonicMs() >= untilMs) {
      const what = blocks.every(isWhole) ? 'racks' : 'datanodes';
      throw refused(`its copy is not on enough ${what}. See "rfs dfsadmin -report"`);
    }
    conversion.stop.throwIfAborted();
    await pause(clock, REPORTS_POLL_MS);
  }
}

/**
 * Deletes the former blocks of files that were converted `graceMs` ago, and the copies of conversions that were
 * abandoned. Throws FailureError.
 */
export async function deleteConversionLeftovers({ files, clock }: NamenodeConnector, graceMs: number): Promise<void> {
  for await (const { kind, path, mode, modifiedMs, fileId } of files.list(EC_CONVERSIONS_DIRECTORY)) {
    const isOld = clock.nowMs() - modifiedMs >= (mode === COPY_MODE ? ABANDONED_MS : graceMs);
    if (isOld && kind === 'file' && /\/\d+\.\d+$/.test(path)) await files.delete(reservedInodePath(fileId), false);
  }
}

function policyOf({ ecPolicy }: LocatedBlocksProto): ErasureCodingPolicy | undefined {
  return ecPolicy && ecPolicyFromProto(ecPolicy);
}

function redundancyOf({ policy, replication }: EcConversionOptions): Redundancy {
  return policy === REPLICATION_EC_POLICY ? replication : policy;
}

function racksOf(datanodes: LocatedBlockProto['locs']): (string | undefined)[] {
  return datanodes.map(({ location }) => location);
}

function ambiguousBoundaries(why: string): FailureError {
  return refused(
    `${why}, so a Hadoop stream that is still open could get wrong bytes. Close all programs that read the file, and ` +
      'run "rfs ec -convert" with -readersClosed',
  );
}

function illegal(text: string): FailureError {
  return refusalError('HadoopIllegalArgumentException', text);
}

function refused(why: string): FailureError {
  return refusalError('IOException', why);
}
