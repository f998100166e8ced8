import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { SharedDirectory } from '../../namespace/index.js';
import type { GatheredMethod } from '../../routing/index.js';
import { run, settleAll, type Task, wait } from '../../runtime/index.js';
import { blockStats, datanodeReport, fsStats, storageReport } from './datanodes.js';
import { findDeleted, purgeDeleted, sharedDeleted } from './deleted.js';
import {
  dividedListing,
  dividedSummary,
  dividedUsage,
  spreadMirrorCheck,
  spreadStatus,
  spreadTimes,
} from './directories.js';
import { dividedKeys, spreadEntry } from './keys.js';
import {
  batchedListing,
  corruptFiles,
  encryptionZones,
  openFiles,
  reencryptions,
  snapshottableDirectories,
} from './lists.js';
import { doEverywhere, inotify, refreshNodes, safeMode } from './operators.js';
import { ANY_EPOCH, everyNameservice, requestEach, type Scatter } from './scatter.js';

/** Computes the response to one call from the partial results of several nameservices. */
export type Gathering = (scatter: Scatter) => Task<unknown>;

/** The handlers of calls on a directory that is divided among nameservices. */
const OF_DIRECTORIES: {
  readonly [M in ClientMethod]?: (
    scatter: Scatter,
    request: RequestOf<M>,
    directory: SharedDirectory,
  ) => Task<ResponseOf<M>>;
} = {
  getFileInfo: (scatter, request, directory) => spreadStatus(scatter, 'getFileInfo', request, directory),
  getFileLinkInfo: (scatter, request, directory) => spreadStatus(scatter, 'getFileLinkInfo', request, directory),
  getLocatedFileInfo: (scatter, request, directory) => spreadStatus(scatter, 'getLocatedFileInfo', request, directory),
  getListing: dividedListing,
  rfsGetEntry: spreadEntry,
  rfsListEntries: dividedKeys,
  rfsIsInMirrorTarget: spreadMirrorCheck,
  getContentSummary: dividedSummary,
  getQuotaUsage: dividedUsage,
  setTimes: spreadTimes,
  rfsListDeleted: sharedDeleted,
};

/** The handlers of calls on the whole filesystem. */
const OF_FILESYSTEM: {
  readonly [M in GatheredMethod]: (scatter: Scatter, request: RequestOf<M>) => Task<ResponseOf<M>>;
} = {
  getBatchedListing: batchedListing,
  listOpenFiles: openFiles,
  listEncryptionZones: encryptionZones,
  listReencryptionStatus: reencryptions,
  getSnapshottableDirListing: snapshottableDirectories,
  listCorruptFileBlocks: corruptFiles,
  getFsStats: fsStats,
  getFsReplicatedBlockStats: (scatter, request) => blockStats(scatter, 'getFsReplicatedBlockStats', request),
  getFsECBlockGroupStats: (scatter, request) => blockStats(scatter, 'getFsECBlockGroupStats', request),
  getDatanodeReport: datanodeReport,
  getDatanodeStorageReport: storageReport,
  setSafeMode: safeMode,
  saveNamespace: (scatter, request) => doEverywhere(scatter, 'saveNamespace', request),
  metaSave: (scatter, request) => doEverywhere(scatter, 'metaSave', request),
  refreshNodes,
  getCurrentEditLogTxid: (scatter, request) => inotify(scatter, 'getCurrentEditLogTxid', request),
  getEditsFromTxid: (scatter, request) => inotify(scatter, 'getEditsFromTxid', request),
  rfsFindDeleted: findDeleted,
  rfsPurgeDeleted: purgeDeleted,
  rfsDeclareLost: declareLost,
  renewLease,
  reportBadBlocks: (scatter, request) => reportToAll(scatter, 'reportBadBlocks', request),
};

/** The scatter-gather handler of a call on the whole filesystem. */
export function ofFilesystem(method: GatheredMethod, request: unknown): Gathering {
  return (scatter) => OF_FILESYSTEM[method](scatter, request as never);
}

/** The scatter-gather handler of a call on a divided directory; undefined if a single nameservice serves the call. */
export function ofDirectory(method: ClientMethod, request: unknown, directory: SharedDirectory): Gathering | undefined {
  const gather = OF_DIRECTORIES[method];
  return gather && ((scatter) => gather(scatter, request as never, directory));
}

function* declareLost(scatter: Scatter, request: RequestOf<'rfsDeclareLost'>): Task<ResponseOf<'rfsDeclareLost'>> {
  const responses = yield* requestEach(scatter, everyNameservice(scatter), 'rfsDeclareLost', request);
  return { storageIds: [...new Set(responses.flatMap(({ storageIds }) => storageIds))] };
}

/**
 * Renews the lease in all nameservices, and responds after the first success, so that a hung nameservice delays no
 * writer. When that nameservice recovers, its leases count as renewed.
 */
function* renewLease(scatter: Scatter, request: RequestOf<'renewLease'>): Task<ResponseOf<'renewLease'>> {
  const all = everyNameservice(scatter);
  const first = yield* wait<ResponseOf<'renewLease'> | Failure>((done) => {
    let left = all.length;
    for (const each of all) {
      run(scatter.request(each, 'renewLease', request, ANY_EPOCH), (response) => {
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
function* reportToAll<M extends ClientMethod>(scatter: Scatter, method: M, request: RequestOf<M>): Task<ResponseOf<M>> {
  const responses = yield* settleAll(
    everyNameservice(scatter).map((each) => scatter.request(each, method, request, ANY_EPOCH)),
  );
  const denied = responses.find((response) => isFailure(response) && response.code === 'AccessControlException');
  return orThrow(denied ?? responses.find((response) => !isFailure(response)) ?? (responses[0] as ResponseOf<M>));
}
