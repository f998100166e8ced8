import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { type AclEntry, formatXAttrName } from '@rfs/protocol/attributes';
import * as fc from 'fast-check';
import { AclChange } from '../generated/command.js';
import { computeStoreDigest, MemoryStore } from '../store/index.js';
import { randomOldCounters } from './counters.fixture.js';
import { NamespaceHarness, type TestUserName, testCallerOf } from './harness.fixture.js';
import { CommandKind, getAclStatus, getFileInfo, getXAttrs, type XAttr } from './index.js';
import { ModelFs, type ModelFsResponse } from './model.fixture.js';
import { listEntryNames } from './reads/listing.fixture.js';
import type { CommittedEntry } from './state-machine.js';

const user = fc.constantFrom<TestUserName>('root', 'alice', 'bob', 'carol', 'alice', 'bob');
const path = fc.array(fc.constantFrom('a', 'b', 'ü'), { maxLength: 3 }).map((names) => `/${names.join('/')}`);
const mode = fc.constantFrom(0o777, 0o755, 0o700, 0o1777, 0o070, 0o551);

const access = fc.constantFrom(0, 1, 3, 4, 5, 7, 7);
const scope = fc.constantFrom(0, 0, 1);
const aclEntry = fc.oneof(
  fc.record({ scope, type: fc.constantFrom(0, 1, 3), access, name: fc.constant('') }),
  fc.record({ scope, type: fc.constant(0), access, name: fc.constantFrom('alice', 'bob', 'carol') }),
  fc.record({ scope, type: fc.constant(1), access, name: fc.constantFrom('staff', 'users', 'others') }),
  fc.record({ scope, type: fc.constant(2), access, name: fc.constant('') }),
);
/** Half of these lists have all required entries. */
const aclEntries = fc
  .tuple(fc.uniqueArray(aclEntry, { selector: (one) => `${one.scope}/${one.type}/${one.name}`, maxLength: 5 }), mode)
  .map(([some, bits]) => {
    if ((bits & 1) === 0) return some;
    const base = [0, 1, 3].map((type, at) => ({ scope: 0, type, access: (bits >> (6 - 3 * at)) & 7, name: '' }));
    return [...base.filter(({ type }) => !some.some((one) => one.scope + one.type === type && !one.name)), ...some];
  });

const UNREADABLE = 'security.hdfs.unreadable.by.superuser';
const XATTR_LIMIT = 2;

const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ op: fc.constant('mkdirs' as const), user, path, mode, flag: fc.boolean() }) },
  { weight: 5, arbitrary: fc.record({ op: fc.constant('create' as const), user, path, mode, flag: fc.boolean() }) },
  fc.record({ op: fc.constant('complete' as const), user, path }),
  { weight: 2, arbitrary: fc.record({ op: fc.constant('delete' as const), user, path, flag: fc.boolean() }) },
  { weight: 2, arbitrary: fc.record({ op: fc.constant('rename' as const), user, path, to: path }) },
  {
    weight: 2,
    arbitrary: fc.record({ op: fc.constant('rename2' as const), user, path, to: path, flag: fc.boolean() }),
  },
  fc.record({ op: fc.constant('chmod' as const), user, path, mode }),
  fc.record({
    op: fc.constant('chown' as const),
    user,
    path,
    owner: fc.constantFrom(undefined, 'alice', 'bob'),
    group: fc.constantFrom(undefined, 'staff', 'others'),
  }),
  {
    weight: 6,
    arbitrary: fc.record({
      op: fc.constant('acl' as const),
      user,
      path,
      change: fc.constantFrom(...Object.values(AclChange), AclChange.MODIFY, AclChange.REPLACE),
      entries: aclEntries,
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      op: fc.constant('xattr' as const),
      user,
      path,
      key: fc.constantFrom('user.a', 'user.b', 'user.c', 'trusted.a', 'security.a', UNREADABLE),
      value: fc.constantFrom('00', 'ff01'),
      flags: fc.constantFrom(0, 1, 2, 3, 3),
    }),
  },
  fc.record({ op: fc.constant('setrep' as const), user, path, flag: fc.boolean() }),
  fc.record({ op: fc.constant('purge' as const), user, limit: fc.integer({ min: 1, max: 5 }) }),
);
type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

function run(harness: NamespaceHarness, one: Step): unknown {
  switch (one.op) {
    case 'mkdirs':
      return harness.outcome(one.user, CommandKind.MKDIRS, { path: one.path, mode: one.mode, createParent: one.flag });
    case 'create': {
      const sizes = { replication: 2, blockSizeBytes: 100 };
      const flags = one.flag ? 3 : 1;
      return harness.outcome(one.user, CommandKind.CREATE, {
        path: one.path,
        mode: 0o640,
        clientName: 'writer',
        flags,
        createParent: one.mode !== 0o777,
        ...sizes,
      });
    }
    case 'complete':
      return harness.outcome(one.user, CommandKind.COMPLETE, {
        path: one.path,
        fileId: 0,
        clientName: 'writer',
        minimal: [],
      });
    case 'delete':
      return harness.outcome(one.user, CommandKind.DELETE, { path: one.path, recursive: one.flag });
    case 'rename':
      return harness.outcome(one.user, CommandKind.RENAME, { source: one.path, destination: one.to });
    case 'rename2':
      return harness.outcome(one.user, CommandKind.RENAME2, {
        source: one.path,
        destination: one.to,
        overwrite: one.flag,
      });
    case 'chmod':
      return harness.outcome(one.user, CommandKind.SET_PERMISSION, { path: one.path, mode: one.mode });
    case 'chown':
      return harness.outcome(one.user, CommandKind.SET_OWNER, { path: one.path, owner: one.owner, group: one.group });
    case 'acl': {
      const { path, change, entries } = one;
      return harness.outcome(one.user, CommandKind.CHANGE_ACL, { path, change, entries });
    }
    case 'xattr':
      return runXAttr(harness, one);
    case 'setrep':
      return harness.outcome(one.user, CommandKind.SET_REPLICATION, { path: one.path, replication: one.flag ? 1 : 5 });
    case 'purge':
      return harness.outcome('root', CommandKind.PURGE, { limit: one.limit });
  }
}

function runXAttr(harness: NamespaceHarness, one: Step & { op: 'xattr' }): unknown {
  const [prefix = '', ...rest] = one.key.split('.');
  const xattr = { path: one.path, namespace: ['user', 'trusted', 'security'].indexOf(prefix), name: rest.join('.') };
  if (one.flags === 0) return harness.outcome(one.user, CommandKind.REMOVE_XATTR, xattr);
  const value = one.key === UNREADABLE ? undefined : Buffer.from(one.value, 'hex');
  const { flags } = one;
  return harness.outcome(one.user, CommandKind.SET_XATTR, { ...xattr, value, flags, limit: XATTR_LIMIT });
}

function predict(model: ModelFs, one: Step): ModelFsResponse {
  switch (one.op) {
    case 'mkdirs':
      return model.mkdirs(one.user, one.path, one.mode, one.flag);
    case 'create':
      return model.create(one.user, one.path, one.flag, one.mode !== 0o777);
    case 'complete':
      return model.complete(one.user, one.path);
    case 'delete':
      return model.remove(one.user, one.path, one.flag);
    case 'rename':
      return model.rename(one.user, one.path, one.to);
    case 'rename2':
      return model.rename2(one.user, one.path, one.to, one.flag);
    case 'chmod':
      return model.setPermission(one.user, one.path, one.mode);
    case 'chown':
      return model.setOwner(one.user, one.path, one.owner, one.group);
    case 'acl':
      return model.changeAcl(one.user, one.path, one.change, one.entries);
    case 'xattr':
      return model.changeXAttr(one.user, one.path, { ...one, limit: XATTR_LIMIT });
    case 'setrep':
      return model.setReplication(one.user, one.path, one.flag ? 1 : 5);
    case 'purge':
      return {};
  }
}

/** Checks a flag in the row of an entry. */
const hasFlag = (row: string, flag: number): boolean =>
  (Number.parseInt(row.split('=')[1]?.slice(2, 4) ?? '', 16) & flag) !== 0;

const hexOf = ({ value }: XAttr): string => Buffer.from(value).toString('hex');

function formatAclEntry({ scope, type, access: bits, name }: AclEntry): string {
  return `${['access', 'default'][scope]}/${['user', 'group', 'mask', 'other'][type]}/${name}=${bits}`;
}

function compareReads(harness: NamespaceHarness, model: ModelFs, who: TestUserName, at: string): void {
  const { tree } = harness.machine;
  const info = getFileInfo(tree, testCallerOf(who), at);
  const seen = isFailure(info)
    ? info.code
    : info === undefined
      ? undefined
      : {
          kind: info.kind === 1 ? 'dir' : 'file',
          owner: info.owner,
          group: info.group,
          mode: info.mode,
          replication: info.replication,
          children: info.childCount,
        };
  assert.deepEqual(seen, model.info(who, at), `info of ${at} for ${who}`);
  const acl = getAclStatus(tree, testCallerOf(who), at);
  const entries = isFailure(acl) ? acl.code : acl.entries.map(formatAclEntry).sort();
  assert.deepEqual(entries, model.aclEntries(who, at), `list of ${at} for ${who}`);
  const xattrs = getXAttrs(tree, testCallerOf(who), at, []);
  const values = isFailure(xattrs) ? xattrs.code : new Map(xattrs.map((one) => [formatXAttrName(one), hexOf(one)]));
  assert.deepEqual(values, model.xattrs(who, at), `attributes of ${at} for ${who}`);
  assert.deepEqual(listEntryNames(tree, testCallerOf(who), at), model.list(who, at), `listing of ${at} for ${who}`);
}

describe('the namespace compared with a simple model', () => {
  test('the namespace responds like a reference model, writes nothing for a refused command, and survives restarts', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 40, size: 'max' }),
        fc.integer({ min: 1, max: 50 }),
        randomOldCounters,
        (steps, restartAt, counters) => {
          const harness = NamespaceHarness.made({ maxCachedDirectories: 3 }).aged(counters);
          const model = new ModelFs();
          steps.forEach((one, index) => {
            if (index === restartAt) harness.restart();
            const before = harness.rows();
            const got = run(harness, one);
            const expected = predict(model, one);
            if (typeof expected === 'object')
              assert.equal(typeof got === 'string', false, `${JSON.stringify(one)}: ${got}`);
            else assert.equal(got, expected, JSON.stringify(one));
            if (typeof got === 'string') assert.deepEqual(harness.rows(), before, 'a refusal wrote');
            if ('path' in one) compareReads(harness, model, one.user, one.path);
          });
          const root = harness.machine.tree.root();
          const { files, directories } = model.count();
          assert.deepEqual([root?.fileCount, root?.directoryCount], [files, directories - 1]);
        },
      ),
      { numRuns: 1500 },
    );
  });

  test('the namespace stores the same bytes however the log is batched, and the purge leaves no deleted rows', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40, size: 'max' }), fc.integer({ min: 2, max: 9 }), (steps, size) => {
        const harness = NamespaceHarness.made();
        for (const one of steps) run(harness, one);
        harness.run('root', CommandKind.DELETE, { path: '/a', recursive: true });
        harness.run('root', CommandKind.PURGE, { limit: 1_000_000 });
        const again = new NamespaceHarness({ maxCachedDirectories: 2 }, new MemoryStore());
        const entries: CommittedEntry[] = [...harness.log];
        for (let at = 0; at < entries.length; at += size) {
          if (at === size * 3) again.restart();
          again.apply(entries.slice(at, at + size));
        }
        assert.deepEqual(again.rows(), harness.rows());
        assert.equal(computeStoreDigest(again.store), computeStoreDigest(harness.store));
        assert.equal(again.machine.state.detachedCount, 0);
        const root = again.machine.tree.root();
        const inodes = (root?.fileCount ?? 0) + (root?.directoryCount ?? 0);
        assert.equal(again.rows().filter((row) => row.startsWith('11')).length, inodes, 'rows of inodes');
        assert.equal(again.rows().filter((row) => row.startsWith('10')).length, inodes + 1, 'rows of entries');
        for (const [table, flag] of [
          ['16', 2],
          ['17', 4],
        ] as const) {
          const flagged = again.rows().filter((row) => row.startsWith('10') && hasFlag(row, flag)).length;
          assert.equal(again.rows().filter((row) => row.startsWith(table)).length, flagged, `rows of table ${table}`);
        }
      }),
      { numRuns: 500 },
    );
  });
});
