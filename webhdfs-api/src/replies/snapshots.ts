import type {
  SnapshotDiffReportListingEntryProto,
  SnapshotDiffReportListingProto,
  SnapshotDiffReportProto,
  SnapshotListingProto,
  SnapshottableDirectoryListingProto,
} from '@rfs/protocol/messages';
import { fileStatusJson, fileStatusSerializer } from './file-status.js';
import {
  type JsonOf,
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

const diffEntry = jsonObject(
  { sourcePath: jsonString, targetPath: jsonString, type: jsonEnum('CREATE', 'MODIFY', 'DELETE', 'RENAME') },
  ['targetPath'],
);

export const snapshotDiffReply = withJsonRootKey(
  'SnapshotDiffReport',
  jsonObject({
    diffList: jsonArray(diffEntry),
    fromSnapshot: jsonString,
    snapshotRoot: jsonString,
    toSnapshot: jsonString,
  }),
);

/** JsonUtil.toJsonMap(SnapshotDiffReport) */
export function snapshotDiffJson(report: SnapshotDiffReportProto): JsonOf<typeof snapshotDiffReply> {
  const { fromSnapshot, snapshotRoot, toSnapshot } = report;
  const diffList = report.diffReportEntries.map(({ fullpath, targetPath, modificationLabel }) => ({
    sourcePath: decodeUtf8(fullpath),
    targetPath: targetPath && decodeUtf8(targetPath),
    type: CHANGE_TYPES[modificationLabel as keyof typeof CHANGE_TYPES],
  }));
  return { diffList, fromSnapshot, snapshotRoot, toSnapshot };
}

const pageEntries = jsonArray(
  jsonObject(
    { dirId: jsonLong, fileId: jsonLong, isReference: jsonBoolean, sourcePath: jsonString, targetPath: jsonString },
    ['targetPath'],
  ),
);

export const snapshotDiffPageReply = withJsonRootKey(
  'SnapshotDiffReportListing',
  jsonObject({
    createList: pageEntries,
    deleteList: pageEntries,
    isFromEarlier: jsonBoolean,
    lastIndex: jsonInteger,
    lastPath: jsonString,
    modifyList: pageEntries,
  }),
);

/** JsonUtil.toJsonMap(SnapshotDiffReportListing) */
export function snapshotDiffPageJson(page: SnapshotDiffReportListingProto): JsonOf<typeof snapshotDiffPageReply> {
  return {
    createList: page.createdEntries.map(pageEntryJson),
    deleteList: page.deletedEntries.map(pageEntryJson),
    isFromEarlier: page.isFromEarlier,
    lastIndex: page.cursor?.index ?? -1,
    lastPath: page.cursor === undefined ? '' : decodeUtf8(page.cursor.startPath),
    modifyList: page.modifiedEntries.map(pageEntryJson),
  };
}

function pageEntryJson(entry: SnapshotDiffReportListingEntryProto): JsonOf<typeof pageEntries>[number] {
  const { dirId, fileId = 0, isReference, fullpath, targetPath } = entry;
  return {
    dirId,
    fileId,
    isReference,
    sourcePath: decodeUtf8(fullpath),
    targetPath: targetPath && decodeUtf8(targetPath),
  };
}

export const snapshottableDirectoriesReply = withJsonRootKey(
  'SnapshottableDirectoryList',
  jsonNullable(
    jsonArray(
      jsonObject({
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
): JsonOf<typeof snapshottableDirectoriesReply> {
  if (list === undefined) return null;
  return list.snapshottableDirListing.map((directory) => ({
    dirStatus: fileStatusJson(directory.dirStatus),
    parentFullPath: decodeUtf8(directory.parent_fullpath),
    snapshotNumber: directory.snapshot_number,
    snapshotQuota: directory.snapshot_quota,
  }));
}

export const snapshotsReply = withJsonRootKey(
  'SnapshotList',
  jsonArray(
    jsonObject({
      deletionStatus: jsonEnum('DELETED', 'ACTIVE'),
      dirStatus: fileStatusSerializer,
      fullPath: jsonString,
      snapshotID: jsonInteger,
    }),
  ),
);

/** JsonUtil.toJsonMap(SnapshotStatus) */
export function snapshotsJson(list: SnapshotListingProto | undefined): JsonOf<typeof snapshotsReply> {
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
