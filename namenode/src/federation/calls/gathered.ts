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
import { ANY_EPOCH, everyNameservice, type Scatter } from './parts.js';

/** Answers one call from the answers of several nameservices. */
export type Gathering = (parts: Scatter) => Task<unknown>;

/** The calls about a directory that is divided among nameservices. */
const OF_DIRECTORIES: {
  readonly [M in ClientMethod]?: (
    parts: Scatter,
    request: RequestOf<M>,
    directory: SharedDirectory,
  ) => Task<ResponseOf<M>>;
} = {
  getFileInfo: (parts, request, directory) => spreadStatus(parts, 'getFileInfo', request, directory),
  getFileLinkInfo: (parts, request, directory) => spreadStatus(parts, 'getFileLinkInfo', request, directory),
  getLocatedFileInfo: (parts, request, directory) => spreadStatus(parts, 'getLocatedFileInfo', request, directory),
  getListing: dividedListing,
  rfsGetEntry: spreadEntry,
  rfsListEntries: dividedKeys,
  rfsIsInMirrorTarget: spreadMirrorCheck,
  getContentSummary: dividedSummary,
  getQuotaUsage: dividedUsage,
  setTimes: spreadTimes,
  rfsListDeleted: sharedDeleted,
};

/** The calls about the whole filesystem. */
const OF_FILESYSTEM: {
  readonly [M in GatheredMethod]: (parts: Scatter, request: RequestOf<M>) => Task<ResponseOf<M>>;
} = {
  getBatchedListing: batchedListing,
  listOpenFiles: openFiles,
  listEncryptionZones: encryptionZones,
  listReencryptionStatus: reencryptions,
  getSnapshottableDirListing: snapshottableDirectories,
  listCorruptFileBlocks: corruptFiles,
  getFsStats: fsStats,
  getFsReplicatedBlockStats: (parts, request) => blockStats(parts, 'getFsReplicatedBlockStats', request),
  getFsECBlockGroupStats: (parts, request) => blockStats(parts, 'getFsECBlockGroupStats', request),
  getDatanodeReport: datanodeReport,
  getDatanodeStorageReport: storageReport,
  setSafeMode: safeMode,
  saveNamespace: (parts, request) => doEverywhere(parts, 'saveNamespace', request),
  metaSave: (parts, request) => doEverywhere(parts, 'metaSave', request),
  refreshNodes,
  getCurrentEditLogTxid: (parts, request) => inotify(parts, 'getCurrentEditLogTxid', request),
  getEditsFromTxid: (parts, request) => inotify(parts, 'getEditsFromTxid', request),
  rfsFindDeleted: findDeleted,
  rfsPurgeDeleted: purgeDeleted,
  renewLease,
  reportBadBlocks: (parts, request) => tellAll(parts, 'reportBadBlocks', request),
};

/** How a call about the whole filesystem is answered. */
export function ofFilesystem(method: GatheredMethod, request: unknown): Gathering {
  return (parts) => OF_FILESYSTEM[method](parts, request as never);
}

/** How a call about a divided directory is answered; undefined if one nameservice answers it. */
export function ofDirectory(method: ClientMethod, request: unknown, directory: SharedDirectory): Gathering | undefined {
  const gather = OF_DIRECTORIES[method];
  return gather && ((parts) => gather(parts, request as never, directory));
}

/** The first renewal is the answer, so a nameservice that hangs delays no writer. When it is back, its leases count as renewed. */
function* renewLease(parts: Scatter, request: RequestOf<'renewLease'>): Task<ResponseOf<'renewLease'>> {
  const all = everyNameservice(parts);
  const first = yield* wait<ResponseOf<'renewLease'> | Failure>((done) => {
    let left = all.length;
    for (const each of all) {
      run(parts.ask(each, 'renewLease', request, ANY_EPOCH), (answer) => {
        if (left === 0) return;
        left = isFailure(answer) ? left - 1 : 0;
        if (left === 0) done(answer);
      });
    }
  });
  return orThrow(first);
}

/** One nameservice that is down does not stop the others. When it is back, readers report again. */
function* tellAll<M extends ClientMethod>(parts: Scatter, method: M, request: RequestOf<M>): Task<ResponseOf<M>> {
  const answers = yield* settleAll(everyNameservice(parts).map((each) => parts.ask(each, method, request, ANY_EPOCH)));
  const denied = answers.find((answer) => isFailure(answer) && answer.code === 'AccessControlException');
  return orThrow(denied ?? answers.find((answer) => !isFailure(answer)) ?? (answers[0] as ResponseOf<M>));
}
