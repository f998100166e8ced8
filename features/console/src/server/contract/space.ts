import { count, flag, list, oneOf, orNull, text } from '@rfs/namenode/endpoints';
import { type Static, type TUnsafe, Type } from '@sinclair/typebox';

const quota = Type.Object({ names: orNull(count), namesUsed: count, spaceBytes: orNull(count), spaceUsedBytes: count });

/** The entries that are not listed individually, as sums. */
const rest = Type.Object({ count, lengthBytes: count, spaceBytes: count, files: count, directories: count });

const plain = {
  name: text,
  kind: oneOf(['directory', 'file', 'symlink']),
  lengthBytes: orNull(count),
  spaceBytes: orNull(count),
  files: orNull(count),
  directories: orNull(count),
  partial: flag,
  owner: text,
  group: text,
  modifiedMs: count,
  quota: orNull(quota),
};

const leaf = Type.Object(plain);

/** The space that a file or directory uses; null for a directory that the caller may not read. */
export interface SpaceJson extends Static<typeof leaf> {
  /** The largest entries of a directory, if its content was listed. */
  readonly children?: readonly SpaceJson[];
  readonly rest?: Static<typeof rest>;
}

/** JSON Schema in OpenAPI 3.0 cannot limit the depth of a recursive type, so each level is written out. */
function level(below: number): TUnsafe<SpaceJson> {
  return Type.Unsafe(
    below === 0
      ? leaf
      : Type.Object({ ...plain, children: Type.Optional(list(level(below - 1))), rest: Type.Optional(rest) }),
  );
}

export const MAX_DEPTH = 3;

export const space = Type.Object({
  path: text,
  ...plain,
  children: Type.Optional(list(level(MAX_DEPTH - 1))),
  rest: Type.Optional(rest),
});
export const quotas = Type.Object({
  quotas: list(
    Type.Object({
      path: text,
      names: orNull(count),
      namesUsed: count,
      spaceBytes: orNull(count),
      spaceUsedBytes: count,
    }),
  ),
});
