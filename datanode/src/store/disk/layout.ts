import { type BlockId, type GenerationStamp, idFromText, idLow, idToText } from '@rfs/base/ids';

/**
 * The version of the datanode layout in which two five-bit numbers name the directories of blocks (DataNodeLayoutVersion
 * BLOCKID_BASED_LAYOUT_32_by_32).
 */
export const DATANODE_LAYOUT_VERSION = -57;

/**
 * The layout version of the rfs-specific contents of a volume: the catalog, compressed and shared replicas, and the
 * replica trash. A release must raise it in VERSION before writing anything that older releases would treat as
 * corruption (docs/contributing/formats/datanode.md).
 */
export const RFS_LAYOUT_VERSION = 1;

/** The number of directories for finalized replicas in a block pool: 32 times 32. */
export const SUBDIR_COUNT = 1024;

/** The number of the directory for a finalized block, from 0 to 1023 (DatanodeUtil.idToBlockDir). */
export function subdirOf(blockId: BlockId): number {
  const low = idLow(blockId);
  return ((low >>> 16) & 0x1f) * 32 + ((low >>> 8) & 0x1f);
}

/** The path of a directory for finalized replicas, below `finalized`. */
export function subdirPath(subdir: number): string {
  return `subdir${subdir >>> 5}/subdir${subdir & 31}`;
}

export function blockFileName(blockId: BlockId): string {
  return `blk_${idToText(blockId)}`;
}

export function metaFileName(blockId: BlockId, generationStamp: GenerationStamp): string {
  return `blk_${idToText(blockId)}_${generationStamp}.meta`;
}

/** The fields of a replica's file name. `generationStamp` is 0 for block files, whose names do not contain one. */
export interface ReplicaFileName {
  kind: 'block' | 'meta' | 'other';
  blockId: BlockId;
  generationStamp: GenerationStamp;
}

const REPLICA_FILE = /^blk_(-?\d{1,19})(?:_(\d{1,16})\.meta)?$/;
const UNDERSCORE = 0x5f;
/** A decimal number with this many digits is always a safe integer. */
const SAFE_DIGITS = 15;

/**
 * Parses a name into `into`. A scan reuses that object for millions of names. Ids that no number can represent give
 * `other`.
 */
export function parseReplicaFileName(name: string, into: ReplicaFileName): ReplicaFileName {
  into.kind = 'other';
  into.generationStamp = 0 as GenerationStamp;
  if (readUsualName(name, into)) return into;
  const match = REPLICA_FILE.exec(name);
  if (match === null) return into;
  into.blockId = idFromText(match[1]!) as BlockId;
  if (Number.isNaN(into.blockId)) return into;
  if (match[2] === undefined) {
    into.kind = 'block';
    return into;
  }
  into.generationStamp = Number(match[2]) as GenerationStamp;
  if (Number.isSafeInteger(into.generationStamp)) into.kind = 'meta';
  return into;
}

/**
 * PERF: handles names with ids and generation stamps of up to 15 digits, ten times as fast as the regular expression.
 * Returns false for all other names.
 */
function readUsualName(name: string, into: ReplicaFileName): boolean {
  if (!name.startsWith('blk_')) return false;
  const idEnd = digitsEnd(name, 4);
  if (idEnd === 4 || idEnd > 4 + SAFE_DIGITS) return false;
  into.blockId = numberAt(name, 4, idEnd) as BlockId;
  if (idEnd === name.length) {
    into.kind = 'block';
    return true;
  }
  if (name.charCodeAt(idEnd) !== UNDERSCORE) return false;
  const stampEnd = digitsEnd(name, idEnd + 1);
  if (stampEnd === idEnd + 1 || stampEnd > idEnd + 1 + SAFE_DIGITS) return false;
  if (name.length !== stampEnd + 5 || !name.endsWith('.meta')) return false;
  into.generationStamp = numberAt(name, idEnd + 1, stampEnd) as GenerationStamp;
  into.kind = 'meta';
  return true;
}

function digitsEnd(text: string, from: number): number {
  let at = from;
  for (let code = text.charCodeAt(at); code >= 0x30 && code <= 0x39; code = text.charCodeAt(at)) at++;
  return at;
}

function numberAt(text: string, from: number, end: number): number {
  let value = 0;
  for (let at = from; at < end; at++) value = value * 10 + text.charCodeAt(at) - 0x30;
  return value;
}

/** The directories of one block pool on one volume. */
export interface BlockPoolDirectories {
  readonly pool: string;
  readonly current: string;
  readonly finalized: string;
  readonly rbw: string;
  readonly tmp: string;
  readonly trash: string;
  readonly damaged: string;
  readonly parityMismatches: string;
  /** Where Apache's datanode keeps deleted replicas during a rolling upgrade, and the file that marks one. */
  readonly apacheTrash: string;
  readonly upgradeMarker: string;
}

/** The directories of a block pool below the root of a volume (BlockPoolSlice). */
export function blockPoolDirectories(volumeDirectory: string, poolId: string): BlockPoolDirectories {
  const pool = `${volumeDirectory}/current/${poolId}`;
  return {
    pool,
    current: `${pool}/current`,
    finalized: `${pool}/current/finalized`,
    rbw: `${pool}/current/rbw`,
    tmp: `${pool}/tmp`,
    trash: `${pool}/rfs-trash`,
    damaged: `${pool}/rfs-damaged`,
    parityMismatches: `${pool}/rfs-parity-mismatches`,
    apacheTrash: `${pool}/trash`,
    upgradeMarker: `${pool}/RollingUpgradeInProgress`,
  };
}

/** The two files of a replica. */
export interface ReplicaPaths {
  readonly data: string;
  readonly meta: string;
}
