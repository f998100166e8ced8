import { type Checksum, checksumTypeOf } from '../checksums/index.js';
import { S3Error } from '../errors/index.js';
import {
  asHeaderValue,
  type Headers,
  parseIntegerField,
  type Reply,
  type S3Request,
  type XmlFields,
  xmlDocument,
} from '../http/index.js';
import {
  isDirectoryKey,
  isHeaderValue,
  matchesEtag,
  metadataOf,
  type ObjectPart,
  openObject,
  preconditionFailed,
  type S3Object,
  unpackParts,
} from '../store/index.js';
import type { S3RequestContext } from './call.js';
import {
  checksumHeaders,
  checksumXmlFields,
  etagHeaders,
  lastModified,
  parsePageSize,
  quoteEtag,
  responseHeaderValue,
} from './fields.js';
import { partNumberOf } from './multipart.js';

/** Bytes of an object. */
export interface ObjectByteRange {
  readonly offset: number;
  readonly lengthBytes: number;
}

interface RequestedPart extends ObjectByteRange {
  readonly checksum: Checksum | undefined;
  /** Of the object, if it was uploaded in parts. */
  readonly partCount: number | undefined;
}

/** The headers that a parameter `response-NAME` replaces. */
const OVERRIDABLE = [
  'cache-control',
  'content-disposition',
  'content-encoding',
  'content-language',
  'content-type',
  'expires',
];

/** GetObject and HeadObject. */
export async function getObject({ request, bucket }: S3RequestContext): Promise<Reply> {
  const isGet = request.method === 'GET';
  const partNumber = request.query.has('partNumber') ? partNumberOf(request) : undefined;
  if (partNumber !== undefined && request.headers.has('range'))
    throw new S3Error('InvalidRequest', 'A request cannot have both Range and partNumber.');
  const [object, stream] = await openObject(bucket, request.key, isGet);
  const headers = headersOf(request, object);
  if (!isModified(request, '', object)) return { status: 304, headers };
  const part = partNumber === undefined ? undefined : partOf(object, partNumber);
  const range = part === undefined ? rangeOf(request, object) : part.lengthBytes > 0 ? part : undefined;
  const { offset, lengthBytes } = part ?? range ?? { offset: 0, lengthBytes: object.lengthBytes };
  headers['content-length'] = lengthBytes;
  if (range !== undefined)
    headers['content-range'] = `bytes ${offset}-${offset + lengthBytes - 1}/${object.lengthBytes}`;
  if (part?.partCount !== undefined) headers['x-amz-mp-parts-count'] = part.partCount;
  // A client compares the checksum with the bytes that it gets.
  const { checksum } = part ?? (range === undefined ? object : {});
  if (request.headers.get('x-amz-checksum-mode')) Object.assign(headers, checksumHeaders(checksum));
  return {
    status: range === undefined ? 200 : 206,
    headers,
    pieces: isGet ? stream?.stream(offset, lengthBytes) : undefined,
  };
}

export async function getObjectAttributes({ request, bucket }: S3RequestContext): Promise<Reply> {
  const [object] = await openObject(bucket, request.key, false);
  const { etag, checksum, lengthBytes, entry } = object;
  const all = {
    ETag: etag,
    Checksum: checksum && { ...checksumXmlFields(checksum), ChecksumType: checksumTypeOf(checksum) },
    ObjectParts: partFields(request, object),
    StorageClass: 'STANDARD',
    ObjectSize: lengthBytes,
  };
  const wanted = (request.headers.get('x-amz-object-attributes') ?? '').split(',').map((name) => name.trim());
  if (!wanted.every((name) => Object.hasOwn(all, name))) {
    throw new S3Error('InvalidArgument', `x-amz-object-attributes must name some of ${Object.keys(all).join(', ')}.`);
  }
  const fields = Object.fromEntries(Object.entries(all).filter(([name]) => wanted.includes(name)));
  return {
    headers: { 'last-modified': lastModified(entry).toUTCString() },
    xml: xmlDocument('GetObjectAttributesResponse', fields),
  };
}

/**
 * Evaluates the conditions of a read (RFC 9110, 13.2.2). Throws PreconditionFailed, or returns false for "not
 * modified".
 * @param prefix the prefix of the condition headers' names
 */
export function isModified({ headers }: S3Request, prefix: string, { etag, entry }: S3Object): boolean {
  const modifiedMs = lastModified(entry).getTime();
  const timeIn = (name: string): number => Date.parse(headers.get(prefix + name) ?? '');
  const ifMatch = headers.get(`${prefix}if-match`);
  if (ifMatch === undefined ? modifiedMs > timeIn('if-unmodified-since') : !matchesEtag(ifMatch, etag))
    throw preconditionFailed();
  const ifNoneMatch = headers.get(`${prefix}if-none-match`)?.replaceAll('W/', '');
  return !(ifNoneMatch === undefined ? modifiedMs <= timeIn('if-modified-since') : matchesEtag(ifNoneMatch, etag));
}

function headersOf({ query }: S3Request, object: S3Object): Headers {
  const { key, entry } = object;
  const { headers: stored, tags } = metadataOf(object);
  const headers: Headers = {
    ...etagHeaders(object),
    'last-modified': lastModified(entry).toUTCString(),
    'accept-ranges': 'bytes',
    'content-type': isDirectoryKey(key) ? 'application/x-directory' : 'binary/octet-stream',
  };
  for (const [name, value] of stored) headers[name] = responseHeaderValue(name, value);
  if (tags.length > 0) headers['x-amz-tagging-count'] = tags.length;
  for (const name of OVERRIDABLE) {
    const text = query.get(`response-${name}`);
    if (text === undefined) continue;
    const value = asHeaderValue(text);
    if (!isHeaderValue(value)) throw new S3Error('InvalidArgument', `response-${name} has a control character.`);
    headers[name] = value;
  }
  return headers;
}

/** The part that `partNumber` asks for. An object that was not uploaded in parts is its own only part. */
function partOf(object: S3Object, number: number): RequestedPart {
  const parts = unpackParts(object);
  if (number > (parts?.length ?? 1))
    throw new S3Error('InvalidPartNumber', `The object's last part is ${parts?.length ?? 1}.`);
  const part = parts?.[number - 1];
  if (part === undefined)
    return { offset: 0, lengthBytes: object.lengthBytes, checksum: object.checksum, partCount: undefined };
  return { ...part, checksum: checksumOfPart(object, part), partCount: parts?.length };
}

/** A page of the parts of an object that was uploaded in parts. */
function partFields({ headers }: S3Request, object: S3Object): XmlFields | undefined {
  const [marker, MaxParts] = [
    parseIntegerField(headers, 'x-amz-part-number-marker') ?? 0,
    parsePageSize(headers, 'x-amz-max-parts'),
  ];
  const parts = unpackParts(object);
  if (parts === undefined) return undefined;
  const page = parts.slice(marker, marker + MaxParts);
  return {
    PartsCount: parts.length,
    PartNumberMarker: marker,
    NextPartNumberMarker: marker + page.length,
    MaxParts,
    IsTruncated: marker + page.length < parts.length,
    Part: page.map((part) => ({
      PartNumber: part.number,
      Size: part.lengthBytes,
      ...checksumXmlFields(checksumOfPart(object, part)),
    })),
  };
}

function checksumOfPart({ checksum }: S3Object, part: ObjectPart): Checksum | undefined {
  return checksum && part.checksum ? { algorithm: checksum.algorithm, value: part.checksum } : undefined;
}

/** Undefined for the whole object. As in S3, a malformed range is ignored (RFC 9110, 14.2). */
function rangeOf({ headers }: S3Request, { lengthBytes, etag, entry }: S3Object): ObjectByteRange | undefined {
  const ifRange = headers.get('if-range');
  if (ifRange !== undefined && ifRange !== quoteEtag(etag) && ifRange !== lastModified(entry).toUTCString())
    return undefined;
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(headers.get('range') ?? '') ?? [];
  if (first === '' ? last === '' : last !== '' && Number(last) < Number(first)) return undefined;
  const offset = first === '' ? Math.max(lengthBytes - Number(last), 0) : Number(first);
  const end = first === '' || last === '' ? lengthBytes : Math.min(Number(last) + 1, lengthBytes);
  // RFC 9110, 14.1.1: the last bytes of an empty object are no error.
  if (lengthBytes === 0 && first === '' && Number(last) > 0) return undefined;
  if (offset < end) return { offset, lengthBytes: end - offset };
  // AWS's CRT client begins with a range, and recognizes an empty object by ActualObjectSize.
  throw new S3Error('InvalidRange', `The range is outside the object, which has ${lengthBytes} bytes.`, {
    RangeRequested: `bytes=${first}-${last}`,
    ActualObjectSize: lengthBytes,
  });
}
