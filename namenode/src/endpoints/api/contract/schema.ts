import { type Static, type TProperties, type TSchema, Type } from '@sinclair/typebox';

export const text = Type.String();
export const flag = Type.Boolean();
export const number = Type.Number();
/** A number of things, of bytes, or of ms since 1970. */
export const count = Type.Integer({ format: 'int64', minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const absolutePath = Type.String({ default: '/', description: 'An absolute path.' });

export const oneOf = <const W extends string>(words: readonly W[], options?: object) =>
  Type.Unsafe<W>(
    Type.Union(
      words.map((word) => Type.Literal<string>(word)),
      options,
    ),
  );

/** Null means unknown or absent. */
export const orNull = <S extends TSchema>(schema: S) => Type.Union([schema, Type.Null()]);

export const list = <S extends TSchema>(item: S) => Type.Unsafe<readonly Static<S>[]>(Type.Array(item));

/** The body of a request. Unknown fields are refused. */
export const requestBody = <P extends TProperties>(fields: P) => Type.Object(fields, { additionalProperties: false });
