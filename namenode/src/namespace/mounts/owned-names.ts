import type { FederationState } from './federation.js';

/** The number of names to try, which is enough to hit the smallest range of a spread directory. */
export const MAX_OWNED_NAME_ATTEMPTS = 4096;

/** The first of the names `nameOf(0)`, `nameOf(1)`, ... in a directory that `owner` owns; undefined if it has none. */
export function findNameOwnedByNameservice(
  federation: FederationState,
  owner: number,
  directory: readonly string[],
  nameOf: (number: number) => string,
): string | undefined {
  for (let number = 0; number < MAX_OWNED_NAME_ATTEMPTS; number++) {
    const name = nameOf(number);
    if (federation.ownerOf([...directory, name]) === owner) return name;
  }
  return undefined;
}
