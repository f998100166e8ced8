import { S3Error } from '../errors/index.js';
import {
  childrenOf,
  malformedXml,
  parseQuery,
  type Reply,
  type S3Request,
  textOf,
  type XmlElement,
  xmlDocument,
} from '../http/index.js';
import { attributeOf, type Pairs, removeAttribute, setAttribute } from '../store/index.js';
import { type Call, documentOf, entryOf, NO_CONTENT, readableEntryOf } from './call.js';

const MAX_OBJECT_TAGS = 10;
const MAX_BUCKET_TAGS = 50;
const KEY = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]{1,128}$/u;
const VALUE = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]{0,256}$/u;

/** The tags in `x-amz-tagging`. */
export function tagsInHeader({ headers }: S3Request): Pairs {
  return checked(parseQuery(headers.get('x-amz-tagging') ?? ''), MAX_OBJECT_TAGS);
}

/** The `Tag` children of an element. */
export function tagsIn(set: XmlElement, maxCount = MAX_BUCKET_TAGS): Pairs {
  return checked(
    childrenOf(set, 'Tag').map((tag) => [textOf(tag, 'Key') ?? '', textOf(tag, 'Value') ?? '']),
    maxCount,
  );
}

/** GetObjectTagging and GetBucketTagging. */
export async function getTagging(call: Call): Promise<Reply> {
  const tags = attributeOf(await readableEntryOf(call, 's3.tags'), 's3.tags') ?? [];
  if (tags.length === 0 && call.request.key === '') throw new S3Error('NoSuchTagSet', 'The bucket has no tags.');
  return { xml: xmlDocument('Tagging', { TagSet: { Tag: tags.map(([Key, Value]) => ({ Key, Value })) } }) };
}

export async function putTagging(call: Call): Promise<Reply> {
  const { bucket, request } = call;
  const [set] = childrenOf(await documentOf(call, 'Tagging'), 'TagSet');
  if (set === undefined) throw malformedXml('TagSet is missing');
  const tags = tagsIn(set, request.key === '' ? MAX_BUCKET_TAGS : MAX_OBJECT_TAGS);
  await entryOf(call, 's3.tags');
  await setAttribute(bucket.client, bucket.pathOf(request.key), 's3.tags', tags);
  return request.key === '' ? NO_CONTENT : {};
}

export async function deleteTagging(call: Call): Promise<Reply> {
  const { bucket, request } = call;
  await removeAttribute(bucket.client, bucket.pathOf(request.key), await readableEntryOf(call, 's3.tags'), 's3.tags');
  return NO_CONTENT;
}

function checked(tags: Pairs, maxCount: number): Pairs {
  if (tags.length > maxCount) throw new S3Error('BadRequest', `There may be at most ${maxCount} tags.`);
  if (new Set(tags.map(([key]) => key)).size < tags.length)
    throw new S3Error('InvalidTag', 'Two tags have the same key.');
  if (tags.every(([key, value]) => KEY.test(key) && VALUE.test(value))) return tags;
  const rule = 'a key of 1 to 128 and a value of up to 256 letters, digits, spaces and _.:/=+-@';
  throw new S3Error('InvalidTag', `A tag must have ${rule}.`);
}
