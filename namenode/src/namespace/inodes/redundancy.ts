import { assert } from '@rfs/base/assert';
import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import {
  builtInEcPolicy,
  type ErasureCodingPolicy,
  FIRST_USER_EC_POLICY_ID,
  isStriped,
  REPLICATION_EC_POLICY,
  type Redundancy,
  withEcPolicyName,
} from '@rfs/protocol/erasure-coding';
import { type Directory, DOT_SNAPSHOT_ID, type Inode, InodeKind } from './inode.js';

/** The policy that a directory has or inherits. The result can be REPLICATION_EC_POLICY. */
export function inheritedEcPolicy(directory: Directory): ErasureCodingPolicy | undefined {
  for (let at: Directory | null = directory; at !== null; at = at.parent) {
    if (at.ecPolicy !== null) return at.ecPolicy;
    // A snapshot has the policy that its directory had at the time, not the current one.
    if (at.id === DOT_SNAPSHOT_ID) at = at.parent as Directory;
  }
  return undefined;
}

/**
 * The policy of a striped file, or the one that new files get in a directory. Undefined for replication
 * (FSDirErasureCodingOp.getErasureCodingPolicy).
 */
export function ecPolicyOf(inode: Inode): ErasureCodingPolicy | undefined {
  if (inode.kind === InodeKind.FILE) return isStriped(inode.redundancy) ? inode.redundancy : undefined;
  const policy = inode.kind === InodeKind.DIRECTORY ? inheritedEcPolicy(inode) : undefined;
  return policy === REPLICATION_EC_POLICY ? undefined : policy;
}

/**
 * Encodes a policy. A user-defined policy never changes, so each row stores its parameters and can be decoded on its
 * own.
 */
export function encodeEcPolicy(writer: ByteWriter, policy: ErasureCodingPolicy): void {
  writer.uint8(policy.id);
  if (policy.id < FIRST_USER_EC_POLICY_ID) return;
  writer.string(policy.codec);
  writer.uint8(policy.dataUnits);
  writer.uint8(policy.parityUnits);
  writer.varint32(policy.cellSizeBytes);
}

export function decodeEcPolicy(reader: ByteReader): ErasureCodingPolicy {
  const id = reader.uint8();
  if (id >= FIRST_USER_EC_POLICY_ID) {
    const codec = reader.utf8(reader.varint32());
    return withEcPolicyName({
      id,
      codec,
      dataUnits: reader.uint8(),
      parityUnits: reader.uint8(),
      cellSizeBytes: reader.varint32(),
    });
  }
  const policy = builtInEcPolicy(id);
  assert(policy !== undefined, 'a row has an unknown erasure coding policy');
  return policy;
}

/** Writes the replication, or 0 and a policy. */
export function encodeRedundancy(writer: ByteWriter, redundancy: Redundancy): void {
  if (isStriped(redundancy)) {
    writer.varint32(0);
    encodeEcPolicy(writer, redundancy);
  } else writer.varint32(redundancy);
}

export function decodeRedundancy(reader: ByteReader): Redundancy {
  return reader.varint32() || decodeEcPolicy(reader);
}
