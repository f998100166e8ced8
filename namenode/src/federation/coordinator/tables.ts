import type { DirectoryRange, EntryRecord, MountedDirectory, OwnedRange } from '../../generated/mounts.js';
import {
  type Caller,
  type Federation,
  idOfRecord,
  type SharedDirectory,
  wholeRange,
  withRange,
} from '../../namespace/index.js';

/**
 * The mount table's directories plus newly shared ones whose entries all belong to `owner`. The new directories count
 * towards the limit of the user `sharedBy`.
 */
export function withShared(
  { table }: Federation,
  added: readonly EntryRecord[],
  owner: number,
  sharedBy: string | undefined,
): MountedDirectory[] {
  const mounted = added.map((record) => ({
    id: idOfRecord(record),
    parent: record.parent,
    name: record.name,
    ranges: [wholeRange(owner)],
    sharedBy,
  }));
  return [...table.directories, ...mounted];
}

/** The caller's user name; undefined for a superuser. */
export function plainUser({ user, superuserByRight }: Caller): string | undefined {
  return superuserByRight ? undefined : user;
}

/** The mount table's directories, excluding `directory` and its descendants. */
export function without({ table }: Federation, directory: SharedDirectory): MountedDirectory[] {
  const gone = idsBelow(directory);
  return table.directories.filter(({ id }) => !gone.has(id));
}

/**
 * The directories after a rename. The renamed directory and its descendants move to the end, so that parents precede
 * children.
 */
export function withRenamed(
  directories: readonly MountedDirectory[],
  renamed: SharedDirectory,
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
export function withOwner({ table }: Federation, { directory, range }: DirectoryRange): MountedDirectory[] {
  return table.directories.map((each) =>
    each.id === directory ? { ...each, ranges: withRange(each.ranges, range) } : each,
  );
}

/**
 * The ranges to assign to those `nameservices` that have none yet. Each gets the upper half of the currently largest
 * range.
 */
export function splits(
  { id, ranges: given }: Pick<MountedDirectory, 'id'> & { readonly ranges: readonly OwnedRange[] },
  nameservices: readonly number[],
): DirectoryRange[] {
  const added = nameservices.filter((nameservice) => !given.some(({ owner }) => owner === nameservice));
  let ranges = given;
  for (const owner of added) {
    const { first, end } = ranges.reduce((a, b) => (b.end - b.first > a.end - a.first ? b : a));
    ranges = withRange(ranges, { first: (first + end) >>> 1, end, owner });
  }
  // A later split may halve an earlier one. Return the final ranges: overlapping ones would move entries back and forth
  // forever.
  return ranges.filter(({ owner }) => added.includes(owner)).map((range) => ({ directory: id, range }));
}

/** The rounded percentage of a directory's hash space that a nameservice owns. */
export function percentOf(ranges: readonly OwnedRange[], nameservice: number): number {
  const hashes = ranges.reduce((sum, { first, end, owner }) => (owner === nameservice ? sum + end - first : sum), 0);
  return Math.round((100 * hashes) / wholeRange(nameservice).end);
}

function idsBelow(directory: SharedDirectory): Set<number> {
  return new Set(directory.subtree().map(({ id }) => id));
}
