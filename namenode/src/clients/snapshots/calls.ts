import type { Failure } from '@rfs/base/failure';
import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RequestOf } from '@rfs/protocol/service';
import {
  CommandKind,
  listSnapshots,
  listSnapshottableInSteps,
  type SnapshottableDirectory,
  snapshotPathOf,
} from '../../namespace/index.js';
import { type ClientScanScheduler, runInSlices } from '../../runtime/index.js';
import type { AuditRule } from '../audit/rule.js';
import type { CallDeclarations, CallTargetInode } from '../call-declaration.js';
import { toPlainFileStatusProto } from '../proto-conversion/statuses.js';
import { createCommandHandler, emptyResponse } from '../single-command-call.js';
import { type CreateSnapshotDeps, createSnapshot } from './create.js';
import { MAX_UNPAGED_DIFF_BYTES, snapshotDiffReportEntries } from './diff-reports.js';
import type { SnapshotDiffService } from './snapshot-diffs.js';

export interface DirectorySnapshotCallDeps extends CreateSnapshotDeps {
  readonly scans: ClientScanScheduler;
  readonly snapshotDiffs: SnapshotDiffService;
}

function checkNotEmpty(name: string, what: string): Failure | undefined {
  return name === '' ? failure('IOException', `${what} is null or empty.`) : undefined;
}

/** Snapshot.getSnapshotPath. Without a name it is the present state of the directory. */
function snapshotPath(root: string, name: string | undefined): string {
  return name === undefined || name === '' ? root : snapshotPathOf(root, name);
}

const difference: AuditRule<RequestOf<'getSnapshotDiffReport'>, unknown> = {
  command: 'computeSnapshotDiff',
  source: ({ snapshotRoot, fromSnapshot }) => snapshotPath(snapshotRoot, fromSnapshot),
  destination: ({ snapshotRoot, toSnapshot }) => snapshotPath(snapshotRoot, toSnapshot),
};

const snapshottable = ({ snapshotRoot: path }: { readonly snapshotRoot: string }): CallTargetInode => ({
  path,
  reach: 'SUBTREE',
});

/** Calls about snapshots of directories. */
export const directorySnapshotCalls = {
  allowSnapshot: {
    route: 'CHANGE',
    target: snapshottable,
    audit: { command: 'allowSnapshot', source: ({ snapshotRoot }) => snapshotRoot },
    handler: createCommandHandler({
      kind: CommandKind.ALLOW_SNAPSHOT,
      what: (request) => `Cannot allow snapshot for ${request.snapshotRoot}`,
      command: (request) => ({ path: request.snapshotRoot }),
      respond: emptyResponse,
    }),
  },
  disallowSnapshot: {
    route: 'CHANGE',
    target: snapshottable,
    audit: { command: 'disallowSnapshot', source: ({ snapshotRoot }) => snapshotRoot },
    handler: createCommandHandler({
      kind: CommandKind.DISALLOW_SNAPSHOT,
      what: (request) => `Cannot disallow snapshot for ${request.snapshotRoot}`,
      command: (request) => ({ path: request.snapshotRoot }),
      respond: emptyResponse,
    }),
  },
  createSnapshot: {
    route: 'AT_MOST_ONCE',
    target: snapshottable,
    audit: {
      command: 'createSnapshot',
      source: ({ snapshotRoot }) => snapshotRoot,
      destination: (_request, response) => response?.snapshotPath,
    },
    handler: createSnapshot,
  },
  renameSnapshot: {
    route: 'AT_MOST_ONCE',
    target: snapshottable,
    audit: {
      command: 'renameSnapshot',
      source: ({ snapshotRoot, snapshotOldName }) => snapshotPath(snapshotRoot, snapshotOldName),
      destination: ({ snapshotRoot, snapshotNewName }) => snapshotPath(snapshotRoot, snapshotNewName),
    },
    handler: createCommandHandler({
      kind: CommandKind.RENAME_SNAPSHOT,
      what: (request) => `Cannot rename snapshot for ${request.snapshotRoot}`,
      check: (request) => checkNotEmpty(request.snapshotNewName, 'The new snapshot name'),
      command: ({ snapshotRoot, snapshotOldName, snapshotNewName }) => ({
        path: snapshotRoot,
        oldName: snapshotOldName,
        newName: snapshotNewName,
      }),
      respond: emptyResponse,
    }),
  },
  deleteSnapshot: {
    route: 'AT_MOST_ONCE',
    target: snapshottable,
    audit: {
      command: 'deleteSnapshot',
      source: ({ snapshotRoot, snapshotName }) => snapshotPath(snapshotRoot, snapshotName),
    },
    handler: createCommandHandler({
      kind: CommandKind.DELETE_SNAPSHOT,
      what: (request) => `Cannot delete snapshot for ${request.snapshotRoot}`,
      check: (request) => checkNotEmpty(request.snapshotName, 'The snapshot name'),
      command: (request) => ({ path: request.snapshotRoot, name: request.snapshotName }),
      respond: emptyResponse,
    }),
  },
  getSnapshottableDirListing: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: { command: 'listSnapshottableDirectory' },
    handler: ({ machine: { tree }, scans }, _request, _context, caller, sink) => {
      if (!tree.snapshots.allowed) {
        sink.reply({ snapshottableDirList: undefined });
        return;
      }
      const reply = (found: readonly SnapshottableDirectory[]): void => {
        const snapshottableDirListing = found.map((directory) => ({
          dirStatus: toPlainFileStatusProto(directory.status),
          snapshot_quota: directory.snapshotQuota,
          snapshot_number: directory.snapshotCount,
          parent_fullpath: Buffer.from(directory.parent),
        }));
        sink.reply({ snapshottableDirList: { snapshottableDirListing } });
      };
      runInSlices(scans, listSnapshottableInSteps(tree, caller), reply, (refusal) => sink.fail(refusal), caller.user);
    },
  },
  getSnapshotListing: {
    route: 'COORDINATED',
    target: snapshottable,
    audit: { command: 'ListSnapshot', source: ({ snapshotRoot }) => snapshotRoot },
    handler: ({ machine: { tree } }, request, _context, caller, sink) => {
      const listed = listSnapshots(tree, caller, request.snapshotRoot);
      if (isFailure(listed)) {
        sink.fail(listed);
        return;
      }
      // Each entry repeats the path of the directory.
      if (listed.length * Buffer.byteLength(listed[0]?.parent ?? '') > MAX_UNPAGED_DIFF_BYTES) {
        const text = `The list of snapshots has more than ${MAX_UNPAGED_DIFF_BYTES} bytes. List ${request.snapshotRoot}/.snapshot`;
        sink.fail(failure('IOException', text));
        return;
      }
      const snapshotListing = listed.map((snapshot) => ({
        dirStatus: toPlainFileStatusProto(snapshot.status),
        snapshotID: snapshot.id,
        parent_fullpath: Buffer.from(snapshot.parent),
        isDeleted: false,
      }));
      sink.reply({ snapshotList: { snapshotListing } });
    },
  },
  getSnapshotDiffReport: {
    route: 'COORDINATED',
    target: snapshottable,
    audit: difference,
    handler: ({ snapshotDiffs }, request, _context, caller, sink) => {
      const { fromSnapshot, toSnapshot } = request;
      snapshotDiffs.findAll(caller, request, (found) => {
        if (isFailure(found)) {
          sink.fail(found);
          return;
        }
        const diffReportEntries = snapshotDiffReportEntries(found);
        if (isFailure(diffReportEntries)) sink.fail(diffReportEntries);
        else sink.reply({ diffReport: { snapshotRoot: found.root, fromSnapshot, toSnapshot, diffReportEntries } });
      });
    },
  },
  getSnapshotDiffReportListing: {
    route: 'COORDINATED',
    target: snapshottable,
    audit: difference,
    handler: ({ snapshotDiffs, config }, request, context, caller, sink) =>
      snapshotDiffs.findPage(caller, request, context, config.snapshots.diffPageEntries, (diffReport) => {
        if (isFailure(diffReport)) sink.fail(diffReport);
        else sink.reply({ diffReport });
      }),
  },
} satisfies CallDeclarations<DirectorySnapshotCallDeps>;
