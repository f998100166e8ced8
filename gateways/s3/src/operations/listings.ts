import { compareUtf8 } from '@rfs/base/bytes';
import { checksumTypeOf } from '../checksums/index.js';
import { S3Error } from '../errors/index.js';
import type { Reply, S3Request } from '../http/index.js';
import { type XmlFields, xmlDocument } from '../http/index.js';
import {
  commonPrefixOf,
  findUploads,
  type ListQuery,
  listObjects,
  type S3Object,
  type Upload,
} from '../store/index.js';
import type { S3RequestContext } from './call.js';
import { isoTime, lastModified, listingKeyEncoder, ownerXmlFields, parsePageSize, quoteEtag } from './fields.js';

export async function listObjectsV1(call: S3RequestContext): Promise<Reply> {
  const marker = call.request.query.get('marker') ?? '';
  const { fields, objects, next, encode } = await listPage(call, marker, true);
  return {
    xml: xmlDocument('ListBucketResult', {
      ...fields,
      Marker: encode(marker),
      NextMarker: next && encode(next),
      Contents: objects,
    }),
  };
}

export async function listObjectsV2(call: S3RequestContext): Promise<Reply> {
  const { query } = call.request;
  if (query.get('list-type') !== '2') throw new S3Error('InvalidArgument', 'list-type must be 2.');
  const [token, startAfter] = [query.get('continuation-token'), query.get('start-after')];
  const marker = token ? Buffer.from(token, 'base64url').toString() : (startAfter ?? '');
  if (token && tokenOf(marker) !== token) throw new S3Error('InvalidArgument', 'The continuation token is not valid.');
  const { fields, objects, next, encode } = await listPage(
    call,
    marker,
    query.get('fetch-owner')?.toLowerCase() === 'true',
  );
  const paging = {
    KeyCount: objects.length + fields.CommonPrefixes.length,
    StartAfter: startAfter && encode(startAfter),
    ContinuationToken: token,
    NextContinuationToken: next && tokenOf(next),
  };
  return { xml: xmlDocument('ListBucketResult', { ...fields, ...paging, Contents: objects }) };
}

/** Each object has the one version `null`. Tools that empty a bucket use this listing. */
export async function listObjectVersions(call: S3RequestContext): Promise<Reply> {
  const marker = call.request.query.get('key-marker') ?? '';
  const { fields, objects, next, encode } = await listPage(call, marker, true);
  const paging = {
    KeyMarker: encode(marker),
    VersionIdMarker: '',
    NextKeyMarker: next && encode(next),
    NextVersionIdMarker: next && 'null',
  };
  const Version = objects.map((object) => ({ ...object, VersionId: 'null', IsLatest: true }));
  return { xml: xmlDocument('ListVersionsResult', { ...fields, ...paging, Version }) };
}

export async function listMultipartUploads({ request, bucket, exchange }: S3RequestContext): Promise<Reply> {
  const query = queryOf(request, request.query.get('key-marker') ?? '', 'max-uploads');
  const idMarker = request.query.get('upload-id-marker') ?? '';
  const encode = listingKeyEncoder(request);
  // A common prefix stands for all its uploads.
  const items: { readonly key: string; readonly upload: Upload | undefined }[] = [];
  for (const upload of await findUploads(bucket, query.prefix, () => !exchange.isAbandoned)) {
    const commonPrefix = commonPrefixOf(upload.key, query);
    const order = compareUtf8(commonPrefix ?? upload.key, query.marker);
    if (commonPrefix !== undefined) {
      if (order > 0 && items.at(-1)?.key !== commonPrefix) items.push({ key: commonPrefix, upload: undefined });
    } else if (order > 0 || (order === 0 && idMarker !== '' && upload.id > idMarker))
      items.push({ key: upload.key, upload });
  }
  const page = items.slice(0, query.maxKeys);
  const last = items.length > page.length ? page.at(-1) : undefined;
  const fields = {
    Bucket: bucket.name,
    ...queryFields(request, query),
    KeyMarker: encode(query.marker),
    UploadIdMarker: idMarker,
    NextKeyMarker: encode(last?.key ?? ''),
    NextUploadIdMarker: last?.upload?.id ?? '',
    MaxUploads: query.maxKeys,
    IsTruncated: last !== undefined,
    Upload: page.flatMap(({ key, upload }) => (upload ? [uploadFields(encode(key), upload)] : [])),
    CommonPrefixes: page.flatMap(({ key, upload }) => (upload ? [] : [{ Prefix: encode(key) }])),
  };
  return { xml: xmlDocument('ListMultipartUploadsResult', fields) };
}

/** What the three listings of objects have in common. */
async function listPage({ request, bucket }: S3RequestContext, marker: string, withOwner: boolean) {
  const query = queryOf(request, marker, 'max-keys');
  const encode = listingKeyEncoder(request);
  const { objects, commonPrefixes, nextMarker } = await listObjects(bucket, query);
  const fields = {
    Name: bucket.name,
    ...queryFields(request, query),
    MaxKeys: query.maxKeys,
    IsTruncated: nextMarker !== undefined,
    CommonPrefixes: commonPrefixes.map((prefix) => ({ Prefix: encode(prefix) })),
  };
  return {
    fields,
    objects: objects.map((object) => objectFields(encode(object.key), object, withOwner)),
    next: nextMarker,
    encode,
  };
}

function queryOf(request: S3Request, marker: string, sizeParameter: string): ListQuery {
  const [prefix, delimiter] = [request.query.get('prefix') ?? '', request.query.get('delimiter') ?? ''];
  return { prefix, delimiter, marker, maxKeys: parsePageSize(request.query, sizeParameter) };
}

function queryFields(request: S3Request, { prefix, delimiter }: ListQuery): XmlFields {
  const encode = listingKeyEncoder(request);
  return {
    Prefix: encode(prefix),
    Delimiter: encode(delimiter) || undefined,
    EncodingType: request.query.get('encoding-type'),
  };
}

function objectFields(Key: string, { etag, checksum, lengthBytes, entry }: S3Object, withOwner: boolean): XmlFields {
  return {
    Key,
    LastModified: lastModified(entry).toISOString(),
    ETag: quoteEtag(etag),
    ChecksumAlgorithm: checksum?.algorithm,
    ChecksumType: checksum && checksumTypeOf(checksum),
    Size: lengthBytes,
    Owner: withOwner ? ownerXmlFields(entry.owner) : undefined,
    StorageClass: 'STANDARD',
  };
}

function uploadFields(Key: string, upload: Upload): XmlFields {
  return {
    Key,
    UploadId: upload.id,
    Initiator: ownerXmlFields(upload.owner),
    Owner: ownerXmlFields(upload.owner),
    StorageClass: 'STANDARD',
    Initiated: isoTime(upload.startedMs),
    ChecksumAlgorithm: upload.algorithm,
    ChecksumType: upload.checksumType,
  };
}

function tokenOf(marker: string): string {
  return Buffer.from(marker).toString('base64url');
}
