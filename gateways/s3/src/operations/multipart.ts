import { ALGORITHMS, type Algorithm, type ChecksumType, checksumTypeOf } from '../checksums/index.js';
import { S3Error } from '../errors/index.js';
import {
  childrenOf,
  countIn,
  malformedXml,
  type Reply,
  type S3Request,
  textOf,
  uriEncodePath,
  type XmlElement,
  xmlDocument,
} from '../http/index.js';
import { declaredChecksum } from '../signature/index.js';
import {
  type Completion,
  completeUpload,
  createUpload,
  findUpload,
  MAX_PARTS,
  noSuchUpload,
  partsOf,
  preconditionFailed,
  putPart,
  removeUpload,
  type Upload,
} from '../store/index.js';
import { type Call, documentOf, NO_CONTENT } from './call.js';
import {
  checksumFields,
  checksumHeaders,
  conditionsOf,
  etagHeaders,
  isSameSecond,
  lastModified,
  metadataIn,
  ownerFields,
  pageSize,
  quoted,
  timeOf,
} from './fields.js';
import { contentOf } from './writing.js';

const MAX_PARTS_XML_BYTES = 4 << 20;

/** The upload that the request names. Throws NoSuchUpload. */
export async function uploadOf({ request, bucket }: Call): Promise<Upload> {
  const id = request.query.get('uploadId') ?? '';
  const upload = await findUpload(bucket, request.key, id);
  if (upload === undefined) throw noSuchUpload(id);
  return upload;
}

export function partNumberOf({ query }: S3Request): number {
  return checkedNumber(countIn(query, 'partNumber') ?? 0);
}

export async function createMultipartUpload(call: Call): Promise<Reply> {
  const { request, bucket } = call;
  const { key } = request;
  const algorithm = declaredChecksum(request)?.algorithm;
  const checksumType = checksumTypeFor(algorithm, request.headers.get('x-amz-checksum-type')?.toUpperCase());
  const UploadId = await createUpload(bucket, { key, algorithm, checksumType }, metadataIn(call));
  return {
    headers:
      algorithm && checksumType ? { 'x-amz-checksum-algorithm': algorithm, 'x-amz-checksum-type': checksumType } : {},
    xml: xmlDocument('InitiateMultipartUploadResult', { Bucket: bucket.name, Key: key, UploadId }),
  };
}

export async function uploadPart(call: Call): Promise<Reply> {
  const number = partNumberOf(call.request);
  const declared = declaredChecksum(call.request);
  const upload = await uploadOf(call);
  const algorithm = upload.algorithm ?? declared?.algorithm;
  if (declared !== undefined && declared.algorithm !== algorithm) {
    throw new S3Error(
      'InvalidRequest',
      `The upload was created with ${algorithm}, but the part has ${declared.algorithm}.`,
    );
  }
  const content = contentOf(call, algorithm && { algorithm, value: declared?.value });
  const digest = await putPart(call.bucket, upload, number, content);
  return { headers: { ...etagHeaders(digest), ...checksumHeaders(digest.checksum) } };
}

export async function completeMultipartUpload(call: Call): Promise<Reply> {
  const { request, bucket, exchange } = call;
  const { algorithm, value } = declaredChecksum(request) ?? {};
  const completion = {
    key: request.key,
    uploadId: request.query.get('uploadId') ?? '',
    lengthBytes: countIn(request.headers, 'x-amz-mp-object-size'),
    checksum: algorithm && value ? { algorithm, value } : undefined,
    checksumType: request.headers.get('x-amz-checksum-type')?.toUpperCase(),
    conditions: conditionsOf(request),
    parts: partsIn(await documentOf(call, 'CompleteMultipartUpload', MAX_PARTS_XML_BYTES)),
  };
  exchange.keepAlive();
  const { etag, checksum } = await completeUpload(bucket, completion);
  const fields = {
    Location: `${exchange.scheme}://${request.headers.get('host')}${uriEncodePath(request.path)}`,
    Bucket: bucket.name,
    Key: request.key,
    ETag: quoted(etag),
  };
  const ChecksumType = checksum && checksumTypeOf(checksum);
  return {
    xml: xmlDocument('CompleteMultipartUploadResult', { ...fields, ...checksumFields(checksum), ChecksumType }),
  };
}

export async function abortMultipartUpload(call: Call): Promise<Reply> {
  const upload = await uploadOf(call);
  const initiatedMs = timeOf(call.request.headers.get('x-amz-if-match-initiated-time'));
  if (initiatedMs !== undefined && !isSameSecond(initiatedMs, upload.startedMs)) throw preconditionFailed();
  await removeUpload(call.bucket, upload);
  return NO_CONTENT;
}

export async function listParts(call: Call): Promise<Reply> {
  const { request, bucket } = call;
  const [marker, maxParts] = [countIn(request.query, 'part-number-marker') ?? 0, pageSize(request.query, 'max-parts')];
  const upload = await uploadOf(call);
  const rest = [...(await partsOf(bucket, upload)).values()].filter(({ number }) => number > marker);
  const page = rest.slice(0, maxParts);
  const fields = {
    Bucket: bucket.name,
    Key: upload.key,
    UploadId: upload.id,
    Initiator: ownerFields(upload.owner),
    Owner: ownerFields(upload.owner),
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
      ETag: quoted(etag),
      Size: entry.lengthBytes,
      ...checksumFields(checksum),
    })),
  };
  return { xml: xmlDocument('ListPartsResult', fields) };
}

/** S3 user guide, "Checking object integrity": only CRCs can cover the full object, and CRC64NVME always does. */
function checksumTypeFor(algorithm: Algorithm | undefined, asked: string | undefined): ChecksumType | undefined {
  const allowed: ChecksumType[] = [];
  if (algorithm !== undefined && algorithm !== 'CRC64NVME') allowed.push('COMPOSITE');
  if (algorithm !== undefined && ALGORITHMS[algorithm].polynomial !== undefined) allowed.push('FULL_OBJECT');
  const type = allowed.find((one) => one === (asked ?? one));
  if (type !== undefined || asked === undefined) return type;
  throw new S3Error('InvalidRequest', `The checksum type ${asked} cannot be used with ${algorithm ?? 'no algorithm'}.`);
}

function partsIn(document: XmlElement): Completion['parts'] {
  const parts = childrenOf(document, 'Part').map((part) => {
    const [number, etag] = [textOf(part, 'PartNumber'), textOf(part, 'ETag')];
    if (number === undefined || etag === undefined) throw malformedXml('a part needs PartNumber and ETag');
    const checksums = (Object.keys(ALGORITHMS) as Algorithm[]).flatMap((algorithm) => {
      const value = textOf(part, `Checksum${algorithm}`);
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
