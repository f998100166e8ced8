import { Failure, isFailure } from '@rfs/base/failure';
import { ReportBucketHashes, ReportBucketSet } from '@rfs/protocol/block-reports';
import type {
  BlockReportRequestProto,
  BlockReportResponseProto,
  StorageBlockReportProto,
} from '@rfs/protocol/messages';
import type { BlockManager, FullBlockReport, HashedBlockReport } from '../blocks/index.js';
import { decodeStorageDescription } from '../clients/index.js';

/**
 * Passes one blockReport call to the block manager. Unless the call is refused, `done` gets rfs's fields of the response:
 * at once if hashes differ, and otherwise when all storages have been processed.
 */
export function submitBlockReport(
  blocks: BlockManager,
  request: BlockReportRequestProto,
  nowMs: number,
  done: (response: BlockReportResponseProto) => void,
): Failure | undefined {
  const uuid = request.registration.datanodeID.datanodeUuid;
  const { leaseId = 0n, totalRpcs = 1, curRpc = 0 } = request.context ?? {};
  const context = { leaseId: Number(leaseId), totalRpcs, currentRpc: curRpc };
  const hashes = hashesIn(request.reports);
  if (isFailure(hashes)) return hashes;
  const listed =
    hashes === undefined
      ? bucketsIn(request.reports)
      : blocks.datanodeHandler.compareHashes(uuid, hashes, context, nowMs);
  if (isFailure(listed)) return listed;
  if (hashes !== undefined && !listed.every((buckets) => buckets?.isEmpty)) {
    const storages = listed.flatMap((buckets, at) =>
      buckets === undefined ? [] : { storageUuid: hashes[at]!.storage.id, buckets: buckets.bytes },
    );
    done({ rfsDiffering: { storages } });
    return undefined;
  }
  const ownership = blocks.pool.ownership();
  const reports: FullBlockReport[] = request.reports.map((report, at) => ({
    storage: decodeStorageDescription(report.storage),
    entryCount: report.numberOfBlocks ?? 0,
    buffers: report.blocksBuffers,
    longs: report.blocks,
    buckets: listed[at],
    isUnverified: report.rfsUnverified,
    onReplica: ownership && ((id) => ownership.add(id, false)),
  }));
  let waiting = reports.length;
  const refused = blocks.datanodeHandler.fullReport(uuid, reports, context, nowMs, () => {
    if (--waiting > 0) return;
    const rfsHasDigests = blocks.datanodes.get(uuid)?.storages.every(({ buckets }) => !buckets?.missingDigestCount);
    done({ rfsOwnership: ownership?.message(), rfsHasDigests });
  });
  if (refused === undefined && reports.length === 0) done({});
  return refused;
}

/** The hashes of all storages; undefined if the call lists replicas. */
function hashesIn(reports: readonly StorageBlockReportProto[]): HashedBlockReport[] | Failure | undefined {
  if (reports.every(({ rfsHashes }) => rfsHashes === undefined)) return undefined;
  const all: HashedBlockReport[] = [];
  for (const { storage, rfsHashes } of reports) {
    const hashes = rfsHashes && ReportBucketHashes.decode(rfsHashes);
    if (hashes === undefined) return new Failure('REFUSED', 'a block report has missing or malformed hashes');
    all.push({ storage: decodeStorageDescription(storage), hashes });
  }
  return all;
}

function bucketsIn(reports: readonly StorageBlockReportProto[]): (ReportBucketSet | undefined)[] | Failure {
  const all = reports.map(({ rfsBuckets }) => rfsBuckets && ReportBucketSet.decode(rfsBuckets));
  const isMalformed = reports.some(({ rfsBuckets }, at) => rfsBuckets !== undefined && all[at] === undefined);
  return isMalformed ? new Failure('REFUSED', 'a block report has a malformed set of buckets') : all;
}
