import type { Federation } from './federation.js';

/** The number of names to try, which is enough to hit the smallest range of a spread directory. */
export const MAX_NAMES = 4096;

/** The first of the names `nameOf(0)`, `nameOf(1)`, ... in a directory that `owner` owns; undefined if it has none. */
export function nameOwnedBy(
  federation: Federation,
  owner: number,
  directory: readonly string[],
  nameOf: (number: number) => string,
): string | undefined {
  for (let number = 0; number < MAX_NAMES; number++) {
    const name = nameOf(number);
    if (federation.ownerOf([...directory, name]) === owner) return name;
  }
  return undefined;
}
