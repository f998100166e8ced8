import type { DfsInputStream } from '@rfs/client/dfs';
import { type Algorithm, checksumTypeOf, type Digest, Digester } from '../checksums/index.js';
import { isUnavailable, S3Error } from '../errors/index.js';
import { cut, parseQuery, type Reply, type S3Request, uriDecode, type XmlFields, xmlDocument } from '../http/index.js';
import { declaredChecksum } from '../signature/index.js';
import {
  attributesVersionOf,
  Bucket,
  type Content,
  changedMeanwhile,
  checkKey,
  MAX_ATTEMPTS,
  metadataOf,
  openObject,
  preconditionFailed,
  putObject,
  putPart,
  type S3Object,
  tooManyAttempts,
} from '../store/index.js';
import type { Call } from './call.js';
import { checksumFields, conditionsOf, isoTime, metadataIn, quoted } from './fields.js';
import { partNumberOf, uploadOf } from './multipart.js';
import { isModified, type Range } from './reading.js';
import { checkVersionId, MAX_PUT_BYTES } from './writing.js';

interface Source {
  readonly bucket: Bucket;
  readonly object: S3Object;
  readonly stream: DfsInputStream | undefined;
}

/** Two files cannot share blocks, so the bytes pass through the gateway. */
export async function copyObject(call: Call): Promise<Reply> {
  const { request, bucket } = call;
  const [newHeaders, newTags] = [
    replaces(request, 'x-amz-metadata-directive'),
    replaces(request, 'x-amz-tagging-directive'),
  ];
  const [given, asked] = [metadataIn(call), declaredChecksum(request)?.algorithm];
  const digest = await withSource(call, async (source) => {
    const { key, lengthBytes, checksum: old, entry } = source.object;
    const isToItself = source.bucket.pathOf(key) === bucket.pathOf(request.key);
    if (isToItself && !newHeaders && !newTags && asked === undefined) {
      throw new S3Error('InvalidRequest', 'A copy of an object to itself must replace its metadata.');
    }
    // A file that is being written grows without a new version, so a copy onto itself would drop the new bytes.
    if (isToItself && entry.isOpen) throw changedMeanwhile(key);
    const stored = metadataOf(source.object);
    const metadata = {
      ...given,
      headers: (newHeaders ? given : stored).headers,
      tags: (newTags ? given : stored).tags,
    };
    const content = await copyOf(call, source, { offset: 0, lengthBytes }, asked ?? old?.algorithm);
    const conditions = { ...conditionsOf(request), basedOn: isToItself ? attributesVersionOf(entry) : undefined };
    return putObject(bucket, request.key, content, metadata, conditions);
  });
  const ChecksumType = digest.checksum && checksumTypeOf(digest.checksum);
  return { xml: xmlDocument('CopyObjectResult', { ...resultFields(call, digest), ChecksumType }) };
}

export async function uploadPartCopy(call: Call): Promise<Reply> {
  const number = partNumberOf(call.request);
  const upload = await uploadOf(call);
  const digest = await withSource(call, async (source) => {
    const content = await copyOf(call, source, sourceRange(call.request, source.object), upload.algorithm);
    return putPart(call.bucket, upload, number, content);
  });
  return { xml: xmlDocument('CopyPartResult', resultFields(call, digest)) };
}

/**
 * Runs a copy. If the copy fails because its source was changed or deleted, it is retried, and the source conditions
 * are evaluated again.
 */
async function withSource(call: Call, copy: (source: Source) => Promise<Digest>): Promise<Digest> {
  for (let attempt = 1; ; attempt++) {
    const source = await openSource(call);
    const { key, entry } = source.object;
    try {
      return await copy(source);
    } catch (error) {
      if (isUnavailable(error)) throw error;
      if ((await source.bucket.entry(key, ['s3.tags']))?.attributesVersion === entry.attributesVersion) throw error;
      if (attempt === MAX_ATTEMPTS) throw tooManyAttempts(key);
    }
  }
}

async function openSource({ request, bucket: target }: Call): Promise<Source> {
  const [path, query] = cut(request.headers.get('x-amz-copy-source') ?? '', '?');
  const [name, key] = cut(uriDecode(path).replace(/^\//, ''), '/');
  if (name === '' || key === '')
    throw new S3Error('InvalidArgument', 'x-amz-copy-source must have the form BUCKET/KEY.');
  checkVersionId(new Map(parseQuery(query)).get('versionId'));
  checkKey(key);
  const bucket = new Bucket(name, target.client, target.env);
  await bucket.checkOwner(request.headers.get('x-amz-source-expected-bucket-owner'));
  const [object, stream] = await openObject(bucket, key, true);
  if (!isModified(request, 'x-amz-copy-source-', object)) throw preconditionFailed();
  return { bucket, object, stream };
}

async function copyOf(
  { exchange }: Call,
  { stream }: Source,
  range: Range,
  algorithm: Algorithm | undefined,
): Promise<Content> {
  if (range.lengthBytes > MAX_PUT_BYTES) {
    throw new S3Error('InvalidRequest', `One request may copy at most ${MAX_PUT_BYTES} bytes. Use a multipart upload.`);
  }
  const digester = await Digester.start(algorithm);
  async function* pieces(): AsyncGenerator<Uint8Array, void> {
    exchange.keepAlive();
    for await (const piece of stream?.stream(range.offset, range.lengthBytes) ?? []) {
      if (exchange.isAbandoned) throw new S3Error('RequestTimeout', 'The connection was closed.');
      digester.update(piece);
      yield piece;
    }
  }
  return { pieces: pieces(), lengthBytes: range.lengthBytes, digest: () => digester.digest() };
}

function sourceRange({ headers }: S3Request, { lengthBytes }: S3Object): Range {
  const text = headers.get('x-amz-copy-source-range');
  if (!text) return { offset: 0, lengthBytes };
  const [, first = Number.NaN, last = Number.NaN] = (/^bytes=(\d+)-(\d+)$/.exec(text) ?? []).map(Number);
  if (first <= last && last < lengthBytes) return { offset: first, lengthBytes: last - first + 1 };
  throw new S3Error(
    'InvalidArgument',
    `x-amz-copy-source-range must be bytes=FIRST-LAST, within ${lengthBytes} bytes.`,
  );
}

function replaces({ headers }: S3Request, name: string): boolean {
  const directive = headers.get(name) ?? 'COPY';
  if (directive !== 'COPY' && directive !== 'REPLACE')
    throw new S3Error('InvalidArgument', `${name} must be COPY or REPLACE.`);
  return directive === 'REPLACE';
}

function resultFields({ bucket }: Call, { etag, checksum }: Digest): XmlFields {
  return { LastModified: isoTime(bucket.env.clock.nowMs()), ETag: quoted(etag), ...checksumFields(checksum) };
}
