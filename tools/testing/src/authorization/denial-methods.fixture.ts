import { ANONYMOUS_S3_KEY } from '@rfs/protocol/tokens';
import type { AccessRight } from './access-result.fixture.js';
import { AUTHZ_TEST_USER, DEEP_TREES_PARENT_PATH, WORLD_WRITABLE_DIRECTORY } from './harness.fixture.js';
import {
  FILE_IN_LEAF_DIRECTORY,
  KNOWN_FILE_NAME,
  type ProtectedTreeOptions,
  UNSNAPSHOTTED_FILE_NAME,
  userAclEntry,
} from './tree.fixture.js';

/** How a cluster decides: by modes and ACLs alone, or by policies with or without the fallback to them. */
export type AuthorizationMode = 'modes' | 'policies with the fallback' | 'policies without the fallback';

/** One way to deny access to a tree. */
export interface AuthzDenialMechanism {
  /** It is part of the name of the tree's directory. */
  readonly name: string;
  /** The rights that the column withholds under each regime in which it exists. */
  readonly denies: Partial<Record<AuthorizationMode, readonly AccessRight[]>>;
  readonly protect?: ProtectedTreeOptions['protect'];
  /** The policies for a directory. */
  readonly policies?: (dir: string) => object[];
}

const DENIED_USERS = [AUTHZ_TEST_USER, ANONYMOUS_S3_KEY.user];
const ALL: readonly AccessRight[] = ['status', 'file', 'directory'];
/** As in Ranger, the fallback lets everybody traverse what no policy denies. */
const BY_MODES = { modes: ALL, 'policies with the fallback': ['file', 'directory'] } as const;

function policy(path: string, isRecursive: boolean, items: object): object {
  return { name: path, resources: { path: { values: [path], isRecursive } }, ...items };
}

const accesses = (types: string) => types.split(' ').map((type) => ({ type }));
const allow = (path: string, isRecursive = true, types = '_ALL'): object =>
  policy(path, isRecursive, { policyItems: [{ groups: ['public'], accesses: accesses(types) }] });
const deny = (path: string, types = '_ALL'): object =>
  policy(path, true, { denyPolicyItems: [{ users: DENIED_USERS, accesses: accesses(types) }] });

/** A column in which a policy allows the directory, and others deny. */
function byPolicy(
  name: string,
  rights: readonly AccessRight[],
  denials: (dir: string) => object[],
): AuthzDenialMechanism {
  const denies = { 'policies with the fallback': rights, 'policies without the fallback': rights };
  return { name, denies, policies: (dir) => [allow(dir), ...denials(dir)] };
}

export const ACCESS_DENIAL_METHODS: readonly AuthzDenialMechanism[] = [
  {
    name: 'mode',
    denies: BY_MODES,
    async protect(admin, dir) {
      await admin.setOwner(dir, 'alice', undefined);
      await admin.setPermission(dir, 0o700);
    },
  },
  {
    name: 'acl',
    denies: BY_MODES,
    async protect(admin, dir) {
      await admin.setOwner(dir, 'alice', undefined);
      await admin.attributes.modifyAcl(
        dir,
        DENIED_USERS.map((user) => userAclEntry(user, 0)),
      );
    },
  },
  byPolicy('directory-policy', ALL, (dir) => [deny(dir)]),
  byPolicy('file-policy', ['file'], (dir) =>
    [KNOWN_FILE_NAME, UNSNAPSHOTTED_FILE_NAME, FILE_IN_LEAF_DIRECTORY].map((name) =>
      deny(`${dir}/${name}`, 'read write'),
    ),
  ),
  byPolicy('wildcard-policy', ALL, () => [deny('/*wild?ard-*')]),
  { name: 'no-policy', denies: { 'policies without the fallback': ALL } },
];

/** The names of the trees that nothing protects begin with this. */
export const UNPROTECTED_TREE_PREFIX = 'permitted';

/** The directories for a name: a bucket, and one deep in a bucket. */
export function shallowAndDeepPaths(name: string): string[] {
  return [`/${name}`, `${DEEP_TREES_PARENT_PATH}/${name}`];
}

/** The policies of all columns. The directories above the trees may be listed, and nothing else is allowed. */
export function allRangerTestPolicies(): object[] {
  return [
    ...['/', '/deep', '/deep/x', DEEP_TREES_PARENT_PATH].map((path) => allow(path, false)),
    ...[WORLD_WRITABLE_DIRECTORY, '/user', `*/${UNPROTECTED_TREE_PREFIX}*`].map((path) => allow(path)),
    ...ACCESS_DENIAL_METHODS.flatMap(({ name, policies }) =>
      shallowAndDeepPaths(name).flatMap((dir) => policies?.(dir) ?? []),
    ),
  ];
}
