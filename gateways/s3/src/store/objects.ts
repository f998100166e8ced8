import type { DfsInputStream } from '@rfs/client/dfs';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { md5Hex } from '../checksums/index.js';
import { isRefusal, S3Error } from '../errors/index.js';
import { decodeS3XAttr, type S3XAttrName, type SensitiveMetadata } from './attributes.js';
import { type Bucket, isDirectory, isFile, MAX_CONFLICT_ATTEMPTS, tooManyConflictsError } from './bucket.js';
import { isDirectoryKey } from './keys.js';
import { type ObjectMetadata, readSensitiveMetadata, type StoredDigest } from './object-description.js';

/** The details of an encrypted object are empty in a listing. `openObject` decrypts them. */
export interface S3Object extends StoredDigest, SensitiveMetadata {
  readonly key: string;
  readonly lengthBytes: number;
  readonly entry: RfsEntryProto;
}

/** The attributes that `entryToS3Object` needs. */
export const LISTING_XATTRS: S3XAttrName[] = ['s3.object', 's3.implicit'];

const EMPTY_ETAG = md5Hex('');

/**
 * Converts a directory entry to an S3 object. A directory is the object `name/` if it was put as one, or if it is empty
 * and not implicit. A file without a description of its present content has no headers, and gets an ETag from its
 * content version. That ETag has the form of a multipart object's, so that clients do not take it for an MD5.
 * @param stream of the file. It knows the length of one that is being written, and the key of an encrypted one
 */
export function entryToS3Object(key: string, entry: RfsEntryProto, stream?: DfsInputStream): S3Object | undefined {
  if (isDirectoryKey(key) ? !isDirectory(entry) : !isFile(entry)) return undefined;
  const { lengthBytes } = stream ?? entry;
  const stored = decodeS3XAttr(entry, 's3.object');
  if (stored?.version === entry.version && lengthBytes === entry.lengthBytes) {
    const { headers, checksum, parts } = readSensitiveMetadata(stored, stream?.fileKey);
    const isEncrypted = typeof stored.details === 'string';
    return { key, lengthBytes, entry, etag: stored.etag, isEncrypted, headers, checksum, parts };
  }
  if (isDirectory(entry) && (entry.childCount > 0 || decodeS3XAttr(entry, 's3.implicit'))) return undefined;
  const etag = isFile(entry) ? `${md5Hex(`${entry.version} ${lengthBytes}`)}-1` : EMPTY_ETAG;
  return { key, lengthBytes, entry, etag, isEncrypted: false, headers: [] };
}

export function metadataOf({ headers, entry }: S3Object): ObjectMetadata {
  return { headers, tags: decodeS3XAttr(entry, 's3.tags') ?? [] };
}

export function noSuchKey(key: string): S3Error {
  return new S3Error('NoSuchKey', `The key "${key}" does not exist.`);
}

export function preconditionFailed(): S3Error {
  return new S3Error('PreconditionFailed', 'At least one of the pre-conditions you specified did not hold');
}

/** True when a list of ETags from a header has this one, or is `*`. */
export function matchesEtag(list: string, etag: string): boolean {
  return list.split(',').some((item) => ['*', etag].includes(item.trim().replace(/^"(.*)"$/, '$1')));
}

/** An object as it is listed, with one more attribute. Throws NoSuchKey and NoSuchBucket. */
export async function requireObject(bucket: Bucket, key: string, name: S3XAttrName): Promise<S3Object> {
  const entry = await bucket.entry(key, [...LISTING_XATTRS, name]);
  const object = entry && entryToS3Object(key, entry);
  if (object !== undefined) return object;
  await bucket.require();
  throw noSuchKey(key);
}

/**
 * An object with its metadata. With `toRead`, a file comes with a stream of exactly this content version. Throws
 * NoSuchKey and NoSuchBucket.
 */
export async function openObject(bucket: Bucket, key: string, toRead: boolean): Promise<[S3Object, DfsInputStream?]> {
  for (let attempt = 0; attempt < MAX_CONFLICT_ATTEMPTS; attempt++) {
    const object = await requireObject(bucket, key, 's3.tags');
    const { entry } = object;
    const needsStream = entry.isOpen || (toRead && entry.lengthBytes > 0) || (object.isEncrypted && isFile(entry));
    if (!needsStream) return [object];
    try {
      // Pins the version, because the mount can replace a file's content without changing its inode id or length.
      const version = entry.isOpen ? undefined : entry.version;
      const stream = await bucket.client.open(bucket.pathOf(key), { fileId: entry.fileId, version });
      return [entryToS3Object(key, entry, stream) as S3Object, stream];
    } catch (error) {
      if (!isRefusal(error, 'FileNotFoundException', 'InvalidPathHandleException')) throw error;
    }
  }
  throw tooManyConflictsError(key);
}

/**
 * A listed object with the length and the ETag that a Head would give. Only the datanodes know the length of a file
 * that is being written. The object is returned unchanged if the user may not read it, if it is gone, or if no datanode
 * responds.
 */
export async function objectWithVisibleLength(bucket: Bucket, object: S3Object): Promise<S3Object> {
  const { key, entry } = object;
  try {
    const stream = await bucket.client.open(bucket.pathOf(key), { fileId: entry.fileId, raw: true });
    return entryToS3Object(key, entry, stream) as S3Object;
  } catch (error) {
    if (isRefusal(error, 'AccessControlException', 'FileNotFoundException', 'IOException')) return object;
    throw error;
  }
}
