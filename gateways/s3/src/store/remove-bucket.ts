import { posix } from 'node:path';
import { isStagingName } from '@rfs/protocol/attributes';
import { isRefusal, S3Error } from '../errors/index.js';
import { decodeS3XAttr } from './attributes.js';
import { type Bucket, isDirectory, keySegmentOf } from './bucket.js';
import { removeStagedEntry } from './staging.js';

const MAX_LEFTOVERS = 100_000;
const WRITE = 0o2;

/**
 * An entry that is deleted with its bucket. A directory has a version, so that it is deleted only if it is still empty.
 */
interface Leftover {
  readonly key: string;
  readonly version: string | undefined;
}

/**
 * Deletes a bucket that has no files, and no directories that were put as objects. Unfinished uploads are deleted too,
 * as in S3. So are empty directories that have settings of their own.
 */
export async function removeBucket(bucket: Bucket): Promise<void> {
  const own = { key: '', version: (await bucket.require()).version };
  const leftovers: Leftover[] = [];
  await collect(bucket, '', leftovers);
  // A tenant may empty its bucket, but not delete it. The refusal must come before its uploads are gone.
  await bucket.client.checkAccess(posix.dirname(bucket.path), WRITE);
  try {
    for (const { key, version } of [...leftovers, own]) {
      if (version === undefined) await removeStagedEntry(bucket, key);
      else await bucket.client.entries.delete(bucket.pathOf(key), version);
    }
  } catch (error) {
    if (isRefusal(error, 'InvalidPathHandleException')) await bucket.require();
    throw isRefusal(error, 'PathIsNotEmptyDirectoryException', 'InvalidPathHandleException') ? notEmpty(bucket) : error;
  }
}

/** Adds what is in a directory, children before their parents. Throws BucketNotEmpty at the first object. */
async function collect(bucket: Bucket, directoryKey: string, leftovers: Leftover[]): Promise<void> {
  for await (const entry of bucket.children(directoryKey, '', ['s3.object'])) {
    if (leftovers.length >= MAX_LEFTOVERS) throw notEmpty(bucket);
    const key = directoryKey + keySegmentOf(entry);
    const isUpload = isStagingName(entry.name);
    if (!isUpload && (!isDirectory(entry) || decodeS3XAttr(entry, 's3.object'))) throw notEmpty(bucket);
    if (!isUpload && entry.childCount > 0) await collect(bucket, key, leftovers);
    leftovers.push({ key, version: isUpload ? undefined : entry.version });
  }
}

function notEmpty({ name }: Bucket): S3Error {
  return new S3Error('BucketNotEmpty', `The bucket ${name} is not empty.`);
}
