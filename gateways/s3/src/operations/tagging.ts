import { S3Error } from '../errors/index.js';
import {
  malformedXml,
  parseQuery,
  type Reply,
  type S3Request,
  type XmlElement,
  xmlChildren,
  xmlChildText,
  xmlDocument,
} from '../http/index.js';
import { decodeS3XAttr, type NameValuePairs, removeS3XAttr, setS3XAttr } from '../store/index.js';
import { fetchReadableEntry, fetchTargetEntry, NO_CONTENT, readXmlBody, type S3RequestContext } from './call.js';

const MAX_OBJECT_TAGS = 10;
const MAX_BUCKET_TAGS = 50;
const KEY = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]{1,128}$/u;
const VALUE = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]{0,256}$/u;

/** The tags in `x-amz-tagging`. */
export function parseTaggingHeader({ headers }: S3Request): NameValuePairs {
  return checked(parseQuery(headers.get('x-amz-tagging') ?? ''), MAX_OBJECT_TAGS);
}

/** The `Tag` children of an element. */
export function parseTagSet(set: XmlElement, maxCount = MAX_BUCKET_TAGS): NameValuePairs {
  return checked(
    xmlChildren(set, 'Tag').map((tag) => [xmlChildText(tag, 'Key') ?? '', xmlChildText(tag, 'Value') ?? '']),
    maxCount,
  );
}

/** GetObjectTagging and GetBucketTagging. */
export async function getTagging(call: S3RequestContext): Promise<Reply> {
  const tags = decodeS3XAttr(await fetchReadableEntry(call, 's3.tags'), 's3.tags') ?? [];
  if (tags.length === 0 && call.request.key === '') throw new S3Error('NoSuchTagSet', 'The bucket has no tags.');
  return { xml: xmlDocument('Tagging', { TagSet: { Tag: tags.map(([Key, Value]) => ({ Key, Value })) } }) };
}

export async function putTagging(call: S3RequestContext): Promise<Reply> {
  const { bucket, request } = call;
  const [set] = xmlChildren(await readXmlBody(call, 'Tagging'), 'TagSet');
  if (set === undefined) throw malformedXml('TagSet is missing');
  const tags = parseTagSet(set, request.key === '' ? MAX_BUCKET_TAGS : MAX_OBJECT_TAGS);
  await fetchTargetEntry(call, 's3.tags');
  await setS3XAttr(bucket.client, bucket.pathOf(request.key), 's3.tags', tags);
  return request.key === '' ? NO_CONTENT : {};
}

export async function deleteTagging(call: S3RequestContext): Promise<Reply> {
  const { bucket, request } = call;
  await removeS3XAttr(bucket.client, bucket.pathOf(request.key), await fetchReadableEntry(call, 's3.tags'), 's3.tags');
  return NO_CONTENT;
}

function checked(tags: NameValuePairs, maxCount: number): NameValuePairs {
  if (tags.length > maxCount) throw new S3Error('BadRequest', `There may be at most ${maxCount} tags.`);
  if (new Set(tags.map(([key]) => key)).size < tags.length)
    throw new S3Error('InvalidTag', 'Two tags have the same key.');
  if (tags.every(([key, value]) => KEY.test(key) && VALUE.test(value))) return tags;
  const rule = 'a key of 1 to 128 and a value of up to 256 letters, digits, spaces and _.:/=+-@';
  throw new S3Error('InvalidTag', `A tag must have ${rule}.`);
}
