import assert from 'node:assert/strict';
import { type Failure, isFailure } from '@rfs/base/failure';
import {
  FORCED_MISMATCH_STAMPS,
  ReportBucketHashes,
  type ReportBucketSet,
  reportBucketOf,
} from '@rfs/protocol/block-reports';
import {
  type BlockManagerHarness,
  encodeTestBlockReport,
  type TestReplica,
  testDatanodeUuid,
  testStorageId,
} from '../cluster.fixture.js';
import { ReplicaState } from '../types.js';

const CONTEXT = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };

/** A full report of datanode `i` in two steps. The constructor sends the hashes. */
export class TestHashedBlockReport {
  /** The replicas that the block manager has asked for. */
  readonly listed: readonly TestReplica[];
  /** Queues the second step. */
  readonly finish: () => Failure | undefined;

  constructor(cluster: BlockManagerHarness, i: number, replicas: readonly TestReplica[]) {
    const handler = cluster.blocks.datanodeHandler;
    const bucket = (id: number): number => reportBucketOf(id, handler.bucketRangeBits);
    const hashes = new ReportBucketHashes();
    for (const { id, stamp, lengthBytes, state = ReplicaState.FINALIZED } of replicas)
      hashes.add(
        bucket(id),
        id,
        state === ReplicaState.FINALIZED ? stamp : FORCED_MISMATCH_STAMPS.datanode,
        lengthBytes,
      );
    const { storage } = encodeTestBlockReport(testStorageId(i), [], 1);
    const result = handler.compareHashes(testDatanodeUuid(i), [{ storage, hashes }], CONTEXT, cluster.nowMs);
    assert.ok(!isFailure(result));
    const buckets: ReportBucketSet | undefined = result[0];
    this.listed = replicas.filter(({ id }) => buckets?.has(bucket(id)) ?? true);
    const report = { ...encodeTestBlockReport(testStorageId(i), this.listed, 1 << 20), buckets };
    this.finish = () => handler.fullReport(testDatanodeUuid(i), [report], CONTEXT, cluster.nowMs, assert.ifError);
  }
}

/** Sends and processes a full report with hashes. Returns the ids that had to be listed. */
export function sendHashedBlockReport(
  cluster: BlockManagerHarness,
  i: number,
  replicas: readonly TestReplica[],
): number[] {
  const report = new TestHashedBlockReport(cluster, i, replicas);
  assert.equal(report.finish(), undefined);
  cluster.settle();
  return report.listed.map(({ id }) => id);
}

/** The replicas of blocks from `BlockManagerHarness.write`. */
export function testReplicasOf(...ids: readonly number[]): TestReplica[] {
  return ids.map((id) => ({ id, stamp: 1001, lengthBytes: 100 }));
}
