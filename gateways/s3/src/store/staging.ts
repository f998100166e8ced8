import { reservedInodePath } from '@rfs/client/data-movement';
import type { DfsOutputStream, StagedFileDestination } from '@rfs/client/dfs';
import type { FileEncryptionKey } from '@rfs/client/kms';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { isClusterUnavailable, isRefusal, S3Error, succeedsUnlessRefused } from '../errors/index.js';
import { decodeS3XAttr } from './attributes.js';
import {
  type Bucket,
  isFile,
  listChildEntries,
  MAX_CONFLICT_ATTEMPTS,
  type ObjectStoreEnv,
  tooManyConflictsError,
} from './bucket.js';
import { deepestExistingAncestor } from './directories.js';
import { ancestorsOf, S3_STAGING_PREFIX } from './keys.js';

/**
 * A gateway publishes a staged file when it closes it, or right afterwards. A staged file that has been closed for this
 * long was left by a dead gateway.
 */
const CLOSED_LIFETIME_MS = 3_600_000;
/** Deletions that run at the same time share a commit of the journal. */
const PARALLEL_DELETES = 100;

/** The pattern of what `newStagingId` returns. */
export const STAGING_ID_PATTERN = '\\d{13}-[\\da-f]{24}';
const STAGING_NAME = new RegExp(`^\\${S3_STAGING_PREFIX}${STAGING_ID_PATTERN}$`);

/** A unique text that starts with the time. */
export function newStagingId({ clock, random }: ObjectStoreEnv): string {
  return `${String(Math.floor(clock.nowMs())).padStart(13, '0')}-${Buffer.from(random.bytes(12)).toString('hex')}`;
}

export function timeOfStagingId(token: string): number {
  return Number.parseInt(token, 10);
}

/**
 * Creates a staged file or an upload in the deepest existing directory above a key. There it gets the group, default
 * ACL, quota, encryption zone and policies that the object will have, and it needs no other permission than the object.
 * @param make throws FileNotFoundException if the directory does not exist
 */
export async function createInNearestAncestor<T>(
  bucket: Bucket,
  key: string,
  make: (directoryKey: string) => Promise<T>,
): Promise<T> {
  let directoryKey = ancestorsOf(key).at(-1) as string;
  for (let attempt = 0; attempt < MAX_CONFLICT_ATTEMPTS; attempt++) {
    try {
      return await make(directoryKey);
    } catch (error) {
      if (!isRefusal(error, 'FileNotFoundException', 'ParentNotDirectoryException')) throw error;
    }
    directoryKey = await deepestExistingAncestor(bucket, key);
  }
  throw tooManyConflictsError(key);
}

interface StagingOptions {
  readonly lengthBytes?: number | undefined;
  /** The file's mode. Defaults to the mode of any new file. */
  readonly mode?: number | undefined;
  readonly name?: string;
}

/** A hidden file that is written, and then published under its key. Its blocks are synced, because it may replace an object. */
export class StagedFile {
  readonly key: string;
  private readonly bucket: Bucket;
  private readonly stream: DfsOutputStream;
  private isOpen = true;

  private constructor(bucket: Bucket, key: string, stream: DfsOutputStream) {
    this.bucket = bucket;
    this.key = key;
    this.stream = stream;
  }

  /** Throws FileNotFoundException if the directory does not exist. */
  static async create(
    bucket: Bucket,
    directoryKey: string,
    { lengthBytes, mode, name = S3_STAGING_PREFIX + newStagingId(bucket.env) }: StagingOptions,
  ): Promise<StagedFile> {
    const key = directoryKey + name;
    const options = { createParent: false, syncBlocks: true, lengthBytes, mode };
    return new StagedFile(bucket, key, await bucket.client.create(bucket.pathOf(key), options));
  }

  /** The file's encryption key, in an encryption zone. */
  get fileKey(): FileEncryptionKey | undefined {
    return this.stream.fileKey;
  }

  /** Writes the whole content. */
  async fill(pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<void> {
    for await (const piece of pieces) await this.stream.write(piece);
  }

  close(): Promise<void> {
    return this.stream.close();
  }

  /** Closes the file and renames it. It can be repeated after a refusal of the rename. */
  publish(publication: StagedFileDestination): Promise<string> {
    if (!this.isOpen) return this.bucket.client.entries.publish(this.bucket.pathOf(this.key), publication);
    this.isOpen = false;
    return this.stream.publish(publication);
  }

  /** Runs the steps that fill and publish the file. If they throw, the file is removed. */
  async orRemove<T>(steps: () => Promise<T>): Promise<T> {
    try {
      return await steps();
    } catch (error) {
      // The first error is the one to report. If this deletion fails too, the file is removed when it has expired.
      const [deletion] = await Promise.allSettled([this.bucket.client.delete(this.bucket.pathOf(this.key), false)]);
      this.stream.abort();
      // The writer of a deleted file fails in many ways: datanodes even close its connections.
      const wasRemoved = deletion.status === 'fulfilled' && !deletion.value;
      // A rename whose response was lost has also moved the file. In that case the client must not be told that nothing
      // was stored.
      throw wasRemoved && !(error instanceof S3Error) && !isClusterUnavailable(error)
        ? concurrentRemovalError()
        : error;
    }
  }
}

export function concurrentRemovalError(): S3Error {
  return new S3Error('ConditionalRequestConflict', 'Another client has moved or removed the upload. Try again.');
}

/**
 * Removes a staged file or an upload if it is abandoned, this user may remove it, and it is not in the target of a mirror.
 * Returns true when it is abandoned.
 */
export async function removeStagedIfAbandoned(
  bucket: Bucket,
  directoryKey: string,
  entry: RfsEntryProto,
): Promise<boolean> {
  if (!STAGING_NAME.test(entry.name)) return false;
  const { clock, uploadLifetimeMs } = bucket.env;
  const isExpired = clock.nowMs() - timeOfStagingId(entry.name.slice(S3_STAGING_PREFIX.length)) > uploadLifetimeMs;
  const isOrphan = isFile(entry) && !entry.isOpen && clock.nowMs() - entry.modifiedMs > CLOSED_LIFETIME_MS;
  if (!isExpired && !isOrphan) return false;
  if (await bucket.client.entries.isInMirrorTarget(bucket.pathOf(directoryKey))) return true;
  const deletion = removeStagedEntry(bucket, directoryKey + entry.name);
  await succeedsUnlessRefused(
    deletion,
    'AccessControlException',
    'SnapshotAccessControlException',
    'SafeModeException',
  );
  return true;
}

/**
 * Removes a staged file, or an upload with its parts. The name cannot be trusted: a user can rename a tree that they
 * may not delete, or move it into an upload, and wait for its owner to clean up. So nothing is deleted recursively, and
 * only a directory with the attribute of an upload is emptied. Whoever can set that could delete its files too.
 */
export async function removeStagedEntry(bucket: Bucket, key: string): Promise<void> {
  const { client } = bucket;
  const remove = (path: string) =>
    succeedsUnlessRefused(client.delete(path, false), 'PathIsNotEmptyDirectoryException');
  const removeFiles = async (directory: string): Promise<void> => {
    const batch: string[] = [];
    for await (const entry of listChildEntries(client, directory, '', [])) {
      if (isFile(entry)) batch.push(`${directory}/${entry.name}`);
      if (batch.length === PARALLEL_DELETES) await Promise.all(batch.splice(0).map(remove));
    }
    await Promise.all(batch.map(remove));
  };
  // Retries, because parts may still be arriving.
  for (let attempt = 0; attempt < MAX_CONFLICT_ATTEMPTS && !(await remove(bucket.pathOf(key))); attempt++) {
    const upload = await bucket.entry(key, ['s3.upload']);
    if (upload === undefined || decodeS3XAttr(upload, 's3.upload') === undefined) return;
    // Addresses the directory by inode id, because another directory could take its name.
    await succeedsUnlessRefused(removeFiles(reservedInodePath(upload.fileId)), 'FileNotFoundException');
  }
}
