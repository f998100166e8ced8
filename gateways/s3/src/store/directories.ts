import type { DfsClient } from '@rfs/client/dfs';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { isRefusal, S3Error, succeedsUnlessRefused } from '../errors/index.js';
import { attributesVersionOf, decodeS3XAttr, setS3XAttr } from './attributes.js';
import { type Bucket, isDirectory, MAX_CONFLICT_ATTEMPTS } from './bucket.js';
import { ancestorsOf, isDirectoryKey } from './keys.js';

/** The errors of a directory deletion that are tolerated: the directory is kept. */
const KEPT = ['PathIsNotEmptyDirectoryException', 'AccessControlException', 'SnapshotException'] as const;

/** The key of the deepest directory above a key that exists. Throws NoSuchBucket and ObjectParentIsFile. */
export async function deepestExistingAncestor(bucket: Bucket, key: string): Promise<string> {
  for (const ancestor of ancestorsOf(key).slice(1).reverse()) {
    const entry = await bucket.entry(ancestor);
    if (isDirectory(entry)) return ancestor;
    if (entry !== undefined) throw parentIsFileError(ancestor);
  }
  await bucket.require();
  return '';
}

/** Makes the missing directories above a key. Another client may prune them at any time, so callers try again. */
export async function makeParents(bucket: Bucket, key: string): Promise<void> {
  const existing = await deepestExistingAncestor(bucket, key);
  for (const ancestor of ancestorsOf(key))
    if (ancestor.length > existing.length) await makeImplicitDirectory(bucket, ancestor);
}

/** Creates one directory that is marked as implicit. Does nothing if its parent is gone. */
export async function makeImplicitDirectory(bucket: Bucket, directoryKey: string): Promise<void> {
  const creation = bucket.client.mkdirImplicit(bucket.pathOf(directoryKey));
  await succeedsUnlessRefused(creation, 'FileNotFoundException', 'FileAlreadyExistsException');
}

/** Runs the write of a key. If it throws, the empty directories that the gateway has made for the key are removed. */
export async function pruneOnFailure<T>(bucket: Bucket, key: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    // The first error is the one to report.
    await Promise.allSettled([pruneImplicitParents(bucket, key)]);
    throw error;
  }
}

/** Removes the empty directories that the gateway has made for a key that has not become an object. */
export async function pruneImplicitParents(bucket: Bucket, key: string): Promise<void> {
  const directoryKeys = isDirectoryKey(key) ? [...ancestorsOf(key), key] : ancestorsOf(key);
  await prune(bucket, directoryKeys, (entry) => decodeS3XAttr(entry, 's3.implicit') === true);
}

/**
 * Removes the directories that a deletion has left empty, whoever created them: in S3, a prefix disappears with its
 * last object.
 * @param directoryKeys top-down, starting at the bucket's directory
 * @returns the remaining directories, bottom-up, if unfinished uploads may be all that keeps them
 */
export function pruneEmptiedDirectories(bucket: Bucket, directoryKeys: readonly string[]): Promise<string[]> {
  return prune(bucket, directoryKeys, () => true);
}

/**
 * Deletes empty directories bottom-up. A directory that must stay is marked as implicit, or it would appear as an
 * object that nobody has put.
 */
async function prune(
  bucket: Bucket,
  directoryKeys: readonly string[],
  isWanted: (entry: RfsEntryProto) => boolean,
): Promise<string[]> {
  const bottomUp = directoryKeys.slice(1).reverse();
  for (const [at, directoryKey] of bottomUp.entries()) {
    const kept = await pruneOne(bucket, bucket.pathOf(directoryKey), isWanted);
    if (kept !== undefined) return kept.mayLackFiles ? bottomUp.slice(at) : [];
  }
  return [];
}

/** Returns the entry that stays, or undefined if the directory is gone. */
async function pruneOne(
  { client, env }: Bucket,
  path: string,
  isWanted: (entry: RfsEntryProto) => boolean,
): Promise<RfsEntryProto | undefined> {
  const probes = { umask: client.settings.umask, probesFiles: true };
  let entry: RfsEntryProto | undefined;
  for (let attempt = 0; attempt < MAX_CONFLICT_ATTEMPTS; attempt++) {
    entry = await client.entries.get(path, ['s3.implicit', 's3.object'], probes);
    if (entry === undefined) break;
    if (!isDirectory(entry) || entry.childCount > 0 || decodeS3XAttr(entry, 's3.object') || !isWanted(entry)) break;
    const mustKeep = entry.hasOwnSettings || [...env.buckets.values()].includes(path);
    try {
      if (!mustKeep && (await succeedsUnlessRefused(client.entries.delete(path, attributesVersionOf(entry)), ...KEPT)))
        return undefined;
    } catch (error) {
      // A concurrent Put may have made the directory an object.
      if (isRefusal(error, 'InvalidPathHandleException')) continue;
      throw error;
    }
    if (!decodeS3XAttr(entry, 's3.implicit')) await markImplicit(client, path);
    break;
  }
  return entry;
}

/** The call is refused if the directory is another user's, or is gone. */
export async function markImplicit(client: DfsClient, path: string): Promise<void> {
  await succeedsUnlessRefused(
    setS3XAttr(client, path, 's3.implicit', true),
    'FileNotFoundException',
    'AccessControlException',
  );
}

export function parentIsFileError(directoryKey: string): S3Error {
  return new S3Error(
    'ObjectParentIsFile',
    `"${directoryKey.slice(0, -1)}" is a file, so no key can start with "${directoryKey}".`,
  );
}
