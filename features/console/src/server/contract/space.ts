import {
  arraySchema,
  booleanSchema,
  countSchema,
  enumSchema,
  nullableSchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import { type Static, type TUnsafe, Type } from '@sinclair/typebox';

const quota = Type.Object({
  names: nullableSchema(countSchema),
  namesUsed: countSchema,
  spaceBytes: nullableSchema(countSchema),
  spaceUsedBytes: countSchema,
});

/** The entries that are not listed individually, as sums. The bytes include former entries that snapshots retain. */
const rest = Type.Object({
  count: countSchema,
  lengthBytes: countSchema,
  spaceBytes: countSchema,
  files: countSchema,
  directories: countSchema,
});

const plain = {
  name: stringSchema,
  kind: enumSchema(['directory', 'file', 'symlink']),
  lengthBytes: nullableSchema(countSchema),
  /** Includes all replicas. */
  spaceBytes: nullableSchema(countSchema),
  files: nullableSchema(countSchema),
  directories: nullableSchema(countSchema),
  /** True when the sums leave out directories that the user may not read. */
  partial: booleanSchema,
  owner: stringSchema,
  group: stringSchema,
  modifiedMs: countSchema,
  quota: nullableSchema(quota),
};

const leaf = Type.Object(plain);

/** The space that a file or directory uses; null for a directory that the caller may not read. */
export interface SpaceUsageJson extends Static<typeof leaf> {
  /** The largest entries of a directory, if its content was listed. */
  readonly children?: readonly SpaceUsageJson[];
  readonly rest?: Static<typeof rest>;
}

/** JSON Schema in OpenAPI 3.0 cannot limit the depth of a recursive type, so each level is written out. */
function level(below: number): TUnsafe<SpaceUsageJson> {
  return Type.Unsafe(
    below === 0
      ? leaf
      : Type.Object({ ...plain, children: Type.Optional(arraySchema(level(below - 1))), rest: Type.Optional(rest) }),
  );
}

export const MAX_SPACE_TREE_DEPTH = 3;

export const spaceUsageSchema = Type.Object({
  path: stringSchema,
  ...plain,
  children: Type.Optional(arraySchema(level(MAX_SPACE_TREE_DEPTH - 1))),
  rest: Type.Optional(rest),
});
export const quotaListSchema = Type.Object({
  quotas: arraySchema(Type.Object({ path: stringSchema, ...quota.properties })),
});
