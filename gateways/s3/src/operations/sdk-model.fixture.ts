import { createRequire } from 'node:module';
import { parseQuery, type S3Request, splitOnce } from '../http/index.js';

/** An operation of S3's model. Its fields are named as in `FIELD_RULES_BY_OPERATION`. */
export interface SdkModelOperation {
  readonly name: string;
  readonly method: string;
  /** Without the bucket, such as `/{Key+}?tagging`. */
  readonly uri: string;
  readonly hasBucket: boolean;
  readonly fields: readonly string[];
  readonly required: readonly string[];
}

/** What is used of Smithy's NormalizedSchema. */
interface Shape {
  structIterator(): Iterable<[string, Shape]>;
  getMergedTraits(): Record<string, string | undefined>;
  getValueSchema(): Shape;
  isStructSchema(): boolean;
  isListSchema(): boolean;
}

/** Smithy's StaticOperationSchema, and the position of the number of required members in a StaticStructureSchema. */
type OperationSchema = [kind: number, namespace: string, name: string, { http: string[] }, input: () => unknown[]];
const OPERATION_KIND = 9;
const REQUIRED_COUNT = 6;

// An import would make the compiler read the SDK's declarations, which are larger than this package.
const require = createRequire(import.meta.url);
const sdk: Record<string, OperationSchema> = require('@aws-sdk/client-s3');
const { NormalizedSchema } = require('@smithy/core/schema');

/** All operations of S3, from the schemas in AWS's SDK. */
export const S3_MODEL: readonly SdkModelOperation[] = Object.values(sdk)
  .filter((schema) => Array.isArray(schema) && schema[0] === OPERATION_KIND)
  .map(([, , name, { http }, input]) => {
    const members = [...(NormalizedSchema.of(input) as Shape).structIterator()];
    const fields = members.map(([member, shape]) => fieldsOf(member, shape));
    const required = fields.slice(0, Number(input()[REQUIRED_COUNT] ?? 0)).flat();
    const hasBucket = members.some(([member]) => member === 'Bucket');
    return { name, method: http[0]!, uri: http[1]!, hasBucket, fields: fields.flat(), required };
  });

/** The head of a request with the required headers and parameters of an operation, and these. */
export function buildMinimalRequest(operation: SdkModelOperation, more: Record<string, string> = {}): S3Request {
  const [path, search] = splitOnce(operation.uri, '?');
  const required = operation.required.filter((name) => !name.includes('/')).map((name) => [name, '1'] as const);
  const fields = [...required, ...Object.entries(more)];
  const parameters = fields.flatMap(([name, value]) => (name.startsWith('?') ? [[name.slice(1), value] as const] : []));
  return {
    method: operation.method,
    path,
    bucket: operation.hasBucket ? 'bucket' : path.slice(1),
    key: path.includes('{Key+}') ? 'key' : '',
    query: new Map([...parseQuery(search), ...parameters]),
    headers: new Map(fields.filter(([name]) => !name.startsWith('?'))),
  };
}

function fieldsOf(member: string, shape: Shape): string[] {
  const { httpHeader, httpPrefixHeaders, httpQuery, xmlName } = shape.getMergedTraits();
  const header = httpHeader ?? httpPrefixHeaders;
  if (header !== undefined) return [header.toLowerCase()];
  if (httpQuery !== undefined) return [`?${httpQuery}`];
  // What is left is the bucket, the key, or the body.
  return shape.isStructSchema() ? elementsOf(xmlName ?? member, shape) : [];
}

function elementsOf(path: string, shape: Shape): string[] {
  if (shape.isListSchema()) {
    const item = shape.getValueSchema();
    return elementsOf(shape.getMergedTraits().xmlFlattened ? path : `${path}/${item.getMergedTraits().xmlName}`, item);
  }
  if (!shape.isStructSchema()) return [path];
  return [...shape.structIterator()].flatMap(([member, child]) =>
    elementsOf(`${path}/${child.getMergedTraits().xmlName ?? member}`, child),
  );
}
