import type { LifecycleRule } from '@rfs/protocol/attributes';
import { S3Error } from '../errors/index.js';
import type { Reply } from '../http/index.js';
import {
  malformedXml,
  type XmlElement,
  type XmlFields,
  xmlChildren,
  xmlChildText,
  xmlDocument,
} from '../http/index.js';
import { NO_CONTENT, readXmlBody, type S3RequestContext } from './call.js';

const DAY_MS = 86_400_000;
const MAX_ID_CHARS = 255;

/**
 * PutBucketLifecycleConfiguration. The namenode keeps the rules and carries them out (docs/data/deletion.md#lifecycle-rules).
 */
export async function putBucketLifecycle(call: S3RequestContext): Promise<Reply> {
  const { bucket } = call;
  await bucket.require();
  const rules = xmlChildren(await readXmlBody(call, 'LifecycleConfiguration'), 'Rule').map(ruleOf);
  if (rules.length === 0) throw malformedXml('it must have a rule');
  if (new Set(rules.map(({ id }) => id)).size < rules.length)
    throw new S3Error('InvalidArgument', 'Two rules have the same ID.');
  const { uploadLifetimeMs } = bucket.env;
  if (rules.some(({ abortUploadsAfterMs = 0 }) => abortUploadsAfterMs > uploadLifetimeMs)) {
    const days = uploadLifetimeMs / DAY_MS;
    throw new S3Error('InvalidArgument', `DaysAfterInitiation may be at most ${days} (rfs.s3.upload.lifetime).`);
  }
  await bucket.client.lifecycle.set(bucket.path, rules);
  return {};
}

export async function getBucketLifecycle({ bucket }: S3RequestContext): Promise<Reply> {
  await bucket.require();
  const found = await bucket.client.lifecycle.get(bucket.path);
  if (found === undefined) throw new S3Error('NoSuchLifecycleConfiguration', 'The bucket has no lifecycle rules.');
  return { xml: xmlDocument('LifecycleConfiguration', { Rule: found.rules.map(fieldsOf) }) };
}

export async function deleteBucketLifecycle({ bucket }: S3RequestContext): Promise<Reply> {
  await bucket.require();
  await bucket.client.lifecycle.set(bucket.path, []);
  return NO_CONTENT;
}

function ruleOf(rule: XmlElement, index: number): LifecycleRule {
  const [id = `rule-${index + 1}`, status] = [xmlChildText(rule, 'ID'), xmlChildText(rule, 'Status')];
  if (id.length > MAX_ID_CHARS) throw new S3Error('InvalidArgument', `An ID has at most ${MAX_ID_CHARS} characters.`);
  if (status !== 'Enabled' && status !== 'Disabled') throw malformedXml('Status must be Enabled or Disabled');
  const filter = filterOf(rule);
  const largerThanBytes = numberOf(filter, 'ObjectSizeGreaterThan');
  const smallerThanBytes = numberOf(filter, 'ObjectSizeLessThan');
  const expireAfterMs = ageOf(rule, 'Expiration', 'Days');
  const abortUploadsAfterMs = ageOf(rule, 'AbortIncompleteMultipartUpload', 'DaysAfterInitiation');
  if ((expireAfterMs ?? abortUploadsAfterMs) === undefined)
    throw new S3Error('InvalidRequest', 'A rule needs an action.');
  if (abortUploadsAfterMs !== undefined && (largerThanBytes ?? smallerThanBytes) !== undefined)
    throw new S3Error('InvalidRequest', 'AbortIncompleteMultipartUpload cannot be specified with an object size.');
  const prefix = xmlChildText(filter, 'Prefix') ?? '';
  return {
    id,
    isEnabled: status === 'Enabled',
    prefix,
    largerThanBytes,
    smallerThanBytes,
    expireAfterMs,
    abortUploadsAfterMs,
  };
}

/** The element with the conditions of a rule. In the API's first version, that is the rule itself. */
function filterOf(rule: XmlElement): XmlElement {
  const filter = childOf(rule, 'Filter');
  if (filter === undefined) return rule;
  if (xmlChildText(rule, 'Prefix') !== undefined) throw malformedXml('a rule has a Prefix or a Filter, not both');
  if (namesIn(filter).length > 1) throw malformedXml('several conditions of a Filter must be inside And');
  const conditions = childOf(filter, 'And') ?? filter;
  // Other empty elements have no effect, but ignoring an empty Tag would make the rule delete more objects.
  if (xmlChildren(conditions, 'Tag').length > 0) throw malformedXml('a Tag is empty');
  return conditions;
}

/** The days of an action in ms; undefined if the rule lacks the action. */
function ageOf(rule: XmlElement, action: string, field: string): number | undefined {
  const element = childOf(rule, action);
  if (element === undefined) return undefined;
  const ageMs = (numberOf(element, field) ?? 0) * DAY_MS;
  if (ageMs > 0 && Number.isSafeInteger(ageMs)) return ageMs;
  throw new S3Error('InvalidArgument', `${field} of ${action} must be a positive integer.`);
}

function numberOf(element: XmlElement, name: string): number | undefined {
  const text = xmlChildText(element, name);
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new S3Error('InvalidArgument', `${name} must be a non-negative integer.`);
}

function childOf(element: XmlElement, name: string): XmlElement | undefined {
  const [child, second] = xmlChildren(element, name);
  if (second !== undefined) throw malformedXml(`${name} is repeated`);
  return child;
}

function namesIn(element: XmlElement): string[] {
  return typeof element === 'string' ? [] : Object.keys(element).filter((name) => name !== '#text');
}

function fieldsOf(rule: LifecycleRule): XmlFields {
  const { prefix: Prefix, largerThanBytes: ObjectSizeGreaterThan, smallerThanBytes: ObjectSizeLessThan } = rule;
  const conditions = { Prefix: Prefix || undefined, ObjectSizeGreaterThan, ObjectSizeLessThan };
  const count = Object.values(conditions).filter((each) => each !== undefined).length;
  // The command line can set any duration. Rounding up to days ensures that nothing expires earlier if a client puts
  // the rules back.
  const days = (field: string, ageMs?: number) =>
    ageMs === undefined ? undefined : { [field]: Math.max(1, Math.ceil(ageMs / DAY_MS)) };
  return {
    ID: rule.id,
    Filter: count === 0 ? { Prefix } : count === 1 ? conditions : { And: conditions },
    Status: rule.isEnabled ? 'Enabled' : 'Disabled',
    Expiration: days('Days', rule.expireAfterMs),
    AbortIncompleteMultipartUpload: days('DaysAfterInitiation', rule.abortUploadsAfterMs),
  };
}
