import { type Clock, type Random, randomUuid } from '@rfs/base/env';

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
    clusterId: `CID-${randomUuid(random)}`,
    namespaceId: 1 + random.below(THIRTY_ONE_BITS - 1),
    blockPoolId: `BP-${random.below(THIRTY_ONE_BITS)}-${address}-${creationTimeMs}`,
    creationTimeMs,
  };
}
