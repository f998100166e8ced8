import type { ModelInode } from './model-files.js';

/** A recursive access policy for one user. */
export interface ModelAccessPolicy {
  readonly path: string;
  readonly user: string;
  /** The bits of a mode. */
  readonly access: number;
  readonly allows: boolean;
}

/**
 * The versions of the policies that the operator chooses from. The digest of each is its number. They allow only `write`, so
 * modes always decide a recursive delete.
 */
export const SIM_ACCESS_POLICY_VERSIONS: readonly (readonly ModelAccessPolicy[])[] = [
  [
    { path: '/d0', user: 'ann', access: 2, allows: true },
    { path: '/d0/a', user: 'ann', access: 2, allows: false },
    { path: '/d1/b', user: 'bob', access: 7, allows: false },
  ],
  [
    { path: '/d1', user: 'bob', access: 2, allows: true },
    { path: '/d2/c', user: 'bob', access: 4, allows: false },
    { path: '/d0/b', user: 'ann', access: 1, allows: false },
  ],
];

/** True if the policies allow all of an access, false if they deny any of it, and otherwise undefined. */
export function evaluateAccessPolicies(
  policies: readonly ModelAccessPolicy[],
  user: string,
  path: string,
  access: number,
): boolean | undefined {
  const found = policies.filter((each) => each.user === user && `${path}/`.startsWith(`${each.path}/`));
  if (found.some((each) => !each.allows && (each.access & access) !== 0)) return false;
  return found.some((each) => each.allows && (each.access & access) === access) || undefined;
}

/** The path of a node in the tree; empty for the root. */
export function pathOfModelInode(node: ModelInode): string {
  const { parent } = node;
  return parent === undefined
    ? ''
    : `${pathOfModelInode(parent)}/${[...parent.children!].find(([, each]) => each === node)![0]}`;
}
