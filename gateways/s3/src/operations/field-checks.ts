import { notImplemented } from '../errors/index.js';
import type { S3Request } from '../http/index.js';
import { malformedXml, type XmlElement } from '../http/index.js';
import {
  COMMON_FIELD_RULES,
  FIELD_RULES_BY_OPERATION,
  type OperationName,
  type RequestFieldRules,
  SUPPORTED_FIELD_RULE,
} from './request-fields.js';

/** S3's own headers, and those of HTTP that restrict a request. The others are for proxies, or describe the client. */
const CHECKED_HEADER = /^(x-amz-|if-|content-range$)/;
const USER_METADATA = /^(x-amz-meta-).*/;
/** The name under which the parser keeps the text between elements. */
const TEXT = '#text';

/** The rule for a field of an operation. Undefined when the table has none. */
export function findRequestFieldRule(operation: OperationName, name: string): RequestFieldRules[string] | undefined {
  const fields: RequestFieldRules = FIELD_RULES_BY_OPERATION[operation];
  return Object.hasOwn(fields, name)
    ? fields[name]
    : Object.hasOwn(COMMON_FIELD_RULES, name)
      ? COMMON_FIELD_RULES[name]
      : undefined;
}

/**
 * Throws NotImplemented for a header or a parameter that the operation would ignore.
 * @param parameters the names of the query parameters that neither select the operation nor stand for a header
 */
export function rejectUnsupportedFields(
  operation: OperationName,
  { headers, query }: S3Request,
  parameters: readonly string[],
): void {
  for (const [name, value] of headers) {
    if (CHECKED_HEADER.test(name)) check(operation, name.replace(USER_METADATA, '$1'), value);
  }
  for (const name of parameters) check(operation, `?${name}`, query.get(name) ?? '');
}

/**
 * Throws NotImplemented for an element that is refused, and MalformedXML for one that S3 does not define.
 * @param path of the element, from the root of its document
 */
export function checkXmlElements(operation: OperationName, path: string, element: XmlElement): void {
  if (typeof element === 'string') {
    if (element.trim() !== '') throw malformedXml(`${path} cannot have a text`);
    return;
  }
  for (const [name, children] of Object.entries(element)) {
    if (name === TEXT) continue;
    const childPath = `${path}/${name}`;
    const isField = findRequestFieldRule(operation, childPath) !== undefined;
    if (
      !isField &&
      !Object.keys(FIELD_RULES_BY_OPERATION[operation]).some((field) => field.startsWith(`${childPath}/`))
    )
      throw malformedXml(`${path} has no element ${name}`);
    for (const child of children) {
      if (isField) check(operation, childPath, typeof child === 'string' ? child.trim() : '...');
      else checkXmlElements(operation, childPath, child);
    }
  }
}

/** An empty value requests nothing. Some SDKs send one for a field that is not set. */
function check(operation: OperationName, name: string, value: string): void {
  const rule = findRequestFieldRule(operation, name);
  if (rule === SUPPORTED_FIELD_RULE || value === '') return;
  if (rule === undefined) throw notImplemented(`${name} in ${operation}`, 'S3 does not define it there. Leave it out.');
  if (rule.accepted.some((one) => one.toLowerCase() === value.toLowerCase())) return;
  // The value of a field that is always refused may be a secret.
  throw notImplemented(rule.accepted.length === 0 ? name : `${name} with the value ${value}`, rule.advice);
}
