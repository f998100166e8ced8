import type { StoredParts } from './attributes.js';

/** A part of a finished object. Parts are numbered from 1 without gaps, whatever numbers their upload had. */
export interface ObjectPart {
  readonly number: number;
  readonly offset: number;
  readonly lengthBytes: number;
  /** In base64, with the algorithm of the object. */
  readonly checksum: string | undefined;
}

/** Converts parts to their stored form. Lengths are run-length encoded, because most parts have the same length. */
export function packParts(parts: readonly Pick<ObjectPart, 'lengthBytes' | 'checksum'>[]): StoredParts {
  const runs: [number, number][] = [];
  for (const { lengthBytes } of parts) {
    const last = runs.at(-1);
    if (last?.[1] === lengthBytes) last[0]++;
    else runs.push([1, lengthBytes]);
  }
  const checksums = parts.flatMap(({ checksum }) => checksum ?? []);
  return { runs, checksums: checksums.length === parts.length ? checksums : undefined };
}

/** The parts of an object. Undefined unless it was uploaded in parts whose lengths add up to the object's length. */
export function unpackParts(object: {
  readonly parts?: StoredParts | undefined;
  readonly lengthBytes: number;
}): ObjectPart[] | undefined {
  if (object.parts === undefined) return undefined;
  const { runs, checksums } = object.parts;
  const parts: ObjectPart[] = [];
  let offset = 0;
  for (const [count, lengthBytes] of runs) {
    for (let left = count; left > 0; left--, offset += lengthBytes)
      parts.push({ number: parts.length + 1, offset, lengthBytes, checksum: checksums?.[parts.length] });
  }
  return offset === object.lengthBytes ? parts : undefined;
}
