import { S3Error, toS3Error } from '../errors/index.js';
import type { Reply } from '../http/index.js';
import { childrenOf, malformedXml, textOf, type XmlFields, xmlDocument } from '../http/index.js';
import { type DeclaredChecksum, declaredChecksum } from '../signature/index.js';
import * as store from '../store/index.js';
import { type Call, documentOf, NO_CONTENT } from './call.js';
import { checksumHeaders, conditionsOf, etagHeaders, isSameSecond, metadataIn, timeOf } from './fields.js';

/** The size limit of one PutObject, UploadPart or copy, as in S3. */
export const MAX_PUT_BYTES = 5 * 2 ** 30;
const MAX_DELETED_KEYS = 1000;
const MAX_DELETE_XML_BYTES = 2 << 20;
/** Deletions that run at the same time share a commit of the journal. */
const PARALLEL_DELETES = 32;
const DELETE_CONDITIONS = ['if-match', 'x-amz-if-match-size', 'x-amz-if-match-last-modified-time'];

/** The body of the request, to be stored. */
export function contentOf({ payload }: Call, checksum: DeclaredChecksum | undefined): store.Content {
  return {
    pieces: payload.data(MAX_PUT_BYTES, checksum),
    lengthBytes: payload.lengthBytes,
    digest: () => payload.digest,
  };
}

export async function putObject(call: Call): Promise<Reply> {
  const { request, bucket, payload } = call;
  const content = contentOf(call, declaredChecksum(request));
  const digest = await store.putObject(bucket, request.key, content, metadataIn(call), conditionsOf(request));
  return {
    headers: {
      ...etagHeaders(digest),
      'x-amz-object-size': payload.lengthBytes ?? 0,
      ...checksumHeaders(digest.checksum),
    },
  };
}

export async function deleteObject({ request, bucket }: Call): Promise<Reply> {
  const [etags, size, time] = DELETE_CONDITIONS.map((name) => request.headers.get(name));
  await store.deleteObject(bucket, request.key, deleteCondition(etags, size, time));
  return NO_CONTENT;
}

export async function deleteObjects(call: Call): Promise<Reply> {
  const { bucket } = call;
  await bucket.require();
  const document = await documentOf(call, 'Delete', MAX_DELETE_XML_BYTES);
  const objects = childrenOf(document, 'Object').map((object) => ({
    Key: textOf(object, 'Key') ?? '',
    VersionId: textOf(object, 'VersionId'),
    condition: deleteCondition(textOf(object, 'ETag'), textOf(object, 'Size'), textOf(object, 'LastModifiedTime')),
  }));
  if (objects.length === 0 || objects.length > MAX_DELETED_KEYS)
    throw malformedXml(`it must have 1 to ${MAX_DELETED_KEYS} objects`);
  const isQuiet = textOf(document, 'Quiet')?.trim().toLowerCase() === 'true';
  const errors = new Map<number, XmlFields>();
  const waiting = objects.entries();
  const work = async (): Promise<void> => {
    for (const [index, { Key, VersionId, condition }] of waiting) {
      try {
        checkVersionId(VersionId);
        if (store.isKey(Key)) await store.deleteObject(bucket, Key, condition);
      } catch (error) {
        const { code, message } = toS3Error(error);
        errors.set(index, { Key, VersionId, Code: code, Message: message });
      }
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_DELETES }, work));
  const deleted = isQuiet ? [] : objects.filter((_, index) => !errors.has(index));
  const Deleted = deleted.map(({ Key, VersionId }) => ({ Key, VersionId }));
  return { xml: xmlDocument('DeleteResult', { Deleted, Error: [...errors.values()] }) };
}

/** The condition that an object must meet to be deleted. Undefined when the request has no condition. */
function deleteCondition(etags?: string, size?: string, time?: string): store.DeleteCondition | undefined {
  if ((etags ?? size ?? time) === undefined) return undefined;
  if (size !== undefined && !/^\d+$/.test(size)) throw new S3Error('InvalidArgument', `"${size}" is not a size.`);
  const modifiedMs = timeOf(time);
  return ({ etag, lengthBytes, entry }) =>
    store.matchesEtag(etags ?? '*', etag) &&
    lengthBytes === Number(size ?? lengthBytes) &&
    isSameSecond(entry.modifiedMs, modifiedMs ?? entry.modifiedMs);
}

/** Without versioning, the only version of an object is `null`. */
export function checkVersionId(id: string | undefined): void {
  if (id !== undefined && id !== 'null') throw new S3Error('InvalidArgument', 'Invalid version id specified');
}
