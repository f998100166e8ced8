import { type Static, type TProperties, type TSchema, Type } from '@sinclair/typebox';

export const stringSchema = Type.String();
export const booleanSchema = Type.Boolean();
export const numberSchema = Type.Number();
/** A number of things, of bytes, or of ms since 1970. */
export const countSchema = Type.Integer({ format: 'int64', minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const absolutePathSchema = Type.String({ default: '/', description: 'An absolute path.' });

export const enumSchema = <const W extends string>(words: readonly W[], options?: object) =>
  Type.Unsafe<W>(
    Type.Union(
      words.map((word) => Type.Literal<string>(word)),
      options,
    ),
  );

/** Null means unknown or absent. */
export const nullableSchema = <S extends TSchema>(schema: S) => Type.Union([schema, Type.Null()]);

export const arraySchema = <S extends TSchema>(item: S) => Type.Unsafe<readonly Static<S>[]>(Type.Array(item));

/** The body of a request. Unknown fields are refused. */
export const requestBodySchema = <P extends TProperties>(fields: P) =>
  Type.Object(fields, { additionalProperties: false });
