import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import type { Random } from '@rfs/base/env';
import type { FileEncryptionKey } from '@rfs/client/kms';
import type { XAttrProto } from '@rfs/protocol/messages';
import { type ContentDigest, md5Hex } from '../checksums/index.js';
import type { CannedAcl } from './acls.js';
import {
  encodeS3XAttr,
  isSensitiveMetadata,
  type NameValuePairs,
  type SensitiveMetadata,
  type StoredObjectDescription,
} from './attributes.js';
import type { Bucket } from './bucket.js';

/** What a client stores with an object. */
export interface ObjectMetadata {
  readonly headers: NameValuePairs;
  readonly tags: NameValuePairs;
  readonly acl?: CannedAcl | undefined;
}

/** The digest and metadata that the gateway records for content that it has written. */
export interface ObjectDescription extends ContentDigest, Pick<SensitiveMetadata, 'parts'> {
  /** The id of the multipart upload that created the object. */
  readonly uploadId?: string | undefined;
}

/** The digest that clients get for an object or a part. */
export interface StoredDigest extends ContentDigest {
  readonly isEncrypted: boolean;
}

/** Builds the extended attributes of a file, given the content version of the completed file. */
export type ObjectXAttrBuilder = (version: string) => XAttrProto[];

/**
 * The size limit for the details as JSON. Encrypted and in base64, they stay below the default of
 * dfs.namenode.fs-limits.max-xattr-size.
 */
const MAX_DETAILS_BYTES = 12_000;
const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * The digest of a staged file. Listings show the ETag without the encryption key, so the ETag of an encrypted file is
 * not the MD5 of the plain text, as in S3 with SSE-KMS.
 * @param suffix `-1` gives such an ETag the form of a multipart object's, which clients do not take for an MD5
 */
export function storedDigest(
  digest: ContentDigest,
  staged: { readonly key: string; readonly fileKey: FileEncryptionKey | undefined },
  suffix: '' | '-1',
): StoredDigest {
  const isEncrypted = staged.fileKey !== undefined;
  return { etag: isEncrypted ? md5Hex(staged.key) + suffix : digest.etag, checksum: digest.checksum, isEncrypted };
}

/**
 * The extended attributes that describe a file. All except the tags apply only to its content version.
 * @param fileKey in an encryption zone. The headers are encrypted too, because clients such as rclone put an MD5 there
 */
export function createObjectXAttrBuilder(
  { env }: Bucket,
  fileKey: FileEncryptionKey | undefined,
  { etag, checksum, parts, uploadId }: ObjectDescription,
  { headers, tags, acl }: ObjectMetadata = { headers: [], tags: [] },
): ObjectXAttrBuilder {
  const plain = withinLimit({ headers, checksum, parts });
  const details = fileKey === undefined ? plain : encrypted(plain, fileKey, env.random);
  return (version) => [
    encodeS3XAttr('s3.object', { version, etag, uploadId, details }),
    ...(tags.length > 0 ? [encodeS3XAttr('s3.tags', tags)] : []),
    ...(acl === 'public-read' ? [encodeS3XAttr('s3.public', version)] : []),
  ];
}

/** The details of a description. Encrypted details are treated as missing unless `fileKey` decrypts them. */
export function readSensitiveMetadata(
  { details }: StoredObjectDescription,
  fileKey: FileEncryptionKey | undefined,
): SensitiveMetadata {
  if (typeof details !== 'string') return details;
  const plain = fileKey && decrypted(details, fileKey);
  return isSensitiveMetadata(plain) ? plain : { headers: [] };
}

/** Fits the details into the size limit by dropping the part checksums, and then the part lengths if necessary. */
function withinLimit(details: SensitiveMetadata): SensitiveMetadata {
  const { parts } = details;
  if (parts === undefined || Buffer.byteLength(JSON.stringify(details)) <= MAX_DETAILS_BYTES) return details;
  return withinLimit({ ...details, parts: parts.checksums && { runs: parts.runs } });
}

function encrypted(details: SensitiveMetadata, fileKey: FileEncryptionKey, random: Random): string {
  const nonce = random.bytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOfDetails(fileKey), nonce);
  const text = [cipher.update(JSON.stringify(details)), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...text]).toString('base64');
}

/**
 * Decrypts the details. Undefined if they were not encrypted with this key: users can set the attribute to anything.
 */
function decrypted(base64: string, fileKey: FileEncryptionKey): unknown {
  const bytes = Buffer.from(base64, 'base64');
  try {
    const nonce = bytes.subarray(0, NONCE_BYTES);
    const decipher = createDecipheriv(CIPHER, keyOfDetails(fileKey), nonce, { authTagLength: TAG_BYTES });
    decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
    return JSON.parse(
      Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), decipher.final()]).toString(),
    );
  } catch {
    return undefined;
  }
}

/** Derives a separate key for the details, because the file's own key is used only for the file's data. */
function keyOfDetails({ key, iv }: FileEncryptionKey): Buffer {
  return Buffer.from(hkdfSync('sha256', key, iv, 'rfs s3 details', 32));
}
