import type { DirectoryRange, EntryRecord, MountedDirectory, OwnedRange } from '../../generated/mounts.js';
import {
  assignHashRange,
  type Caller,
  type FederationSharedDirectory,
  type FederationState,
  fullHashRange,
  inodeIdOfTransferRecord,
} from '../../namespace/index.js';

/**
 * The mount table's directories plus newly shared ones whose entries all belong to `owner`. The new directories count
 * towards the limit of the user `sharedBy`.
 */
export function mountDirectoriesAfterSharing(
  { table }: FederationState,
  added: readonly EntryRecord[],
  owner: number,
  sharedBy: string | undefined,
): MountedDirectory[] {
  const mounted = added.map((record) => ({
    id: inodeIdOfTransferRecord(record),
    parent: record.parent,
    name: record.name,
    ranges: [fullHashRange(owner)],
    sharedBy,
  }));
  return [...table.directories, ...mounted];
}

/** The caller's user name; undefined for a superuser. */
export function userNameUnlessSuperuser({ user, superuserByRight }: Caller): string | undefined {
  return superuserByRight ? undefined : user;
}

/** The mount table's directories, excluding `directory` and its descendants. */
export function mountDirectoriesAfterUnsharing(
  { table }: FederationState,
  directory: FederationSharedDirectory,
): MountedDirectory[] {
  const gone = idsBelow(directory);
  return table.directories.filter(({ id }) => !gone.has(id));
}

/**
 * The directories after a rename. The renamed directory and its descendants move to the end, so that parents precede
 * children.
 */
export function mountDirectoriesAfterRename(
  directories: readonly MountedDirectory[],
  renamed: FederationSharedDirectory,
  parent: number,
  name: string,
): MountedDirectory[] {
  const moved = idsBelow(renamed);
  const placed = directories.map((directory) =>
    directory.id === renamed.id ? { ...directory, parent, name } : directory,
  );
  return [...placed.filter(({ id }) => !moved.has(id)), ...placed.filter(({ id }) => moved.has(id))];
}

/** The mount table's directories after a range has been assigned to its new owner. */
export function mountDirectoriesAfterRangeMove(
  { table }: FederationState,
  { directory, range }: DirectoryRange,
): MountedDirectory[] {
  return table.directories.map((each) =>
    each.id === directory ? { ...each, ranges: assignHashRange(each.ranges, range) } : each,
  );
}

/**
 * The ranges to assign to those `nameservices` that have none yet. Each gets the upper half of the currently largest
 * range.
 */
export function planHashRangeSplits(
  { id, ranges: given }: Pick<MountedDirectory, 'id'> & { readonly ranges: readonly OwnedRange[] },
  nameservices: readonly number[],
): DirectoryRange[] {
  const added = nameservices.filter((nameservice) => !given.some(({ owner }) => owner === nameservice));
  let ranges = given;
  for (const owner of added) {
    const { first, end } = ranges.reduce((a, b) => (b.end - b.first > a.end - a.first ? b : a));
    ranges = assignHashRange(ranges, { first: (first + end) >>> 1, end, owner });
  }
  // A later split may halve an earlier one. Return the final ranges: overlapping ones would move entries back and forth
  // forever.
  return ranges.filter(({ owner }) => added.includes(owner)).map((range) => ({ directory: id, range }));
}

/** The rounded percentage of a directory's hash space that a nameservice owns. */
export function ownedHashSpacePercent(ranges: readonly OwnedRange[], nameservice: number): number {
  const hashes = ranges.reduce((sum, { first, end, owner }) => (owner === nameservice ? sum + end - first : sum), 0);
  return Math.round((100 * hashes) / fullHashRange(nameservice).end);
}

function idsBelow(directory: FederationSharedDirectory): Set<number> {
  return new Set(directory.subtree().map(({ id }) => id));
}
