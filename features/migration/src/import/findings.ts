import { StartRefused } from '@rfs/base/failure';
import {
  MAX_CACHE_DIRECTIVES,
  MAX_CACHE_POOLS,
  MAX_OWNERS_AND_GROUPS,
  MAX_POOL_NAME_LENGTH,
  MAX_PRINCIPAL_NAME_LENGTH,
  MAX_ROW_KEY_NAME_BYTES,
  MAX_TOTAL_XATTR_BYTES,
} from '@rfs/namenode/namespace';
import { MAX_CELL_BYTES } from '@rfs/protocol/erasure-coding';

/** What happens to something that rfs has no counterpart for, or that exceeds one of its limits. */
export type FindingDisposition = 'kept' | 'ignored' | 'refused';

export interface FindingKind {
  readonly fate: FindingDisposition;
  /** A plural noun phrase for the affected items. */
  readonly what: string;
  /** The consequence, or the recommended action. */
  readonly advice: string;
}

function kind(fate: FindingDisposition, what: string, advice: string): FindingKind {
  return { fate, what, advice };
}

/** All kinds of findings: what an image or the edits can contain that rfs does not import unchanged. */
export const FINDING_KINDS = {
  RANDOM_BLOCK_ID: kind(
    'refused',
    'files with the random block ids of Hadoop before 2.1',
    'rfs supports only sequential ids. Copy these files under Apache, and delete the originals and their snapshots',
  ),
  INVALID_NAME: kind('refused', 'names that are not UTF-8, or that are invalid in a path', 'Rename them'),
  LONG_NAME: kind('refused', `names of more than ${MAX_ROW_KEY_NAME_BYTES} bytes`, 'Rename them'),
  LONG_OWNER: kind(
    'refused',
    `owners or groups of more than ${MAX_PRINCIPAL_NAME_LENGTH} characters`,
    'Use hdfs dfs -chown',
  ),
  MANY_OWNERS: kind('refused', `entries beyond ${MAX_OWNERS_AND_GROUPS} owners and groups`, 'Use hdfs dfs -chown'),
  LARGE_XATTRS: kind(
    'refused',
    `entries with more than ${MAX_TOTAL_XATTR_BYTES >> 20} MiB of extended attributes`,
    'Remove some: hdfs dfs -setfattr -x',
  ),
  LARGE_NUMBER: kind('refused', 'files with a size or a generation stamp that rfs cannot hold', 'Copy or delete them'),
  PROVIDED: kind(
    'refused',
    'entries with the storage policy PROVIDED',
    'rfs cannot read replicas in another store. Copy these files into HDFS, and unset the policy',
  ),
  UNSUPPORTED_POLICY: kind(
    'refused',
    `erasure-coded files with a codec other than rs and xor, or with cells of more than ${MAX_CELL_BYTES >> 20} MiB`,
    'rfs could not repair them. Copy them into a directory with a policy such as RS-6-3-1024k',
  ),
  LONG_POOL_NAME: kind(
    'refused',
    `cache pools with names of more than ${MAX_POOL_NAME_LENGTH} characters`,
    'Remove them',
  ),
  MANY_POOLS: kind('refused', `cache pools beyond ${MAX_CACHE_POOLS}`, 'Use hdfs cacheadmin -removePool'),
  MANY_DIRECTIVES: kind(
    'refused',
    `cache directives beyond ${MAX_CACHE_DIRECTIVES}`,
    'Use hdfs cacheadmin -removeDirective',
  ),
  NESTED_SNAPSHOTS: kind(
    'refused',
    'directories with snapshots that are inside another directory with snapshots',
    'A rename before Hadoop 3.3 could nest them (HDFS-14925). Delete the snapshots of the inner or the outer directory',
  ),
  NESTED_SNAPSHOTTABLE: kind(
    'ignored',
    'snapshottable directories without snapshots that are nested with another one',
    'They are no longer snapshottable, because rfs allows no nesting (HDFS-14925)',
  ),
  DELETED_SNAPSHOT: kind(
    'ignored',
    'snapshots that are pending ordered deletion (dfs.namenode.snapshot.deletion.ordered)',
    'The import completes their deletion',
  ),
  INVALID_TIME: kind('ignored', 'times before 1970, or after the year 287,000', 'They are set to 0'),
  UNREACHABLE: kind(
    'ignored',
    'inodes that are unreachable from any path or snapshot',
    'Old snapshot bugs leave them behind. Their blocks are deleted',
  ),
  LAZY_PERSIST: kind('kept', 'entries with the storage policy LAZY_PERSIST', 'rfs writes their new replicas to a disk'),
} as const;

/** A kind of finding with all places that have it. */
export interface FindingOccurrences extends FindingKind {
  readonly count: number;
  /** Empty for what has no path, such as a cache pool. */
  readonly paths: readonly string[];
}

/** Collects the findings of a dry run. */
export class FindingCollector {
  private readonly byKind = new Map<FindingKind, { readonly paths: Set<string>; withoutPath: number }>();

  add(kind: FindingKind, path?: string): void {
    const places = this.byKind.get(kind) ?? { paths: new Set<string>(), withoutPath: 0 };
    this.byKind.set(kind, places);
    if (path === undefined) places.withoutPath++;
    else places.paths.add(path);
  }

  list(): FindingOccurrences[] {
    return Array.from(this.byKind, ([kind, { paths, withoutPath }]) => {
      return { ...kind, count: paths.size + withoutPath, paths: [...paths].sort() };
    });
  }
}

/** Receives each finding. If it returns, the import continues with a substitute that the store can hold. */
export type FindingListener = (finding: FindingKind) => void;

/** The error of an import that meets something that is refused. `place` names what was being read. */
export function importRefusedError(place: string, { what, advice }: FindingKind): StartRefused {
  return new StartRefused(
    `${place}: rfs cannot import ${what}. ${advice}. "rfs adopt --check" lists them with their paths`,
  );
}
