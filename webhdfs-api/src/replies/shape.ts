import { longOfNumber } from '@rfs/base/bytes';
import type { Schema } from '../parameters/index.js';

/**
 * Writes one kind of value as JSON, with exactly the same bytes as Apache's JSON library (Jackson), and has its schema.
 */
export interface Shape<T> {
  readonly schema: Schema;
  write(value: T): string;
}

/** Writes a string as Jackson does: like JSON.stringify, but with hexadecimal digits in upper case. */
export function javaString(value: string): string {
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

export const string: Shape<string> = { schema: { type: 'string' }, write: javaString };
export const boolean: Shape<boolean> = { schema: { type: 'boolean' }, write: String };
export const long: Shape<number> = { schema: { type: 'integer', format: 'int64' }, write: javaLong };
export const integer: Shape<number> = { schema: { type: 'integer', format: 'int32' }, write: String };

export function oneOf<N extends string>(...names: readonly N[]): Shape<N> {
  return { schema: { type: 'string', enum: names }, write: javaString };
}

export function nullable<T>({ schema, write }: Shape<T>): Shape<T | null> {
  return {
    schema: { ...schema, nullable: true },
    write: (value) => (value === null ? 'null' : write(value)),
  };
}

export function array<T>({ schema, write }: Shape<T>): Shape<readonly T[]> {
  return {
    schema: { type: 'array', items: schema },
    write: (values) => `[${values.map(write).join(',')}]`,
  };
}

type Fields<T> = { readonly [K in keyof T]-?: Shape<Exclude<T[K], undefined>> };

/**
 * An object whose keys have the given order. This is Apache's order, from a TreeMap or HashMap. Fields with the value
 * undefined are left out; `optional` lists the fields that may be left out.
 */
export function record<T extends object>(fields: Fields<T>, optional: readonly (keyof T)[] = []): Shape<T> {
  const names = Object.keys(fields) as (keyof T & string)[];
  const keys = names.map((name) => `${javaString(name)}:`);
  const writers = names.map((name) => fields[name].write as (value: unknown) => string);
  return {
    schema: {
      type: 'object',
      properties: Object.fromEntries(names.map((name) => [name, fields[name].schema])),
      required: names.filter((name) => !optional.includes(name)),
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
export function map<T>({ schema, write }: Shape<T>): Shape<ReadonlyMap<string, T>> {
  return {
    schema: { type: 'object', additionalProperties: schema },
    write: (values) => `{${[...values].map(([key, value]) => `${javaString(key)}:${write(value)}`).join(',')}}`,
  };
}

/** Wraps a value in an object keyed by its Java class name, as WebHDFS responses do. */
export function named<T>(name: string, { schema, write }: Shape<T>): Shape<T> {
  const head = `{${javaString(name)}:`;
  return {
    schema: { type: 'object', properties: { [name]: schema }, required: [name] },
    write: (value) => `${head}${write(value)}}`,
  };
}
