import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { KindGuard, type Static, type TObject, type TSchema } from '@sinclair/typebox';
import { Errors, type ValueError } from '@sinclair/typebox/errors';
import { isReservedInodePath } from '../../namespace/index.js';

/** Returns an IllegalArgumentException that names the first invalid field, such as `body.on`, or undefined. */
export function validateAgainstSchema(name: 'query' | 'body', schema: TSchema, value: unknown): Failure | undefined {
  const error = Errors(schema, value).First();
  if (error !== undefined)
    return failure('IllegalArgumentException', `${name}${error.path.replaceAll('/', '.')}: ${reasonOf(error)}`);
  // Inode ids are easy to guess, and responses and denials contain real paths.
  const { path } = (value ?? {}) as { readonly path?: unknown };
  if (typeof path !== 'string' || !isReservedInodePath(path)) return undefined;
  return failure('IllegalArgumentException', `${name}.path: Expected an ordinary path, not an inode id`);
}

/** TypeBox says only "Expected union value" of enumerations and nullable fields. */
function reasonOf({ schema, message, errors }: ValueError): string {
  if (!KindGuard.IsUnion(schema)) return message;
  if (schema.anyOf.every(KindGuard.IsLiteral))
    return `Expected one of ${schema.anyOf.map((each) => each.const).join(', ')}`;
  return errors[0]?.First()?.message ?? message;
}

/** Reads the query parameters of a request, with their defaults. Unknown ones are ignored. */
export function parseQueryParameters<S extends TObject>(schema: S, query: unknown): Static<S> | Failure {
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(schema.properties)) {
    const given = (query as Record<string, unknown>)[name];
    // Not TypeBox's Convert, which turns "1.5" into 1.
    const isScalar = field.type !== 'string' && typeof given === 'string' && /^(0|[1-9]\d*|true|false)$/.test(given);
    values[name] = isScalar ? JSON.parse(given) : (given ?? field.default);
  }
  return validateAgainstSchema('query', schema, values) ?? values;
}
