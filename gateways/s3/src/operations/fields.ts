import { type Checksum, checksumTypeOf } from '../checksums/index.js';
import { notImplemented, S3Error } from '../errors/index.js';
import type { XmlFields } from '../http/index.js';
import { type Headers, parseIntegerField, type S3Request, uriEncodePath } from '../http/index.js';
import {
  CANNED_ACL_NAMES,
  type CannedAcl,
  isHeaderValue,
  isStoredObjectHeader,
  type NameValuePairs,
  type ObjectMetadata,
  requirePublicBucket,
  type StoredDigest,
  type WritePreconditions,
} from '../store/index.js';
import type { S3RequestContext } from './call.js';
import { parseTaggingHeader } from './tagging.js';

const USER_METADATA = 'x-amz-meta-';
const MAX_USER_METADATA_BYTES = 2048;
/** The size limit for all stored headers as JSON. S3 has the same limit for all headers of a Put. */
const MAX_HEADERS_BYTES = 8192;
const MAX_PAGE_ITEMS = 1000;

export function quoteEtag(etag: string): string {
  return `"${etag}"`;
}

export function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/**
 * In whole seconds, so that listings agree with the Last-Modified header. Users can set any time, even one outside the
 * range of a Date.
 */
export function lastModified({ modifiedMs }: { readonly modifiedMs: number }): Date {
  return new Date(Math.floor(Math.min(Math.max(modifiedMs, 0), Date.UTC(9999, 0)) / 1000) * 1000);
}

/** The time in a condition, in ms since 1970. Throws InvalidArgument. */
export function parseConditionTime(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const timeMs = Date.parse(text);
  if (Number.isNaN(timeMs)) throw new S3Error('InvalidArgument', `"${text}" is not a date.`);
  return timeMs;
}

/** HTTP's dates have no fractions of a second. */
export function isSameSecond(oneMs: number, otherMs: number): boolean {
  return Math.floor(oneMs / 1000) === Math.floor(otherMs / 1000);
}

export function ownerXmlFields(user: string): XmlFields {
  return { ID: user, DisplayName: user };
}

/** With the header of SSE-KMS, clients do not compare the ETag of an encrypted object with an MD5. */
export function etagHeaders({ etag, isEncrypted }: StoredDigest): Headers {
  return { etag: quoteEtag(etag), ...(isEncrypted && { 'x-amz-server-side-encryption': 'aws:kms' }) };
}

export function checksumHeaders(checksum: Checksum | undefined): Headers {
  if (checksum === undefined) return {};
  return {
    [`x-amz-checksum-${checksum.algorithm.toLowerCase()}`]: checksum.value,
    'x-amz-checksum-type': checksumTypeOf(checksum),
  };
}

export function checksumXmlFields(checksum: Checksum | undefined): XmlFields {
  return checksum === undefined ? {} : { [`Checksum${checksum.algorithm}`]: checksum.value };
}

/** The number of items that a field such as `max-keys` asks for, up to S3's limit. */
export function parsePageSize(values: ReadonlyMap<string, string>, name: string): number {
  return Math.min(parseIntegerField(values, name) ?? MAX_PAGE_ITEMS, MAX_PAGE_ITEMS);
}

/** How keys are written in a listing. With `encoding-type=url` they may have characters that XML does not allow. */
export function listingKeyEncoder({ query }: S3Request): (key: string) => string {
  const type = query.get('encoding-type');
  if (type === undefined) return (key) => key;
  if (type === 'url') return uriEncodePath;
  throw new S3Error('InvalidArgument', 'encoding-type must be url.');
}

export function parseWritePreconditions({ headers }: S3Request): WritePreconditions {
  const [ifMatch, ifNoneMatch] = [headers.get('if-match'), headers.get('if-none-match')];
  if (ifNoneMatch !== undefined && (ifNoneMatch !== '*' || ifMatch !== undefined)) {
    throw notImplemented('A write with an If-None-Match other than *, or with both If-None-Match and If-Match,');
  }
  return { mustBeNew: ifNoneMatch !== undefined, ifMatch };
}

/** The headers, tags and ACL that a request gives its object. */
export function parseObjectMetadata(call: S3RequestContext): ObjectMetadata {
  return { headers: storedHeaders(call.request), tags: parseTaggingHeader(call.request), acl: cannedAclOf(call) };
}

/** The ACL in `x-amz-acl`. Throws AccessDenied for `public-read` in a bucket that is not configured as public. */
export function cannedAclOf({ request, bucket }: S3RequestContext): CannedAcl | undefined {
  const acl = CANNED_ACL_NAMES.find((name) => name === request.headers.get('x-amz-acl')?.toLowerCase());
  if (acl === 'public-read') requirePublicBucket(bucket);
  return acl;
}

/**
 * A stored header as it is sent. User metadata outside ASCII becomes an encoded word (RFC 2047). As at AWS, each stored
 * byte counts as one character (Amazon S3 User Guide, "Working with object metadata").
 */
export function responseHeaderValue(name: string, stored: string): string {
  const needsEncoding = name.startsWith(USER_METADATA) && /[^\t -~]/.test(stored);
  return needsEncoding ? `=?UTF-8?B?${Buffer.from(stored).toString('base64')}?=` : stored;
}

function storedHeaders({ headers }: S3Request): NameValuePairs {
  const stored: [string, string][] = [];
  let userBytes = 0;
  for (const [name, sent] of headers) {
    if (!isStoredObjectHeader(name)) continue;
    if (!isHeaderValue(sent)) throw new S3Error('InvalidArgument', `${name} has a control character.`);
    // aws-chunked describes the request, and not the object.
    const value =
      name === 'content-encoding'
        ? sent
            .split(',')
            .filter((item) => item.trim() !== 'aws-chunked')
            .join()
            .trim()
        : sent;
    if (name.startsWith(USER_METADATA)) userBytes += name.length - USER_METADATA.length + value.length;
    if (value !== '' || name.startsWith(USER_METADATA)) stored.push([name, value]);
  }
  if (userBytes <= MAX_USER_METADATA_BYTES && Buffer.byteLength(JSON.stringify(stored)) <= MAX_HEADERS_BYTES)
    return stored;
  const limits = `${MAX_USER_METADATA_BYTES} bytes, and all stored headers ${MAX_HEADERS_BYTES}`;
  throw new S3Error('MetadataTooLarge', `User metadata may have at most ${limits}.`);
}
