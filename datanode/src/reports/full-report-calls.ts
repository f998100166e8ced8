import type { Random } from '@rfs/base/env';
import type {
  BlockReportRequestProto,
  BlockReportResponseProto,
  StorageBlockReportProto,
} from '@rfs/protocol/messages';
import type { FullReportStepOptions } from './full-report.js';

export interface SendFullReportOptions {
  readonly leaseId: bigint;
  readonly rangeBits: FullReportStepOptions['rangeBits'];
  /** From this number of listed replicas on, each volume has its own call. */
  readonly splitThreshold: number;
  readonly random: Random;
  collect(step: FullReportStepOptions): Promise<StorageBlockReportProto[]>;
  call(request: Pick<BlockReportRequestProto, 'reports' | 'context'>): Promise<BlockReportResponseProto>;
}

/**
 * Sends a full report: to an rfs namenode the bucket hashes and then the buckets that differ, and to an Apache namenode
 * all replicas. Returns the number of listed replicas, and whether the namenode knows all digests.
 */
export async function sendFullReport(
  calls: SendFullReportOptions,
): Promise<{ listedCount: number; hasDigests: boolean }> {
  const { leaseId, rangeBits, random } = calls;
  const id = BigInt(random.uint32()) * 0x100000n + BigInt(random.below(0x100000)) + 1n;
  const send = (reports: StorageBlockReportProto[], curRpc: number, totalRpcs: number) =>
    calls.call({ reports, context: { totalRpcs, curRpc, id, leaseId } });
  let response = rangeBits === undefined ? undefined : await send(await calls.collect({ rangeBits }), 0, 1);
  let listedCount = 0;
  if (response === undefined || response.rfsDiffering !== undefined) {
    const reports = await calls.collect({ rangeBits, differing: response?.rfsDiffering });
    listedCount = reports.reduce((sum, { numberOfBlocks = 0 }) => sum + numberOfBlocks, 0);
    const messages = listedCount < calls.splitThreshold ? [reports] : reports.map((report) => [report]);
    for (const [at, message] of messages.entries()) response = await send(message, at, messages.length);
  }
  return { listedCount, hasDigests: response?.rfsHasDigests === true };
}
