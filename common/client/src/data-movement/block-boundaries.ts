import {
  type ErasureCodingPolicy,
  internalBlockBytes,
  REPLICATION_EC_POLICY,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';

/**
 * Chooses the block boundaries of a converted file. Hadoop's input stream keeps the layout that it was opened with, and
 * mixes its cached blocks with blocks that it requests later. With these boundaries it gets either the correct bytes or
 * an error (docs/contributing/features.md#erasure-coding-conversion).
 */

/** How a file is cut into blocks. */
export interface FileBlockLayout {
  /** REPLICATION_EC_POLICY for replicas. */
  readonly policy: ErasureCodingPolicy;
  /** The size of a full block, or of each internal block of a full group. */
  readonly blockSizeBytes: number;
}

/**
 * The lengths of the new blocks of a file whose blocks have `lengths`. Only full replicated blocks are joined into
 * groups, so that converting back yields the same boundaries. Groups are only split.
 */
export function blockLengthsAfterConversion(
  lengths: readonly number[],
  from: FileBlockLayout,
  to: FileBlockLayout,
): number[] {
  const dataUnits = to.policy === REPLICATION_EC_POLICY ? 1 : to.policy.dataUnits;
  const joined = from.policy === REPLICATION_EC_POLICY ? join(lengths, from.blockSizeBytes, dataUnits) : lengths;
  return joined.flatMap((bytes) => split(bytes, dataUnits * to.blockSizeBytes));
}

/**
 * Splits the groups that a stream with the policy `from` could misread, which are some of those with few stripes.
 * Undefined if that does not help.
 */
export function splitAmbiguousBlockGroups(
  lengths: readonly number[],
  from: ErasureCodingPolicy,
  to: ErasureCodingPolicy,
): number[] | undefined {
  if (from === REPLICATION_EC_POLICY || to === REPLICATION_EC_POLICY) return [...lengths];
  if (from.dataUnits === to.dataUnits) {
    return from.cellSizeBytes === to.cellSizeBytes && from.codec === to.codec ? [...lengths] : undefined;
  }
  // A stream with one internal data block always sends the length of the group, as hdfs-native does.
  if (from.dataUnits === 1) return undefined;
  const parts: number[] = [];
  for (let rest of lengths.toReversed()) {
    while (rest > 0) {
      let bytes = rest;
      while (bytes > 0 && canBeMisread(bytes, from, to)) bytes -= bytes % to.cellSizeBytes || to.cellSizeBytes;
      if (bytes === 0) return undefined;
      parts.push(bytes);
      rest -= bytes;
    }
  }
  return parts.reverse();
}

/**
 * True if a datanode would accept the internal block length that a stream with the policy `from` sends, but return
 * different bytes.
 */
function canBeMisread(groupBytes: number, from: ErasureCodingPolicy, to: ErasureCodingPolicy): boolean {
  return Array.from({ length: Math.min(requiredDatanodeCount(from), requiredDatanodeCount(to)) }).some((_, index) => {
    const [named, stored] = [internalBlockBytes(from, groupBytes, index), internalBlockBytes(to, groupBytes, index)];
    const isServed = stored > 0 && (named === stored || named === groupBytes);
    const isSameCell =
      index < Math.min(from.dataUnits, to.dataUnits) &&
      index * from.cellSizeBytes === index * to.cellSizeBytes &&
      named <= Math.min(from.cellSizeBytes, to.cellSizeBytes);
    return isServed && !isSameCell;
  });
}

function join(lengths: readonly number[], fullBytes: number, count: number): number[] {
  const joined: number[] = [];
  for (const bytes of lengths) {
    const last = joined.at(-1);
    const hasRoom = last !== undefined && last % fullBytes === 0 && last + bytes <= count * fullBytes;
    if (hasRoom) joined[joined.length - 1] = last + bytes;
    else joined.push(bytes);
  }
  return joined;
}

function split(bytes: number, maxBytes: number): number[] {
  return Array.from({ length: Math.ceil(bytes / maxBytes) }, (_, at) => Math.min(maxBytes, bytes - at * maxBytes));
}
