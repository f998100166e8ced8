import { longOfNumber } from '@rfs/base/bytes';
import type { JsonSchema } from '../parameters/index.js';

/**
 * Writes one kind of value as JSON, with exactly the same bytes as Apache's JSON library (Jackson), and has its schema.
 */
export interface JsonSerializer<T> {
  readonly schema: JsonSchema;
  write(value: T): string;
}

/** The type of the values that a serializer writes. */
export type JsonOf<S> = S extends JsonSerializer<infer T> ? T : never;

/** Writes a string as Jackson does: like JSON.stringify, but with hexadecimal digits in upper case. */
export function quoteJsonString(value: string): string {
  const json = JSON.stringify(value);
  if (!json.includes('\\u00')) return json;
  return json.replace(/\\(?:u00([0-9a-f]{2})|.)/g, (found, hex?: string) =>
    hex === undefined ? found : `\\u00${hex.toUpperCase()}`,
  );
}

/**
 * Writes a Java long that was received as a number. In an unsigned field, -1 becomes 2^64 - 1.
 */
function javaLong(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (value >= 2 ** 64) return '-1';
  return longOfNumber(Math.trunc(value)).toString();
}

export const jsonString: JsonSerializer<string> = { schema: { type: 'string' }, write: quoteJsonString };
export const jsonBoolean: JsonSerializer<boolean> = { schema: { type: 'boolean' }, write: String };
export const jsonLong: JsonSerializer<number> = { schema: { type: 'integer', format: 'int64' }, write: javaLong };
export const jsonInteger: JsonSerializer<number> = { schema: { type: 'integer', format: 'int32' }, write: String };

export function jsonEnum<N extends string>(...names: readonly N[]): JsonSerializer<N> {
  return { schema: { type: 'string', enum: names }, write: quoteJsonString };
}

export function jsonNullable<T>({ schema, write }: JsonSerializer<T>): JsonSerializer<T | null> {
  return {
    schema: { ...schema, nullable: true },
    write: (value) => (value === null ? 'null' : write(value)),
  };
}

export function jsonArray<T>({ schema, write }: JsonSerializer<T>): JsonSerializer<readonly T[]> {
  return {
    schema: { type: 'array', items: schema },
    write: (values) => `[${values.map(write).join(',')}]`,
  };
}

/**
 * An object whose keys have the given order. This is Apache's order, from a TreeMap or HashMap. Fields with the value
 * undefined are left out; `optional` lists the fields that may be left out.
 */
export function jsonObject<T, Optional extends keyof T = never>(
  fields: { readonly [K in keyof T]: JsonSerializer<T[K]> },
  optional: readonly Optional[] = [],
): JsonSerializer<{ readonly [K in keyof T]: K extends Optional ? T[K] | undefined : T[K] }> {
  const names = Object.keys(fields) as (keyof T & string)[];
  const keys = names.map((name) => `${quoteJsonString(name)}:`);
  const writers = names.map((name) => fields[name].write as (value: unknown) => string);
  return {
    schema: {
      type: 'object',
      properties: Object.fromEntries(names.map((name) => [name, fields[name].schema])),
      required: names.filter((name) => !optional.some((each: keyof T) => each === name)),
    },
    write: (value) => {
      let json = '';
      for (let i = 0; i < names.length; i++) {
        const field = value[names[i]!];
        if (field !== undefined) json += `${json === '' ? '{' : ','}${keys[i]}${writers[i]!(field)}`;
      }
      return json === '' ? '{}' : `${json}}`;
    },
  };
}

/** An object with any keys, written in their order. */
export function jsonMap<T>({ schema, write }: JsonSerializer<T>): JsonSerializer<ReadonlyMap<string, T>> {
  return {
    schema: { type: 'object', additionalProperties: schema },
    write: (values) => `{${[...values].map(([key, value]) => `${quoteJsonString(key)}:${write(value)}`).join(',')}}`,
  };
}

/** Wraps a value in an object keyed by its Java class name, as WebHDFS responses do. */
export function withJsonRootKey<T>(name: string, { schema, write }: JsonSerializer<T>): JsonSerializer<T> {
  const head = `{${quoteJsonString(name)}:`;
  return {
    schema: { type: 'object', properties: { [name]: schema }, required: [name] },
    write: (value) => `${head}${write(value)}}`,
  };
}
