import type { Clock, Random } from '@rfs/base/env';

/** The identity of a cluster. It is the first entry of its log, and it is the same on every node and never changes. */
export interface ClusterIdentity {
  /** "CID-" and a random UUID (NNStorage.newClusterID). */
  readonly clusterId: string;
  /** 31 random bits, not 0 (NNStorage.newNamespaceID). */
  readonly namespaceId: number;
  /**
   * "BP-", 31 random bits, the address of the node that created the cluster, and the time in ms
   * (NNStorage.newBlockPoolID).
   */
  readonly blockPoolId: string;
  readonly creationTimeMs: number;
  /** Set only after a migration from Apache HDFS (ClusterIdentityRow). */
  readonly cTime?: number | undefined;
}

const THIRTY_ONE_BITS = 0x7fffffff;

/** Makes a new identity. `address` is the IP address of the namenode that creates the cluster, as text. */
export function createClusterIdentity(clock: Clock, random: Random, address: string): ClusterIdentity {
  const creationTimeMs = clock.nowMs();
  return {
    clusterId: `CID-${uuid(random)}`,
    namespaceId: 1 + random.below(THIRTY_ONE_BITS - 1),
    blockPoolId: `BP-${random.below(THIRTY_ONE_BITS)}-${address}-${creationTimeMs}`,
    creationTimeMs,
  };
}

/** A random UUID (RFC 9562, version 4). */
function uuid(random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}
