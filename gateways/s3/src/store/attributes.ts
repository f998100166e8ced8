import { assert } from '@rfs/base/assert';
import type { DfsClient } from '@rfs/client/dfs';
import type { AclEntry } from '@rfs/protocol/attributes';
import type { RfsEntryProto, XAttrProto } from '@rfs/protocol/messages';
import { XAttrProto_XAttrNamespaceProto } from '@rfs/protocol/messages';
import { type Checksum, type ChecksumAlgorithm, type ChecksumType, isChecksumAlgorithm } from '../checksums/index.js';
import { succeedsUnlessRefused } from '../errors/index.js';

/** Names and values, in their order. */
export type NameValuePairs = readonly (readonly [string, string])[];

/** The parts of a finished object. */
export interface StoredParts {
  /** The part lengths in bytes, run-length encoded. */
  readonly runs: readonly (readonly [count: number, lengthBytes: number])[];
  readonly checksums?: readonly string[] | undefined;
}

/**
 * The metadata that is or may be derived from an object's plaintext, and is therefore encrypted in an encryption zone.
 */
export interface SensitiveMetadata {
  /** Content-Type and its relatives, and `x-amz-meta-*`. */
  readonly headers: NameValuePairs;
  readonly checksum?: Checksum | undefined;
  readonly parts?: StoredParts | undefined;
}

export interface StoredObjectDescription {
  /**
   * The content version that the description applies to. A write over another protocol keeps the attribute, but changes
   * the version.
   */
  readonly version: string;
  readonly etag: string;
  readonly uploadId?: string | undefined;
  /** A string if the details are encrypted. */
  readonly details: SensitiveMetadata | string;
}

export interface UploadRecord {
  readonly key: string;
  readonly algorithm?: ChecksumAlgorithm | undefined;
  readonly checksumType?: ChecksumType | undefined;
  /** The canned ACL of the object. */
  readonly acl?: string | undefined;
}

export interface CorsRule {
  readonly id?: string | undefined;
  readonly origins: readonly string[];
  readonly methods: readonly string[];
  readonly headers: readonly string[];
  readonly exposed: readonly string[];
  readonly maxAgeSeconds?: number | undefined;
}

/** The gateway's extended attributes, by their names in the user namespace. Their values are JSON. */
interface Attributes {
  's3.object': StoredObjectDescription;
  /** The content version that was marked `public-read`. */
  's3.public': string;
  's3.tags': NameValuePairs;
  /**
   * Marks a directory that is not an object when empty: the gateway created it as a parent, or deleted its last object.
   */
  's3.implicit': true;
  /** On the directory of a multipart upload. */
  's3.upload': UploadRecord;
  's3.cors': readonly CorsRule[];
}

export type S3XAttrName = keyof Attributes;

type Unchecked = Partial<Record<string, unknown>>;

const { USER } = XAttrProto_XAttrNamespaceProto;

export const MAX_PARTS = 10_000;
const BASE64 = /^[\w+/=-]+$/;

/** Users can set these attributes over other protocols. A value of the wrong shape counts as missing. */
const IS_VALID: Readonly<Record<S3XAttrName, (value: Unchecked) => boolean>> = {
  's3.object': ({ etag, details }) =>
    matches(etag, /^[\da-f]{32}(-\d+)?$/) && (typeof details === 'string' || isSensitiveMetadata(details)),
  's3.public': (version) => typeof version === 'string',
  's3.tags': isPairs,
  's3.implicit': () => true,
  's3.upload': ({ key, algorithm, checksumType = 'COMPOSITE' }) =>
    matches(key, /^\P{Surrogate}+$/u) &&
    (algorithm === undefined || (typeof algorithm === 'string' && isChecksumAlgorithm(algorithm))) &&
    matches(checksumType, /^(COMPOSITE|FULL_OBJECT)$/),
  's3.cors': (rules) => Array.isArray(rules) && rules.every(isCorsRule),
};

/** True for the headers that are stored with an object. */
export function isStoredObjectHeader(name: string): boolean {
  return /^(x-amz-meta-[\w!#$%&'*+.^`|~-]*|content-(type|encoding|language|disposition)|cache-control|expires)$/.test(
    name,
  );
}

export function isHeaderValue(text: string): boolean {
  return /^[\t -~\x80-\xff]*$/.test(text);
}

export function isSensitiveMetadata(value: unknown): value is SensitiveMetadata {
  const { headers, checksum, parts } = (value ?? {}) as Unchecked;
  return (
    isPairs(headers) &&
    headers.every(([name, text]) => isStoredObjectHeader(name) && isHeaderValue(text)) &&
    (checksum === undefined || isChecksum(checksum)) &&
    (parts === undefined || isParts(parts))
  );
}

/** An attribute that was requested with the entry. */
export function decodeS3XAttr<N extends S3XAttrName>(entry: RfsEntryProto, name: N): Attributes[N] | undefined {
  const bytes = entry.xattrs.find((xattr) => xattr.name === name)?.value;
  if (bytes === undefined) return undefined;
  try {
    const value = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString());
    return IS_VALID[name](value ?? {}) ? (value ?? undefined) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

export function setS3XAttr<N extends S3XAttrName>(
  client: DfsClient,
  path: string,
  name: N,
  value: Attributes[N],
): Promise<void> {
  return client.attributes.setXAttr(path, encodeS3XAttr(name, value));
}

/** An attribute in the form in which it is stored. */
export function encodeS3XAttr<N extends S3XAttrName>(name: N, value: Attributes[N]): XAttrProto {
  return { namespace: USER, name, value: Buffer.from(JSON.stringify(value)) };
}

/** The version of an entry's content and attributes. The entry must have been requested with an attribute. */
export function attributesVersionOf({ attributesVersion }: RfsEntryProto): string {
  assert(attributesVersion !== undefined, 'the entry was requested without attributes');
  return attributesVersion;
}

/**
 * Atomically replaces the description, the tags and the public mark of a directory with `xattrs`. Returns false if the
 * directory is gone, or no longer has this version.
 */
export function replaceObjectAttributes(
  client: DfsClient,
  path: string,
  version: string,
  xattrs: readonly XAttrProto[],
  acl?: readonly AclEntry[],
): Promise<boolean> {
  const [first, ...others] = xattrs;
  assert(first !== undefined, 'at least one attribute must be set');
  const removals = ['s3.object', 's3.tags', 's3.public']
    .filter((name) => !xattrs.some((xattr) => xattr.name === name))
    .map((name) => ({ namespace: USER, name }));
  const change = client.entries.setXAttrs(path, version, first, [...others, ...removals], acl);
  return succeedsUnlessRefused(change, 'FileNotFoundException', 'InvalidPathHandleException');
}

/** Removes an attribute, if the entry at the path has it. */
export async function removeS3XAttr(
  client: DfsClient,
  path: string,
  entry: RfsEntryProto,
  name: S3XAttrName,
): Promise<void> {
  if (entry.xattrs.some((xattr) => xattr.name === name))
    await client.attributes.removeXAttr(path, { namespace: USER, name });
}

function matches(value: unknown, pattern: RegExp): boolean {
  return typeof value === 'string' && pattern.test(value);
}

function isChecksum(checksum: unknown): boolean {
  const { algorithm, value } = (checksum ?? {}) as Unchecked;
  return typeof algorithm === 'string' && isChecksumAlgorithm(algorithm) && matches(value, BASE64);
}

function isParts(parts: unknown): boolean {
  const { runs, checksums = [] } = (parts ?? {}) as Unchecked;
  const isRun = (run: unknown) =>
    Array.isArray(run) && run.length === 2 && run.every((n) => Number.isSafeInteger(n) && n >= 0);
  if (!Array.isArray(runs) || !runs.every(isRun) || runs.reduce((sum, [count]) => sum + count, 0) > MAX_PARTS)
    return false;
  return isTexts(checksums) && checksums.every((checksum) => BASE64.test(checksum));
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function isPairs(value: unknown): value is NameValuePairs {
  return Array.isArray(value) && value.every((pair) => isTexts(pair) && pair.length === 2);
}

function isCorsRule(rule: Unchecked | null): boolean {
  const lists = [rule?.origins, rule?.methods, rule?.headers, rule?.exposed];
  const { id = '', maxAgeSeconds: age = 0 } = rule ?? {};
  if (typeof id !== 'string' || typeof age !== 'number') return false;
  return lists.every((list) => isTexts(list) && list.every(isHeaderValue));
}
