import type { Clock, Random } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';
import { HdfsFileStatusProto_FileType as FileType, type RfsEntryProto } from '@rfs/protocol/messages';
import { S3Error } from '../errors/index.js';
import type { S3XAttrName } from './attributes.js';
import { isDirectoryKey, isServedBucketName } from './keys.js';

export interface ObjectStoreEnv {
  readonly clock: Clock;
  readonly random: Random;
  /** The directories of buckets by their names. Any other bucket is the top-level directory of its name. */
  readonly buckets: ReadonlyMap<string, string>;
  /** The buckets in which objects can be public. */
  readonly publicBuckets: readonly string[];
  /** An upload that is not completed within this time is removed. */
  readonly uploadLifetimeMs: number;
}

/** The maximum attempts of a step while other clients keep changing the same path. */
export const MAX_CONFLICT_ATTEMPTS = 10;
const PAGE_ENTRIES = 1000;
const READ = 0o4;

export function isDirectory(entry: RfsEntryProto | undefined): boolean {
  return entry?.fileType === FileType.IS_DIR;
}

export function isFile(entry: RfsEntryProto | undefined): boolean {
  return entry?.fileType === FileType.IS_FILE;
}

export function tooManyConflictsError(key: string): S3Error {
  return new S3Error('SlowDown', `Other clients keep changing "${key}". Try again.`);
}

/** The directory of a bucket, as one user sees it. It need not exist. */
export class Bucket {
  readonly name: string;
  readonly path: string;
  readonly client: DfsClient;
  readonly env: ObjectStoreEnv;

  /** The empty name stands for the root directory. Throws InvalidBucketName. */
  constructor(name: string, client: DfsClient, env: ObjectStoreEnv) {
    if (name !== '' && !isServedBucketName(name))
      throw new S3Error('InvalidBucketName', `"${name}" cannot be the name of a bucket.`);
    this.name = name;
    this.path = env.buckets.get(name) ?? `/${name}`;
    this.client = client;
    this.env = env;
  }

  /** @param key checked, or made by the gateway. The empty key is the bucket's own directory */
  pathOf(key: string): string {
    if (key === '') return this.path;
    return `${this.path === '/' ? '' : this.path}/${isDirectoryKey(key) ? key.slice(0, -1) : key}`;
  }

  /** Whatever is at the key's path, with these attributes. */
  entry(key: string, attributes: S3XAttrName[] = []): Promise<RfsEntryProto | undefined> {
    return this.client.entries.get(this.pathOf(key), attributes);
  }

  /** The bucket's own entry. Throws NoSuchBucket. */
  async require(attributes: S3XAttrName[] = []): Promise<RfsEntryProto> {
    const entry = await this.entry('', attributes);
    if (entry !== undefined && isDirectory(entry)) return entry;
    throw new S3Error('NoSuchBucket', `The bucket ${this.name} does not exist: there is no directory ${this.path}.`);
  }

  /**
   * Throws AccessControlException if an attribute may be missing from an entry only because the user may not read it. The namenode
   * leaves such attributes out without an error.
   */
  async checkReadable(key: string, entry: RfsEntryProto, name: S3XAttrName): Promise<void> {
    if (!entry.xattrs.some((xattr) => xattr.name === name)) await this.client.checkAccess(this.pathOf(key), READ);
  }

  /** Throws AccessDenied if a request expects another owner. */
  async checkOwner(expected: string | undefined): Promise<void> {
    if (expected === undefined || (await this.require()).owner === expected) return;
    throw new S3Error('AccessDenied', `The bucket ${this.name} does not belong to ${expected}.`);
  }

  /** The entries of a directory whose names start with `prefix`, in the order of keys. None if it is no directory. */
  children(directoryKey: string, prefix: string, attributes: S3XAttrName[] = []): AsyncGenerator<RfsEntryProto, void> {
    return listChildEntries(this.client, this.pathOf(directoryKey), prefix, attributes);
  }
}

/** The part of its key that an entry adds to that of its directory. */
export function keySegmentOf(entry: RfsEntryProto): string {
  return isDirectory(entry) ? `${entry.name}/` : entry.name;
}

/** The smallest string that sorts after `key`. */
export function successorKey(key: string): string {
  return `${key}\0`;
}

/** See `Bucket.children`. */
export async function* listChildEntries(client: DfsClient, path: string, prefix: string, xattrNames: S3XAttrName[]) {
  for (let from = ''; ;) {
    const page = await client.entries.page(path, { query: { xattrNames }, prefix, from, limit: PAGE_ENTRIES });
    if (page === undefined) return;
    yield* page.entries;
    if (!page.hasMore) return;
    from = successorKey(keySegmentOf(page.entries.at(-1)!));
  }
}
