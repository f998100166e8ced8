import { compareUtf8 } from '@rfs/base/bytes';
import type { FileEncryptionKey } from '@rfs/client/kms';
import { isStagingName } from '@rfs/protocol/attributes';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { type ContentDigest, md5Hex } from '../checksums/index.js';
import { isRefusal, S3Error, succeedsUnlessRefused } from '../errors/index.js';
import { CANNED_ACL_NAMES, stagingModeFor } from './acls.js';
import { decodeS3XAttr, setS3XAttr, type UploadRecord } from './attributes.js';
import { type Bucket, isDirectory } from './bucket.js';
import { pruneImplicitParents } from './directories.js';
import { ancestorsOf, isDirectoryKey, S3_STAGING_PREFIX } from './keys.js';
import { directoryOfPrefix } from './listing.js';
import {
  createObjectXAttrBuilder,
  type ObjectMetadata,
  readSensitiveMetadata,
  type StoredDigest,
  storedDigest,
} from './object-description.js';
import { metadataOf, openObject } from './objects.js';
import { directoryWithDataError, type ObjectContent, putObject } from './publish.js';
import {
  createInNearestAncestor,
  newStagingId,
  removeStagedEntry,
  removeStagedIfAbandoned,
  STAGING_ID_PATTERN,
  StagedFile,
  timeOfStagingId,
} from './staging.js';

/**
 * A multipart upload, stored as a hidden directory in an ancestor of its key. The upload id identifies that directory,
 * so any gateway can find it.
 */
export interface Upload extends UploadRecord {
  /** `TOKEN-DEPTH`: the rest of the directory's name, and how many directories of the key are above it. */
  readonly id: string;
  readonly directoryKey: string;
  readonly owner: string;
  readonly startedMs: number;
}

/** A part is the file `NUMBER-ETAG`. So a completion names exactly the bytes that it has checked. */
export interface Part extends ContentDigest {
  readonly number: number;
  readonly entry: RfsEntryProto;
}

const UPLOAD_ID = new RegExp(`^(${STAGING_ID_PATTERN})-(\\d{1,3})$`);
const PART_NAME = /^(\d{5})-([\da-f]{32})$/;
/**
 * An empty object in the directory of an upload. It has the headers and tags of the whole object, and in an encryption zone
 * the key with which these and the checksums of the parts are encrypted. A directory has no key.
 */
const METADATA_NAME = 'metadata';
const EMPTY: ObjectContent = { pieces: [], lengthBytes: 0, digest: () => ({ etag: md5Hex('') }) };
/** The maximum number of uploads in a search, which holds all results in memory to sort them. */
const MAX_FOUND_UPLOADS = 100_000;

export function noSuchUpload(id: string): S3Error {
  return new S3Error('NoSuchUpload', `The upload ${id} does not exist. It may be completed, aborted or expired.`);
}

/** Returns the id of a new upload. Abandoned ones in the same directory are removed. */
export async function createUpload(bucket: Bucket, record: UploadRecord, metadata: ObjectMetadata): Promise<string> {
  if (isDirectoryKey(record.key)) throw directoryWithDataError(record.key);
  const { client } = bucket;
  const token = newStagingId(bucket.env);
  const { acl, ...described } = metadata;
  const above = await createInNearestAncestor(bucket, record.key, async (directoryKey) => {
    const own = `${directoryKey}${S3_STAGING_PREFIX}${token}/`;
    await client.mkdirs(bucket.pathOf(own), await stagingModeFor(bucket, record.key, acl, own), false);
    return directoryKey;
  });
  const key = `${above}${S3_STAGING_PREFIX}${token}/`;
  await setS3XAttr(client, bucket.pathOf(key), 's3.upload', { ...record, acl });
  await putObject(bucket, key + METADATA_NAME, EMPTY, described, { mustBeNew: false, ifMatch: undefined });
  try {
    // Upload names start with their creation time, so the oldest are listed first.
    for await (const entry of bucket.children(above, S3_STAGING_PREFIX))
      if (!(await removeStagedIfAbandoned(bucket, above, entry))) break;
  } catch (error) {
    // A user may be allowed to write a directory, but not to list it.
    if (!isRefusal(error, 'AccessControlException')) throw error;
  }
  return idOf(token, above);
}

/** Undefined unless this is an upload to this key. Throws NoSuchBucket. */
export async function findUpload(bucket: Bucket, key: string, id: string): Promise<Upload | undefined> {
  const [, token, depth] = UPLOAD_ID.exec(id) ?? [];
  const above = ancestorsOf(key)[Number(depth)];
  if (token !== undefined && above !== undefined) {
    const own = above + S3_STAGING_PREFIX + token;
    const entry = await bucket.entry(own, ['s3.upload']);
    // The upload may be completed or aborted between these two calls.
    if (entry !== undefined)
      await succeedsUnlessRefused(bucket.checkReadable(own, entry, 's3.upload'), 'FileNotFoundException');
    const upload = entry && uploadOf(above, token, entry);
    if (upload?.key === key) return upload;
  }
  await bucket.require();
  return undefined;
}

/** The metadata for the object that an upload will create. Throws NoSuchKey if the upload is being removed. */
export async function metadataOfUpload(bucket: Bucket, upload: Upload): Promise<ObjectMetadata> {
  const [object] = await openObject(bucket, upload.directoryKey + METADATA_NAME, false);
  return { ...metadataOf(object), acl: CANNED_ACL_NAMES.find((name) => name === upload.acl) };
}

/** Removes an upload with all its parts. */
export async function removeUpload(bucket: Bucket, upload: Upload): Promise<void> {
  await removeStagedEntry(bucket, upload.directoryKey);
  await pruneImplicitParents(bucket, upload.directoryKey);
}

/** Stores a part, in place of earlier ones with its number. */
export async function putPart(
  bucket: Bucket,
  upload: Upload,
  number: number,
  content: ObjectContent,
): Promise<StoredDigest> {
  const { client } = bucket;
  const prefix = `${String(number).padStart(5, '0')}-`;
  const pathOf = (name: string): string => bucket.pathOf(upload.directoryKey + name);
  try {
    const staged = await StagedFile.create(bucket, upload.directoryKey, { lengthBytes: content.lengthBytes });
    const digest = await staged.orRemove(async () => {
      await staged.fill(content.pieces);
      const digest = storedDigest(content.digest(), staged, '');
      const xattrs = createObjectXAttrBuilder(bucket, staged.fileKey && (await keyOfUpload(bucket, upload)), digest);
      await staged.publish({ target: pathOf(prefix + digest.etag), mode: 'REPLACE_FILE', xattrs });
      return digest;
    });
    const versions: RfsEntryProto[] = [];
    for await (const entry of bucket.children(upload.directoryKey, prefix)) versions.push(entry);
    versions.sort((a, b) => b.fileId - a.fileId);
    for (const { name } of versions.slice(1)) await client.delete(pathOf(name), false);
    return digest;
  } catch (error) {
    const isRequestWrong = error instanceof S3Error && error.code !== 'ConditionalRequestConflict';
    const isAborted = !isRequestWrong && (await bucket.entry(upload.directoryKey)) === undefined;
    throw isAborted ? noSuchUpload(upload.id) : error;
  }
}

/** The parts of an upload, sorted by number. Of two with the same number, the one that began later wins. */
export async function partsOf(bucket: Bucket, upload: Upload): Promise<Map<number, Part>> {
  const parts = new Map<number, Part>();
  let fileKey: FileEncryptionKey | undefined;
  for await (const entry of bucket.children(upload.directoryKey, '', ['s3.object'])) {
    const [, digits, etag] = PART_NAME.exec(entry.name) ?? [];
    const number = Number(digits);
    if (etag === undefined || entry.fileId < (parts.get(number)?.entry.fileId ?? 0)) continue;
    const stored = decodeS3XAttr(entry, 's3.object');
    if (typeof stored?.details === 'string') fileKey ??= await keyOfUpload(bucket, upload);
    parts.set(number, { number, etag, checksum: stored && readSensitiveMetadata(stored, fileKey).checksum, entry });
  }
  return parts;
}

/**
 * The uploads to keys with a prefix, sorted by key and age. An upload is a directory, so the search reads only the
 * directories that have subdirectories, if the user may list them. It removes what is abandoned in those.
 * @param isWanted false ends the search early
 */
export async function findUploads(bucket: Bucket, prefix: string, isWanted: () => boolean): Promise<Upload[]> {
  await bucket.require();
  const found: Upload[] = [];
  const search = async (directoryKey: string, namePrefix: string): Promise<void> => {
    try {
      for await (const entry of bucket.children(directoryKey, namePrefix, ['s3.upload'])) {
        if (!isWanted()) return;
        if (!isStagingName(entry.name)) {
          if (entry.childCount > 0 && !entry.hasOnlyFiles) await search(`${directoryKey}${entry.name}/`, '');
        } else if (!(await removeStagedIfAbandoned(bucket, directoryKey, entry))) {
          const upload = uploadOf(directoryKey, entry.name.slice(S3_STAGING_PREFIX.length), entry);
          if (upload?.key.startsWith(prefix)) found.push(upload);
          if (found.length > MAX_FOUND_UPLOADS)
            throw new S3Error('InvalidRequest', 'There are too many uploads. Specify a longer prefix.');
        }
      }
    } catch (error) {
      if (!isRefusal(error, 'AccessControlException')) throw error;
    }
  };
  const top = directoryOfPrefix(prefix);
  if (top === undefined) return [];
  for (const above of ancestorsOf(`${top}_`)) await search(above, S3_STAGING_PREFIX);
  await search(top, prefix.slice(top.length));
  // Removes duplicates, because the last two searches may find the same uploads.
  const unique = [...new Map(found.map((upload) => [upload.id, upload])).values()];
  return unique.sort((a, b) => compareUtf8(a.key, b.key) || compareUtf8(a.id, b.id));
}

async function keyOfUpload(bucket: Bucket, { directoryKey }: Upload): Promise<FileEncryptionKey | undefined> {
  return (await bucket.client.open(bucket.pathOf(directoryKey + METADATA_NAME))).fileKey;
}

function uploadOf(above: string, token: string, entry: RfsEntryProto): Upload | undefined {
  const record = decodeS3XAttr(entry, 's3.upload');
  const id = idOf(token, above);
  if (record === undefined || !isDirectory(entry) || !UPLOAD_ID.test(id)) return undefined;
  const directoryKey = `${above}${S3_STAGING_PREFIX}${token}/`;
  return { ...record, id, directoryKey, owner: entry.owner, startedMs: timeOfStagingId(token) };
}

function idOf(token: string, above: string): string {
  return `${token}-${above.split('/').length - 1}`;
}
