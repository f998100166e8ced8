import { ANONYMOUS_S3_KEY } from '@rfs/protocol/tokens';
import type { Right } from './answer.fixture.js';
import { DEEP_DIRECTORY, OPEN_DIRECTORY, USER } from './site.fixture.js';
import { FILE, LEAF_FILE, SECOND_FILE, type TreeOptions, userEntry } from './tree.fixture.js';

/** How a cluster decides: by modes and ACLs alone, or by policies with or without the fallback to them. */
export type Regime = 'modes' | 'policies with the fallback' | 'policies without the fallback';

/** One way to deny access to a tree. */
export interface Column {
  /** It is part of the name of the tree's directory. */
  readonly name: string;
  /** The rights that the column withholds under each regime in which it exists. */
  readonly denies: Partial<Record<Regime, readonly Right[]>>;
  readonly protect?: TreeOptions['protect'];
  /** The policies for a directory. */
  readonly policies?: (dir: string) => object[];
}

const DENIED_USERS = [USER, ANONYMOUS_S3_KEY.user];
const ALL: readonly Right[] = ['status', 'file', 'directory'];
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
function byPolicy(name: string, rights: readonly Right[], denials: (dir: string) => object[]): Column {
  const denies = { 'policies with the fallback': rights, 'policies without the fallback': rights };
  return { name, denies, policies: (dir) => [allow(dir), ...denials(dir)] };
}

export const COLUMNS: readonly Column[] = [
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
        DENIED_USERS.map((user) => userEntry(user, 0)),
      );
    },
  },
  byPolicy('directory-policy', ALL, (dir) => [deny(dir)]),
  byPolicy('file-policy', ['file'], (dir) =>
    [FILE, SECOND_FILE, LEAF_FILE].map((name) => deny(`${dir}/${name}`, 'read write')),
  ),
  byPolicy('wildcard-policy', ALL, () => [deny('/*wild?ard-*')]),
  { name: 'no-policy', denies: { 'policies without the fallback': ALL } },
];

/** The names of the trees that nothing protects begin with this. */
export const PERMITTED = 'permitted';

/** The directories for a name: a bucket, and one deep in a bucket. */
export function shapesOf(name: string): string[] {
  return [`/${name}`, `${DEEP_DIRECTORY}/${name}`];
}

/** The policies of all columns. The directories above the trees may be listed, and nothing else is allowed. */
export function allPolicies(): object[] {
  return [
    ...['/', '/deep', '/deep/x', DEEP_DIRECTORY].map((path) => allow(path, false)),
    ...[OPEN_DIRECTORY, '/user', `*/${PERMITTED}*`].map((path) => allow(path)),
    ...COLUMNS.flatMap(({ name, policies }) => shapesOf(name).flatMap((dir) => policies?.(dir) ?? [])),
  ];
}
