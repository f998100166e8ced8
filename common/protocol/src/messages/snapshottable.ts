import type { GetSnapshottableDirListingResponseProto } from '../generated/client-namenode.js';

/** The paths in the namenode's list of snapshottable directories. */
export function snapshottablePaths({ snapshottableDirList }: GetSnapshottableDirListingResponseProto): string[] {
  return (snapshottableDirList?.snapshottableDirListing ?? []).map(({ parent_fullpath, dirStatus }) => {
    const parent = Buffer.from(parent_fullpath).toString('utf8');
    return `${parent === '/' ? '' : parent}/${Buffer.from(dirStatus.path).toString('utf8')}`;
  });
}

/**
 * The trash directory of a snapshottable directory or an encryption zone. It contains one directory for each user
 * (DFSUtilClient.getSnapshotTrashRoot).
 */
export function trashWithin(directory: string): string {
  return `${directory === '/' ? '' : directory}/.Trash`;
}

/** Of a snapshottable directory and an encryption zone above a path, the inner one has its trash. */
export function innermost(snapshottable: string | undefined, zone: string | undefined): string | undefined {
  return (zone?.length ?? 0) > (snapshottable?.length ?? 0) ? zone : snapshottable;
}
