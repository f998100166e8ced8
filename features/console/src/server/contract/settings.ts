import { arraySchema, nullableSchema, stringSchema } from '@rfs/namenode/endpoints';
import { Type } from '@sinclair/typebox';

const setting = Type.Object({
  name: stringSchema,
  value: nullableSchema(stringSchema),
  default: nullableSchema(stringSchema),
  source: stringSchema,
  meaning: stringSchema,
});

export const settingsResponseSchema = Type.Object({ namenode: stringSchema, settings: arraySchema(setting) });
