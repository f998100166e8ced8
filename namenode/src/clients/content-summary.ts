import { isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { StorageTypeProto } from '@rfs/protocol/messages';
import type { CallContext, ReplySink } from '@rfs/protocol/service';
import {
  type Caller,
  type ContentSummary,
  type getContentSummary,
  SnapshotOnlyContentSummary,
  type StateMachine,
} from '../namespace/index.js';
import { type ClientScanScheduler, SCAN_ENTRIES_PER_STEP, type TimeSlicedWork } from '../runtime/index.js';
import { liveOrSnapshotTreeFor } from './call-declaration.js';

export interface ContentSummaryDeps {
  readonly machine: StateMachine;
  readonly scans: ClientScanScheduler;
}

/** The usage of the present content, and of what only snapshots still contain. */
interface Summary {
  readonly present: ContentSummary;
  readonly kept: Pick<
    SnapshotOnlyContentSummary,
    'lengthBytes' | 'fileCount' | 'directoryCount' | 'spaceBytes' | 'truncatedSpaceBytes'
  >;
}

type Found = ReturnType<typeof getContentSummary>;

const NOTHING = { lengthBytes: 0, fileCount: 0, directoryCount: 0, spaceBytes: 0, truncatedSpaceBytes: 0 };

/**
 * A client that does not know a storage type rejects the response, or takes the type for DISK. So the types that came after
 * Hadoop 2.7 are listed only where they are in use.
 */
function typesMessage({ types }: ContentSummary) {
  if (types.length === 0) return undefined;
  const infos = types
    .filter(({ type, quotaBytes, usedBytes }) => type < StorageTypeProto.PROVIDED || quotaBytes >= 0 || usedBytes > 0)
    .map(({ type, quotaBytes, usedBytes }) => ({ type, quota: quotaBytes, consumed: usedBytes }));
  return { typeQuotaInfo: infos };
}

export function contentSummaryMessage({ present, kept }: Summary) {
  return {
    summary: {
      length: present.lengthBytes + kept.lengthBytes,
      fileCount: present.fileCount + kept.fileCount,
      directoryCount: present.directoryCount + kept.directoryCount,
      quota: present.namespaceQuota,
      spaceConsumed: present.spaceBytes + kept.spaceBytes + kept.truncatedSpaceBytes,
      spaceQuota: present.spaceQuota,
      typeQuotaInfos: typesMessage(present),
      snapshotLength: kept.lengthBytes,
      snapshotFileCount: kept.fileCount,
      snapshotDirectoryCount: kept.directoryCount,
      snapshotSpaceConsumed: kept.spaceBytes,
      erasureCodingPolicy: present.ecPolicyName,
    },
  };
}

export function quotaUsageMessage({ present, kept }: Summary) {
  return {
    usage: {
      fileAndDirectoryCount: present.fileCount + present.directoryCount + kept.fileCount + kept.directoryCount,
      quota: present.namespaceQuota,
      spaceConsumed: present.spaceBytes + kept.spaceBytes + kept.truncatedSpaceBytes,
      spaceQuota: present.spaceQuota,
      typeQuotaInfos: typesMessage(present),
    },
  };
}

/**
 * Responds with a content summary. If the caller's permissions require it, everything below is scanned first. If there
 * are snapshots, the content that only they have is summed too. All sums are those of the state in which that work
 * begins.
 */
export function serveContentSummary<Response>(
  deps: ContentSummaryDeps,
  { onRead }: CallContext,
  sink: ReplySink<Response>,
  find: typeof getContentSummary,
  caller: Caller,
  path: string,
  respond: (sums: Summary) => Response,
): void {
  const lookUp = (): Found => {
    const tree = liveOrSnapshotTreeFor(deps, path);
    onRead?.();
    return find(tree, tree.store, caller, path);
  };
  const found = lookUp();
  if (isFailure(found)) sink.fail(found);
  else if (('scan' in found ? found.summary : found).snapshots !== undefined) {
    // The usage of the present content must belong to the same state as the others.
    deps.scans.addSnapshotScan(
      (store) => summing(sink, lookUp(), store, respond),
      (refusal) => sink.fail(refusal),
      caller.user,
    );
  } else if ('scan' in found)
    deps.scans.addForClient(summing(sink, found, undefined, respond), (refusal) => sink.fail(refusal), caller.user);
  else sink.reply(respond({ present: found, kept: NOTHING }));
}

/** `store` is needed if there are snapshots. */
function summing<Response>(
  sink: ReplySink<Response>,
  found: Found,
  store: StoreReader | undefined,
  respond: (sums: Summary) => Response,
): TimeSlicedWork {
  if (isFailure(found)) {
    return {
      step: () => {
        sink.fail(found);
        return true;
      },
    };
  }
  const { summary: present, scan } = 'scan' in found ? found : { summary: found, scan: undefined };
  const kept = store && present.snapshots && new SnapshotOnlyContentSummary(store, present.snapshots);
  return {
    step: () => {
      if (scan?.step(SCAN_ENTRIES_PER_STEP) === false) return false;
      if (scan?.refusal !== undefined) sink.fail(scan.refusal);
      else if (kept?.step() === false) return false;
      else sink.reply(respond({ present, kept: kept ?? NOTHING }));
      return true;
    },
  };
}
