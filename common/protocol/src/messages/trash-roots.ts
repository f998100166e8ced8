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
export function trashDirectoryOf(directory: string): string {
  return `${directory === '/' ? '' : directory}/.Trash`;
}

/**
 * A user's trash for a path. Of a snapshottable directory and an encryption zone above it, the inner one has the trash.
 * Without either it is in the home directory (DistributedFileSystem.getTrashRoot).
 */
export function resolveTrashRoot(
  snapshottable: string | undefined,
  zone: string | undefined,
  user: string,
  home: string,
): string {
  const own = (zone?.length ?? 0) > (snapshottable?.length ?? 0) ? zone : snapshottable;
  return own === undefined ? `${home}/.Trash` : `${trashDirectoryOf(own)}/${user}`;
}
