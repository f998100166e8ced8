import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { FederationSharedDirectory } from '../../namespace/index.js';
import type { ScatterGatherMethod } from '../../routing/index.js';
import { runTask, settleAllTasks, type Task, waitForCallback } from '../../runtime/index.js';
import {
  federatedRefreshNodes,
  federatedSafeMode,
  inotifyIfSingleNameservice,
  runOnAllNameservices,
} from './admin-calls.js';
import { federatedBlockStats, federatedDatanodeReport, federatedFsStats } from './datanodes.js';
import { federatedFindDeleted, federatedListDeleted, federatedPurgeDeleted } from './deleted-entries.js';
import {
  federatedContentSummary,
  federatedDirectoryListing,
  federatedDirectoryStatus,
  federatedMirrorTargetCheck,
  federatedQuotaUsage,
  federatedSetTimes,
} from './directories.js';
import {
  federatedBatchedListing,
  federatedCorruptFiles,
  federatedEncryptionZones,
  federatedOpenFiles,
  federatedReencryptionStatus,
  federatedSnapshottableDirectories,
} from './merged-listings.js';
import { federatedS3DirectoryEntry, federatedS3KeyListing } from './s3-listings.js';
import {
  ANY_MOUNT_TABLE_EPOCH,
  allNameserviceNumbers,
  callEachNameservice,
  type ScatterGatherContext,
} from './scatter.js';

/** Computes the response to one call from the partial results of several nameservices. */
export type ScatterGatherHandler = (scatter: ScatterGatherContext) => Task<unknown>;

/** The handlers of calls on a directory that is divided among nameservices. */
const OF_DIRECTORIES: {
  readonly [M in ClientMethod]?: (
    scatter: ScatterGatherContext,
    request: RequestOf<M>,
    directory: FederationSharedDirectory,
  ) => Task<ResponseOf<M>>;
} = {
  getFileInfo: (scatter, request, directory) => federatedDirectoryStatus(scatter, 'getFileInfo', request, directory),
  getFileLinkInfo: (scatter, request, directory) =>
    federatedDirectoryStatus(scatter, 'getFileLinkInfo', request, directory),
  getLocatedFileInfo: (scatter, request, directory) =>
    federatedDirectoryStatus(scatter, 'getLocatedFileInfo', request, directory),
  getListing: federatedDirectoryListing,
  rfsGetEntry: federatedS3DirectoryEntry,
  rfsListEntries: federatedS3KeyListing,
  rfsIsInMirrorTarget: federatedMirrorTargetCheck,
  getContentSummary: federatedContentSummary,
  getQuotaUsage: federatedQuotaUsage,
  setTimes: federatedSetTimes,
  rfsListDeleted: federatedListDeleted,
};

/** The handlers of calls on the whole filesystem. */
const OF_FILESYSTEM: {
  readonly [M in ScatterGatherMethod]: (scatter: ScatterGatherContext, request: RequestOf<M>) => Task<ResponseOf<M>>;
} = {
  getBatchedListing: federatedBatchedListing,
  listOpenFiles: federatedOpenFiles,
  listEncryptionZones: federatedEncryptionZones,
  listReencryptionStatus: federatedReencryptionStatus,
  getSnapshottableDirListing: federatedSnapshottableDirectories,
  listCorruptFileBlocks: federatedCorruptFiles,
  getFsStats: federatedFsStats,
  getFsReplicatedBlockStats: (scatter, request) => federatedBlockStats(scatter, 'getFsReplicatedBlockStats', request),
  getFsECBlockGroupStats: (scatter, request) => federatedBlockStats(scatter, 'getFsECBlockGroupStats', request),
  getDatanodeReport: federatedDatanodeReport,
  setSafeMode: federatedSafeMode,
  saveNamespace: (scatter, request) => runOnAllNameservices(scatter, 'saveNamespace', request),
  metaSave: (scatter, request) => runOnAllNameservices(scatter, 'metaSave', request),
  refreshNodes: federatedRefreshNodes,
  getCurrentEditLogTxid: (scatter, request) => inotifyIfSingleNameservice(scatter, 'getCurrentEditLogTxid', request),
  getEditsFromTxid: (scatter, request) => inotifyIfSingleNameservice(scatter, 'getEditsFromTxid', request),
  rfsFindDeleted: federatedFindDeleted,
  rfsPurgeDeleted: federatedPurgeDeleted,
  rfsDeclareLost: declareLost,
  renewLease,
  reportBadBlocks: (scatter, request) => reportToAll(scatter, 'reportBadBlocks', request),
};

/** The scatter-gather handler of a call on the whole filesystem. */
export function filesystemScatterGatherHandler(method: ScatterGatherMethod, request: unknown): ScatterGatherHandler {
  return (scatter) => OF_FILESYSTEM[method](scatter, request as never);
}

/** The scatter-gather handler of a call on a divided directory; undefined if a single nameservice serves the call. */
export function directoryScatterGatherHandler(
  method: ClientMethod,
  request: unknown,
  directory: FederationSharedDirectory,
): ScatterGatherHandler | undefined {
  const gather = OF_DIRECTORIES[method];
  return gather && ((scatter) => gather(scatter, request as never, directory));
}

function* declareLost(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsDeclareLost'>,
): Task<ResponseOf<'rfsDeclareLost'>> {
  const responses = yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'rfsDeclareLost', request);
  return { storageIds: [...new Set(responses.flatMap(({ storageIds }) => storageIds))] };
}

/**
 * Renews the lease in all nameservices, and responds after the first success, so that a hung nameservice delays no
 * writer. When that nameservice recovers, its leases count as renewed.
 */
function* renewLease(scatter: ScatterGatherContext, request: RequestOf<'renewLease'>): Task<ResponseOf<'renewLease'>> {
  const all = allNameserviceNumbers(scatter);
  const first = yield* waitForCallback<ResponseOf<'renewLease'> | Failure>((done) => {
    let left = all.length;
    for (const each of all) {
      runTask(scatter.request(each, 'renewLease', request, ANY_MOUNT_TABLE_EPOCH), (response) => {
        if (left === 0) return;
        left = isFailure(response) ? left - 1 : 0;
        if (left === 0) done(response);
      });
    }
  });
  return orThrow(first);
}

/**
 * Sends a report to all nameservices, tolerating those that are down. Readers report again after such a nameservice
 * recovers.
 */
function* reportToAll<M extends ClientMethod>(
  scatter: ScatterGatherContext,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  const responses = yield* settleAllTasks(
    allNameserviceNumbers(scatter).map((each) => scatter.request(each, method, request, ANY_MOUNT_TABLE_EPOCH)),
  );
  const denied = responses.find((response) => isFailure(response) && response.code === 'AccessControlException');
  return orThrow(denied ?? responses.find((response) => !isFailure(response)) ?? (responses[0] as ResponseOf<M>));
}
