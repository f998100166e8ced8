import { CHECKSUM_ALGORITHMS, type ChecksumAlgorithm, type ChecksumType, checksumTypeOf } from '../checksums/index.js';
import { S3Error } from '../errors/index.js';
import {
  malformedXml,
  parseIntegerField,
  type Reply,
  type S3Request,
  uriEncodePath,
  type XmlElement,
  xmlChildren,
  xmlChildText,
  xmlDocument,
} from '../http/index.js';
import { declaredChecksum } from '../signature/index.js';
import {
  type CompleteUploadRequest,
  completeUpload,
  createUpload,
  findUpload,
  MAX_PARTS,
  noSuchUpload,
  partsOf,
  preconditionFailed,
  publishedBy,
  putPart,
  removeUpload,
  type Upload,
} from '../store/index.js';
import { type LargeXmlRule, NO_CONTENT, readXmlBody, type S3RequestContext } from './call.js';
import {
  checksumHeaders,
  checksumXmlFields,
  etagHeaders,
  isSameSecond,
  lastModified,
  ownerXmlFields,
  parseConditionTime,
  parseObjectMetadata,
  parsePageSize,
  parseWritePreconditions,
  quoteEtag,
} from './fields.js';
import { requestBodyContent } from './writing.js';

/** A client may repeat a completion whose response was lost. The upload no longer exists then. */
export const LIST_OF_PARTS: LargeXmlRule = {
  maxBytes: 4 << 20,
  authorize: (call) =>
    requireUpload(call).catch(async (error) => {
      const { key, query } = call.request;
      if ((await publishedBy(call.bucket, key, query.get('uploadId') ?? '')) === undefined) throw error;
    }),
};

/** The upload that the request names. Throws NoSuchUpload. */
export async function requireUpload({ request, bucket }: S3RequestContext): Promise<Upload> {
  const id = request.query.get('uploadId') ?? '';
  const upload = await findUpload(bucket, request.key, id);
  if (upload === undefined) throw noSuchUpload(id);
  return upload;
}

export function partNumberOf({ query }: S3Request): number {
  return checkedNumber(parseIntegerField(query, 'partNumber') ?? 0);
}

export async function createMultipartUpload(call: S3RequestContext): Promise<Reply> {
  const { request, bucket } = call;
  const { key } = request;
  const algorithm = declaredChecksum(request)?.algorithm;
  const checksumType = checksumTypeFor(algorithm, request.headers.get('x-amz-checksum-type')?.toUpperCase());
  const UploadId = await createUpload(bucket, { key, algorithm, checksumType }, parseObjectMetadata(call));
  return {
    headers:
      algorithm && checksumType ? { 'x-amz-checksum-algorithm': algorithm, 'x-amz-checksum-type': checksumType } : {},
    xml: xmlDocument('InitiateMultipartUploadResult', { Bucket: bucket.name, Key: key, UploadId }),
  };
}

export async function uploadPart(call: S3RequestContext): Promise<Reply> {
  const number = partNumberOf(call.request);
  const declared = declaredChecksum(call.request);
  const upload = await requireUpload(call);
  const algorithm = upload.algorithm ?? declared?.algorithm;
  if (declared !== undefined && declared.algorithm !== algorithm) {
    throw new S3Error(
      'InvalidRequest',
      `The upload was created with ${algorithm}, but the part has ${declared.algorithm}.`,
    );
  }
  const content = requestBodyContent(call, algorithm && { algorithm, value: declared?.value });
  const digest = await putPart(call.bucket, upload, number, content);
  return { headers: { ...etagHeaders(digest), ...checksumHeaders(digest.checksum) } };
}

export async function completeMultipartUpload(call: S3RequestContext): Promise<Reply> {
  const { request, bucket, exchange } = call;
  const { algorithm, value } = declaredChecksum(request) ?? {};
  const completion = {
    key: request.key,
    uploadId: request.query.get('uploadId') ?? '',
    lengthBytes: parseIntegerField(request.headers, 'x-amz-mp-object-size'),
    checksum: algorithm && value ? { algorithm, value } : undefined,
    checksumType: request.headers.get('x-amz-checksum-type')?.toUpperCase(),
    conditions: parseWritePreconditions(request),
    parts: partsIn(await readXmlBody(call, 'CompleteMultipartUpload')),
  };
  exchange.keepAlive();
  const { etag, checksum } = await completeUpload(bucket, completion);
  const fields = {
    Location: `${exchange.scheme}://${request.headers.get('host')}${uriEncodePath(request.path)}`,
    Bucket: bucket.name,
    Key: request.key,
    ETag: quoteEtag(etag),
  };
  const ChecksumType = checksum && checksumTypeOf(checksum);
  return {
    xml: xmlDocument('CompleteMultipartUploadResult', { ...fields, ...checksumXmlFields(checksum), ChecksumType }),
  };
}

export async function abortMultipartUpload(call: S3RequestContext): Promise<Reply> {
  const upload = await requireUpload(call);
  const initiatedMs = parseConditionTime(call.request.headers.get('x-amz-if-match-initiated-time'));
  if (initiatedMs !== undefined && !isSameSecond(initiatedMs, upload.startedMs)) throw preconditionFailed();
  await removeUpload(call.bucket, upload);
  return NO_CONTENT;
}

export async function listParts(call: S3RequestContext): Promise<Reply> {
  const { request, bucket } = call;
  const [marker, maxParts] = [
    parseIntegerField(request.query, 'part-number-marker') ?? 0,
    parsePageSize(request.query, 'max-parts'),
  ];
  const upload = await requireUpload(call);
  const rest = [...(await partsOf(bucket, upload)).values()].filter(({ number }) => number > marker);
  const page = rest.slice(0, maxParts);
  const fields = {
    Bucket: bucket.name,
    Key: upload.key,
    UploadId: upload.id,
    Initiator: ownerXmlFields(upload.owner),
    Owner: ownerXmlFields(upload.owner),
    StorageClass: 'STANDARD',
    ChecksumAlgorithm: upload.algorithm,
    ChecksumType: upload.checksumType,
    PartNumberMarker: marker,
    NextPartNumberMarker: page.at(-1)?.number ?? marker,
    MaxParts: maxParts,
    IsTruncated: rest.length > page.length,
    Part: page.map(({ number, etag, checksum, entry }) => ({
      PartNumber: number,
      LastModified: lastModified(entry).toISOString(),
      ETag: quoteEtag(etag),
      Size: entry.lengthBytes,
      ...checksumXmlFields(checksum),
    })),
  };
  return { xml: xmlDocument('ListPartsResult', fields) };
}

/** S3 user guide, "Checking object integrity": only CRCs can cover the full object, and CRC64NVME always does. */
function checksumTypeFor(
  algorithm: ChecksumAlgorithm | undefined,
  requested: string | undefined,
): ChecksumType | undefined {
  const allowed: ChecksumType[] = [];
  if (algorithm !== undefined && algorithm !== 'CRC64NVME') allowed.push('COMPOSITE');
  if (algorithm !== undefined && CHECKSUM_ALGORITHMS[algorithm].polynomial !== undefined) allowed.push('FULL_OBJECT');
  const type = allowed.find((one) => one === (requested ?? one));
  if (type !== undefined || requested === undefined) return type;
  throw new S3Error(
    'InvalidRequest',
    `The checksum type ${requested} cannot be used with ${algorithm ?? 'no algorithm'}.`,
  );
}

function partsIn(document: XmlElement): CompleteUploadRequest['parts'] {
  const parts = xmlChildren(document, 'Part').map((part) => {
    const [number, etag] = [xmlChildText(part, 'PartNumber'), xmlChildText(part, 'ETag')];
    if (number === undefined || etag === undefined) throw malformedXml('a part needs PartNumber and ETag');
    const checksums = (Object.keys(CHECKSUM_ALGORITHMS) as ChecksumAlgorithm[]).flatMap((algorithm) => {
      const value = xmlChildText(part, `Checksum${algorithm}`);
      return value ? [{ algorithm, value }] : [];
    });
    if (checksums.length > 1) throw new S3Error('InvalidArgument', `Part ${number} has more than one checksum.`);
    return { number: checkedNumber(Number(number)), etag: etag.trim().replaceAll('"', ''), checksum: checksums[0] };
  });
  if (parts.length === 0) throw malformedXml('it has no part');
  if (parts.every(({ number }, index) => number > (parts[index - 1]?.number ?? 0))) return parts;
  throw new S3Error('InvalidPartOrder', 'The parts must be in ascending order of their numbers.');
}

function checkedNumber(number: number): number {
  if (Number.isInteger(number) && number >= 1 && number <= MAX_PARTS) return number;
  throw new S3Error('InvalidArgument', `A part number must be from 1 to ${MAX_PARTS}.`);
}
