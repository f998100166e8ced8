import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { AccessModeProto } from '../messages/index.js';
import { readHadoopText, readVariableLong, writeHadoopText, writeVariableLong } from './writable.js';

/**
 * The operations that a user can request from a datanode, each with the access mode that it requires. HDFS's modes
 * allow more: WRITE also allows requests between datanodes, and COPY those of the balancer. The order is that of the
 * bits in a token.
 */
export const ACCESS_MODE_BY_OPERATION = {
  /** The data, checksum or visible length of a replica. */
  read: AccessModeProto.READ,
  /** The first pipeline of a new block. */
  create: AccessModeProto.WRITE,
  /** A pipeline that reopens a finalized replica. */
  append: AccessModeProto.WRITE,
  /** A pipeline recovery. */
  recover: AccessModeProto.WRITE,
  /** A copy for the datanode that is added to a pipeline. */
  transfer: AccessModeProto.COPY,
} as const;

export type BlockOperation = keyof typeof ACCESS_MODE_BY_OPERATION;

const OPERATIONS = Object.keys(ACCESS_MODE_BY_OPERATION) as BlockOperation[];

/**
 * What a namenode has granted to a user. Apache's datanodes verify the signature over it, and ignore it (HDFS-14509).
 * Tokens of datanodes, of the balancer and of Apache's namenodes have no grant.
 */
export interface BlockGrant {
  readonly operations: readonly BlockOperation[];
  readonly generationStamp: number;
  /** The length up to which the block may be read or written. */
  readonly maxBytes: number;
  /** The proxy user who requested the token. Revoking that user's tokens also revokes this one. */
  readonly realUser?: string | undefined;
}

/** The part of a request that is compared with a grant. */
export interface RequestedBlockUse {
  readonly operation: BlockOperation;
  /** For a write, the stamp that the replica will have. */
  readonly generationStamp: number;
  /** The largest length that the request names. */
  readonly endBytes: number;
}

/** Undefined when the grant covers the request. `use` is undefined for a request that only daemons may send. */
export function findGrantViolation(grant: BlockGrant, use: RequestedBlockUse | undefined): string | undefined {
  if (use === undefined || !grant.operations.includes(use.operation)) {
    return `allows only these operations: ${grant.operations.join(', ')}`;
  }
  if (use.generationStamp !== grant.generationStamp) {
    return `is for the generation stamp ${grant.generationStamp}, not ${use.generationStamp}`;
  }
  return use.endBytes <= grant.maxBytes ? undefined : `is for at most ${grant.maxBytes} bytes, not ${use.endBytes}`;
}

const grantWriter = new ByteWriter(64);

/** Three variable longs: the bits of the operations, the stamp and the length. Then the real user, if there is one. */
export function encodeBlockGrant({ operations, generationStamp, maxBytes, realUser }: BlockGrant): Uint8Array {
  const writer = grantWriter;
  writer.reset();
  const bits = operations.reduce((sum, operation) => sum | (1 << OPERATIONS.indexOf(operation)), 0);
  for (const value of [bits, generationStamp, maxBytes]) writeVariableLong(writer, value);
  if (realUser !== undefined) writeHadoopText(writer, realUser);
  return Buffer.from(writer.written());
}

/** Throws MalformedBytes. */
export function decodeBlockGrant(bytes: Uint8Array): BlockGrant {
  const reader = new ByteReader(bytes);
  const bits = readVariableLong(reader);
  return {
    operations: OPERATIONS.filter((_, bit) => (bits & (1 << bit)) !== 0),
    generationStamp: readVariableLong(reader),
    maxBytes: readVariableLong(reader),
    realUser: reader.remaining === 0 ? undefined : readHadoopText(reader),
  };
}
