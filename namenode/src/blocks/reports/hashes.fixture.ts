import assert from 'node:assert/strict';
import { type Failure, isFailure } from '@rfs/base/failure';
import { BucketHashes, type BucketSet, bucketOf, UNSETTLED_STAMPS } from '@rfs/protocol/block-reports';
import { encodeReport, storageId, type TestCluster, type TestReplica, uuid } from '../cluster.fixture.js';
import { ReplicaState } from '../types.js';

const CONTEXT = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };

/** A full report of datanode `i` in two steps. The constructor sends the hashes. */
export class HashedReport {
  /** The replicas that the block manager has asked for. */
  readonly listed: readonly TestReplica[];
  /** Queues the second step. */
  readonly finish: () => Failure | undefined;

  constructor(cluster: TestCluster, i: number, replicas: readonly TestReplica[]) {
    const handler = cluster.blocks.datanodeHandler;
    const bucket = (id: number): number => bucketOf(id, handler.bucketRangeBits);
    const hashes = new BucketHashes();
    for (const { id, stamp, lengthBytes, state = ReplicaState.FINALIZED } of replicas)
      hashes.add(bucket(id), id, state === ReplicaState.FINALIZED ? stamp : UNSETTLED_STAMPS.datanode, lengthBytes);
    const { storage } = encodeReport(storageId(i), [], 1);
    const result = handler.compareHashes(uuid(i), [{ storage, hashes }], CONTEXT, cluster.nowMs);
    assert.ok(!isFailure(result));
    const buckets: BucketSet | undefined = result[0];
    this.listed = replicas.filter(({ id }) => buckets?.has(bucket(id)) ?? true);
    const report = { ...encodeReport(storageId(i), this.listed, 1 << 20), buckets };
    this.finish = () => handler.fullReport(uuid(i), [report], CONTEXT, cluster.nowMs, assert.ifError);
  }
}

/** Sends and processes a full report with hashes. Returns the ids that had to be listed. */
export function reportHashes(cluster: TestCluster, i: number, replicas: readonly TestReplica[]): number[] {
  const report = new HashedReport(cluster, i, replicas);
  assert.equal(report.finish(), undefined);
  cluster.settle();
  return report.listed.map(({ id }) => id);
}

/** The replicas of blocks from `TestCluster.write`. */
export function written(...ids: readonly number[]): TestReplica[] {
  return ids.map((id) => ({ id, stamp: 1001, lengthBytes: 100 }));
}
