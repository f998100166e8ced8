import { crc32c } from '@rfs/base/checksum';
import type { Timer } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import {
  type ErasureCodingPolicy,
  policyFromMessage,
  REPLICATION_POLICY,
  usedDataUnits,
} from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { type LocatedBlockProto, ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import type { NamenodeConnector } from './connector.js';
import { type FoundFile, inodePath } from './files-below.js';

export interface Conversion {
  /** REPLICATION_POLICY makes replicated files. */
  readonly policy: ErasureCodingPolicy;
  /** The replication of such files. */
  readonly replication: number;
  /** Ends the conversion with its reason. The file is then unchanged. */
  readonly stop: AbortSignal;
  /** Is told the bytes that were copied or compared, so twice the file's length in all. It may delay the next ones. */
  readonly advance: (bytes: number) => Promise<void> | void;
}

/** Datanodes report a replica within a heartbeat, also to a new leader. */
const REPORTS_TIMEOUT_MS = 30_000;
const REPORTS_POLL_MS = 100;
/** The swap gives a copy another mode. */
const COPY_MODE = 0o600;
/** A running conversion sets the modification time of its copy this often. */
const TOUCH_MS = 60_000;
const ABANDONED_MS = 10 * TOUCH_MS;

/** The policy with this name, if it is enabled and the cluster has a datanode for each unit or replica. Throws FailureError. */
export async function usablePolicy(
  connector: NamenodeConnector,
  name: string,
  replication: number,
): Promise<ErasureCodingPolicy> {
  const { ecPolicies } = await connector.namenodes.call('getErasureCodingPolicies', {});
  const enabled = ecPolicies.filter(({ state }) => state === State.ENABLED).map(policyFromMessage);
  const policy = [REPLICATION_POLICY, ...enabled].find((candidate) => candidate.name === name);
  if (policy === undefined) {
    throw illegal(`The policy ${name} is not enabled. See "rfs ec -listPolicies" and "rfs ec -enablePolicy".`);
  }
  const needed = policy === REPLICATION_POLICY ? replication : policy.dataUnits + policy.parityUnits;
  const inService = (await connector.reports()).filter(({ datanodeInfo }) => !datanodeInfo.adminState).length;
  if (inService >= needed) return policy;
  throw illegal(
    `${name} needs ${needed} datanodes, and ${inService} are in service. Add some, or choose another policy.`,
  );
}

export function needsConversion({ status }: FoundFile, policy: ErasureCodingPolicy): boolean {
  return (status.ecPolicy?.id ?? REPLICATION_POLICY.id) !== policy.id;
}

/**
 * Gives a closed file another erasure coding policy, or replicas, in place. It writes a copy with the new layout and reads
 * it back. Then one command swaps the blocks of the two, unless the file has changed meanwhile
 * (docs/decisions/namenodes/conversion.md). Only for superusers. Throws FailureError.
 */
export async function convertFile(
  connector: NamenodeConnector,
  file: FoundFile,
  conversion: Conversion,
): Promise<void> {
  const { files, namenodes, clock } = connector;
  const { policy, replication } = conversion;
  const { fileId = 0, blocksize = 0 } = file.status;
  const source = inodePath(fileId);
  const { lastBlock, underConstruction, ecPolicy } = await files.blockLocations(source, 0, 0);
  if (underConstruction) throw refused('it is being written');
  if (ecPolicy !== undefined && isConfusable(policyFromMessage(ecPolicy), policy)) {
    throw refused(
      `a stream that is open could mistake the units of ${policy.name} for the present ones. Convert it with ` +
        '-replicate first, and go on when no program has it open from before',
    );
  }
  const swap = { fileId, last: lastBlock?.b };
  await files.mkdirs(CONVERSIONS_DIRECTORY, 0o700);
  const { copyName } = await namenodes.call('rfsSwapBlocks', swap);

  const name = `${CONVERSIONS_DIRECTORY}/${copyName}`;
  const cellBytes = policy === REPLICATION_POLICY ? 1 : policy.cellSizeBytes;
  const blockSizeBytes = Math.ceil(blocksize / cellBytes) * cellBytes;
  // The bytes of an encrypted file are copied as they are, so the copy must not get a key of its own.
  const output = await files.create(`/.reserved/raw${name}`, {
    mode: COPY_MODE,
    ecPolicyName: policy.name,
    replication,
    blockSizeBytes,
  });
  const copy = inodePath(output.fileId);
  const touchLater = (): Timer =>
    clock.setTimer(TOUCH_MS, () => {
      void namenodes.attempt('setTimes', { src: copy, mtime: clock.nowMs(), atime: -1 });
      touching = touchLater();
    });
  let touching = touchLater();
  try {
    await placeLike(connector, copy, source);
    const written = await readAll(connector, source, conversion, (piece) => output.write(piece));
    await output.close();
    await untilRedundant(connector, copy, conversion);
    if (written !== (await readAll(connector, copy, conversion))) throw refused('its copy has other bytes');
    await namenodes.call('rfsSwapBlocks', { ...swap, copyId: output.fileId });
  } catch (error) {
    // The file has all its bytes before the swap and after it, so the copy can always go.
    output.abort();
    await namenodes.attempt('delete', { src: copy, recursive: false });
    throw error;
  } finally {
    touching.cancel();
  }
}

/** True when groups of the two policies have units of the same lengths, but with other bytes. No datanode can notice that. */
export function isConfusable(a: ErasureCodingPolicy, b: ErasureCodingPolicy): boolean {
  if (a === REPLICATION_POLICY || b === REPLICATION_POLICY || a.dataUnits !== b.dataUnits) return false;
  return a.cellSizeBytes !== b.cellSizeBytes || a.codec !== b.codec;
}

/** Gives the copy the storage policy of the file. Setting one can be switched off, so only if it makes a difference. */
async function placeLike({ namenodes }: NamenodeConnector, copy: string, source: string): Promise<void> {
  const policyOf = async (path: string) => (await namenodes.call('getStoragePolicy', { path })).storagePolicy.name;
  const policyName = await policyOf(source);
  if (policyName === 'LAZY_PERSIST' || policyName === (await policyOf(copy))) return;
  await namenodes.call('setStoragePolicy', { src: copy, policyName });
}

/** Passes the stored bytes of a file to `take`. Returns their CRC32C. */
async function readAll(
  { files }: NamenodeConnector,
  path: string,
  { stop, advance }: Conversion,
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

/** A writer goes on without some of its datanodes. Such a copy must not replace a file that has all its replicas. */
async function untilRedundant(
  { files, clock }: NamenodeConnector,
  copy: string,
  conversion: Conversion,
): Promise<void> {
  const untilMs = clock.monotonicMs() + REPORTS_TIMEOUT_MS;
  for (;;) {
    const { blocks, ecPolicy } = await files.blockLocations(copy, 0, Number.MAX_SAFE_INTEGER);
    const policy = ecPolicy && policyFromMessage(ecPolicy);
    const isWhole = ({ b, locs, blockIndices }: LocatedBlockProto): boolean =>
      policy === undefined
        ? locs.length >= conversion.replication
        : new Set(blockIndices).size >= usedDataUnits(policy, b.numBytes ?? 0) + policy.parityUnits;
    if (blocks.every(isWhole)) return;
    if (clock.monotonicMs() >= untilMs)
      throw refused('its copy is not on enough datanodes. See "rfs dfsadmin -report"');
    conversion.stop.throwIfAborted();
    await new Promise<void>((resolve) => clock.setTimer(REPORTS_POLL_MS, resolve));
  }
}

/**
 * Deletes the former blocks of files that were converted `graceMs` ago, and the copies of conversions that have died.
 * Throws FailureError.
 */
export async function deleteOldCopies({ files, clock }: NamenodeConnector, graceMs: number): Promise<void> {
  for await (const { kind, path, mode, modifiedMs, fileId } of files.list(CONVERSIONS_DIRECTORY)) {
    const isOld = clock.nowMs() - modifiedMs >= (mode === COPY_MODE ? ABANDONED_MS : graceMs);
    if (isOld && kind === 'file' && /\/\d+\.\d+$/.test(path)) await files.delete(inodePath(fileId), false);
  }
}

function illegal(text: string): FailureError {
  return new FailureError(failure('HadoopIllegalArgumentException', text));
}

function refused(why: string): FailureError {
  return new FailureError(failure('IOException', why));
}
