import type {
  SnapshotDiffReportListingEntryProto,
  SnapshotDiffReportListingProto,
  SnapshotDiffReportProto,
  SnapshotListingProto,
  SnapshottableDirectoryListingProto,
} from '@rfs/protocol/messages';
import { type FileStatusJson, fileStatusJson, fileStatusSerializer } from './file-status.js';
import {
  jsonArray,
  jsonBoolean,
  jsonEnum,
  jsonInteger,
  jsonLong,
  jsonNullable,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

const CHANGE_TYPES = { M: 'MODIFY', '+': 'CREATE', '-': 'DELETE', R: 'RENAME' } as const;

interface DiffEntry {
  readonly sourcePath: string;
  readonly targetPath: string | undefined;
  readonly type: (typeof CHANGE_TYPES)[keyof typeof CHANGE_TYPES];
}

interface SnapshotDiff {
  readonly diffList: readonly DiffEntry[];
  readonly fromSnapshot: string;
  readonly snapshotRoot: string;
  readonly toSnapshot: string;
}

const diffEntry = jsonObject<DiffEntry>(
  { sourcePath: jsonString, targetPath: jsonString, type: jsonEnum('CREATE', 'MODIFY', 'DELETE', 'RENAME') },
  ['targetPath'],
);

export const snapshotDiffReply = withJsonRootKey(
  'SnapshotDiffReport',
  jsonObject<SnapshotDiff>({
    diffList: jsonArray(diffEntry),
    fromSnapshot: jsonString,
    snapshotRoot: jsonString,
    toSnapshot: jsonString,
  }),
);

/** JsonUtil.toJsonMap(SnapshotDiffReport) */
export function snapshotDiffJson(report: SnapshotDiffReportProto): SnapshotDiff {
  const { fromSnapshot, snapshotRoot, toSnapshot } = report;
  const diffList = report.diffReportEntries.map(({ fullpath, targetPath, modificationLabel }) => ({
    sourcePath: decodeUtf8(fullpath),
    targetPath: targetPath && decodeUtf8(targetPath),
    type: CHANGE_TYPES[modificationLabel as keyof typeof CHANGE_TYPES],
  }));
  return { diffList, fromSnapshot, snapshotRoot, toSnapshot };
}

interface PageEntry {
  readonly dirId: number;
  readonly fileId: number;
  readonly isReference: boolean;
  readonly sourcePath: string;
  readonly targetPath: string | undefined;
}

interface SnapshotDiffPage {
  readonly createList: readonly PageEntry[];
  readonly deleteList: readonly PageEntry[];
  readonly isFromEarlier: boolean;
  readonly lastIndex: number;
  readonly lastPath: string;
  readonly modifyList: readonly PageEntry[];
}

const pageEntries = jsonArray(
  jsonObject<PageEntry>(
    { dirId: jsonLong, fileId: jsonLong, isReference: jsonBoolean, sourcePath: jsonString, targetPath: jsonString },
    ['targetPath'],
  ),
);

export const snapshotDiffPageReply = withJsonRootKey(
  'SnapshotDiffReportListing',
  jsonObject<SnapshotDiffPage>({
    createList: pageEntries,
    deleteList: pageEntries,
    isFromEarlier: jsonBoolean,
    lastIndex: jsonInteger,
    lastPath: jsonString,
    modifyList: pageEntries,
  }),
);

/** JsonUtil.toJsonMap(SnapshotDiffReportListing) */
export function snapshotDiffPageJson(page: SnapshotDiffReportListingProto): SnapshotDiffPage {
  return {
    createList: page.createdEntries.map(pageEntryJson),
    deleteList: page.deletedEntries.map(pageEntryJson),
    isFromEarlier: page.isFromEarlier,
    lastIndex: page.cursor?.index ?? -1,
    lastPath: page.cursor === undefined ? '' : decodeUtf8(page.cursor.startPath),
    modifyList: page.modifiedEntries.map(pageEntryJson),
  };
}

function pageEntryJson(entry: SnapshotDiffReportListingEntryProto): PageEntry {
  const { dirId, fileId = 0, isReference, fullpath, targetPath } = entry;
  return {
    dirId,
    fileId,
    isReference,
    sourcePath: decodeUtf8(fullpath),
    targetPath: targetPath && decodeUtf8(targetPath),
  };
}

interface SnapshottableDirectory {
  readonly dirStatus: FileStatusJson;
  readonly parentFullPath: string;
  readonly snapshotNumber: number;
  readonly snapshotQuota: number;
}

export const snapshottableDirectoriesReply = withJsonRootKey(
  'SnapshottableDirectoryList',
  jsonNullable(
    jsonArray(
      jsonObject<SnapshottableDirectory>({
        dirStatus: fileStatusSerializer,
        parentFullPath: jsonString,
        snapshotNumber: jsonInteger,
        snapshotQuota: jsonInteger,
      }),
    ),
  ),
);

/** JsonUtil.toJsonMap(SnapshottableDirectoryStatus); null when no directory may have snapshots. */
export function snapshottableDirectoriesJson(
  list: SnapshottableDirectoryListingProto | undefined,
): readonly SnapshottableDirectory[] | null {
  if (list === undefined) return null;
  return list.snapshottableDirListing.map((directory) => ({
    dirStatus: fileStatusJson(directory.dirStatus),
    parentFullPath: decodeUtf8(directory.parent_fullpath),
    snapshotNumber: directory.snapshot_number,
    snapshotQuota: directory.snapshot_quota,
  }));
}

interface SnapshotJson {
  readonly deletionStatus: 'DELETED' | 'ACTIVE';
  readonly dirStatus: FileStatusJson;
  readonly fullPath: string;
  readonly snapshotID: number;
}

export const snapshotsReply = withJsonRootKey(
  'SnapshotList',
  jsonArray(
    jsonObject<SnapshotJson>({
      deletionStatus: jsonEnum('DELETED', 'ACTIVE'),
      dirStatus: fileStatusSerializer,
      fullPath: jsonString,
      snapshotID: jsonInteger,
    }),
  ),
);

/** JsonUtil.toJsonMap(SnapshotStatus) */
export function snapshotsJson(list: SnapshotListingProto | undefined): readonly SnapshotJson[] {
  return (list?.snapshotListing ?? []).map(({ dirStatus, isDeleted, parent_fullpath, snapshotID }) => {
    const parent = decodeUtf8(parent_fullpath);
    return {
      deletionStatus: isDeleted ? 'DELETED' : 'ACTIVE',
      dirStatus: fileStatusJson(dirStatus),
      fullPath: `${parent === '/' ? '' : parent}/.snapshot/${decodeUtf8(dirStatus.path)}`,
      snapshotID,
    };
  });
}

function decodeUtf8(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('utf8');
}
