import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { AclChange, CommandKind, getAclStatus, getFileInfo, getXAttrs } from '../index.js';
import { MAX_OWNERS_AND_GROUPS } from './string-table.js';

const FILE = { mode: 0o644, clientName: 'c', flags: 3, createParent: true, replication: 1, blockSizeBytes: 100 };
/** 7,680 characters */
const LONG = `/${'d'.repeat(255)}`.repeat(30);

const formatOutcome = (result: unknown): string => (isFailure(result) ? `${result.code}: ${result.message}` : 'done');

function start() {
  const harness = NamespaceHarness.made();
  const run: NamespaceHarness['run'] = (user, kind, message) => harness.run(user, kind, message);
  return {
    harness,
    mkdirs: (path: string) =>
      formatOutcome(run('alice', CommandKind.MKDIRS, { path, mode: 0o777, createParent: true })),
    create: (path: string) => formatOutcome(run('alice', CommandKind.CREATE, { ...FILE, path })),
    rename: (source: string, destination: string) =>
      formatOutcome(run('alice', CommandKind.RENAME2, { source, destination })),
    remove: (path: string) => formatOutcome(run('alice', CommandKind.DELETE, { path, recursive: true })),
    idOf: (path: string) => (getFileInfo(harness.machine.tree, testCallerOf('root'), path) as { id: number }).id,
  };
}

describe('a path is checked after it is resolved', () => {
  test('a resolved path is checked for its length and depth', () => {
    const { mkdirs, create, idOf } = start();
    for (const part of [LONG, '/y'.repeat(600)]) {
      assert.equal(mkdirs(part), 'done');
      const path = `/.reserved/.inodes/${idOf(part)}${part}`;
      assert.match(mkdirs(path), /Pathname too long/);
      assert.match(create(path), /Pathname too long/);
    }
  });

  test('a resolved path is checked for the names "." and ".."', () => {
    const { harness, mkdirs, create, rename, idOf } = start();
    mkdirs('/user/eve/file');
    const eve = `/.reserved/.inodes/${idOf('/user')}/eve`;
    const link = formatOutcome(harness.run('alice', CommandKind.CREATE_SYMLINK, { path: `${eve}/..`, target: '/' }));
    const made = [mkdirs(`${eve}/..`), mkdirs(`${eve}/../x`), mkdirs(`${eve}/.`), create(`${eve}/..`), link];
    for (const text of [...made, rename('/user/eve/file', `${eve}/..`)]) assert.match(text, /^InvalidPathException/);
  });
});

describe('a rename', () => {
  for (const [what, part] of [
    ['long', LONG],
    ['deep', '/y'.repeat(900)],
  ] as const) {
    test(`a rename does not make the paths below its target too ${what}, also after a restart`, () => {
      const { harness, mkdirs, rename } = start();
      for (const top of ['/a', '/b', '/c']) mkdirs(top + part);
      assert.equal(rename('/a', `/b${part}/a`), 'done');
      harness.restart();
      assert.match(rename('/b', `/c${part}/b`), /Pathname too long/);
      assert.equal(
        harness.outcome('alice', CommandKind.RENAME, { source: '/b', destination: `/c${part}` }),
        'IOException',
      );
    });

    test(`a rename is not refused for ${what} paths that no longer exist`, () => {
      const { mkdirs, rename, remove } = start();
      for (const top of ['/a', '/b', '/c']) mkdirs(top + part);
      rename('/a', `/b${part}/a`);
      remove(`/b${part}/a`);
      assert.equal(rename('/b', `/c${part}/b`), 'done');
    });
  }
});

test('access times of files with long paths are set only as far as their events fit into one entry', () => {
  const { harness, create, idOf } = start();
  const paths = Array.from({ length: 400 }, (_, i) => `${LONG}/${i % 3}/${i}`);
  for (const path of paths) create(path);
  harness.timeMs += 2 * 3_600_000;
  const touch = () => harness.run('root', CommandKind.TOUCH_ACCESS_TIMES, { inodeIds: paths.map(idOf) });
  assert.deepEqual([touch(), touch()], [260, 140]);
});

test('a mkdirs of many levels takes linear time, and a batch ends when it has changed very many ancestors', () => {
  const harness = NamespaceHarness.made();
  const deep = '/y'.repeat(990);
  const entries = [deep, ...Array.from({ length: 600 }, (_, i) => `${deep}/${i}`)].map((path, i) => {
    const entry = harness.entry('alice', CommandKind.MKDIRS, { path, mode: 0o777, createParent: true });
    return { ...entry, index: entry.index + i };
  });
  const results: unknown[] = [];
  harness.machine.applyBatch(entries, results);
  assert.ok(results.length > 200 && results.length < entries.length, String(results.length));
  assert.equal(harness.machine.tree.root()?.directoryCount, 990 + results.length - 1);
});

describe('limits on names', () => {
  const acl = (name: string) => ({
    path: '/d',
    change: AclChange.MODIFY,
    entries: [{ scope: 0, type: 0, access: 4, name }],
  });

  test('names in an ACL have a limited length, and take no memory after the ACL is removed', () => {
    const { harness, mkdirs } = start();
    mkdirs('/d');
    const { tree } = harness.machine;
    const { count } = tree.names;
    assert.equal(
      harness.outcome('alice', CommandKind.CHANGE_ACL, acl('x'.repeat(513))),
      'HadoopIllegalArgumentException',
    );
    assert.equal(harness.outcome('alice', CommandKind.CHANGE_ACL, acl('stranger')), true);
    assert.match(JSON.stringify(getAclStatus(tree, testCallerOf('alice'), '/d')), /stranger/);
    assert.equal(tree.names.count, count);
  });

  test('owner and group names are limited, and known names still work at the limit', () => {
    const { harness, create } = start();
    create('/f');
    harness.run('alice', CommandKind.SET_PERMISSION, { path: '/f', mode: 0o777 });
    assert.equal(harness.outcome('root', CommandKind.SET_OWNER, { path: '/f', owner: 'x'.repeat(513) }), 'IOException');
    Object.defineProperty(harness.machine.tree.names, 'count', { value: MAX_OWNERS_AND_GROUPS });
    const refused = [
      harness.run('root', CommandKind.SET_OWNER, { path: '/f', group: 'new' }),
      harness.run('bob', CommandKind.MKDIRS, { path: '/d', mode: 0o755 }),
      harness.run('bob', CommandKind.CREATE, { ...FILE, path: '/f' }),
    ];
    for (const result of refused) assert.match(formatOutcome(result), /limit of 262144 owners and groups/);
    assert.equal(create('/g'), 'done');
  });

  test('client names have a limited length', () => {
    const message = { ...FILE, path: '/f', clientName: 'c'.repeat(513) };
    assert.equal(
      NamespaceHarness.made().outcome('alice', CommandKind.CREATE, message),
      'HadoopIllegalArgumentException',
    );
  });
});

describe('extended attributes', () => {
  const large = (path: string, name: string) => ({
    ...{ path, namespace: 0, name, value: new Uint8Array(32_000), flags: 3, limit: 1000 },
  });

  test('the total size of extended attributes is limited, in the store and in a response', () => {
    const { harness, create } = start();
    create('/f');
    let count = 0;
    while (harness.run('alice', CommandKind.SET_XATTR, large('/f', `a${count}`)) === true) count++;
    assert.equal(count, 65);
    const wanted = new Array(100).fill({ namespace: 0, name: 'a0' });
    assert.match(
      formatOutcome(getXAttrs(harness.machine.tree, testCallerOf('alice'), '/f', wanted)),
      /larger than 2097152 bytes/,
    );
  });

  test('extended attributes count toward the limit of a purge, which copies them for snapshots', () => {
    const { harness, create, remove } = start();
    for (let i = 0; i < 40; i++) {
      create(`/s/d/${i}`);
      harness.run('alice', CommandKind.SET_XATTR, large(`/s/d/${i}`, 'a'));
    }
    harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/s' });
    harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/s', name: 's' });
    const purges = (): number => {
      let count = 0;
      for (; harness.machine.state.detachedCount > 0; count++) harness.run('root', CommandKind.PURGE, { limit: 200 });
      return count;
    };
    remove('/s/d');
    assert.ok(purges() >= 3);
    harness.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/s', name: 's' });
    assert.ok(purges() >= 3);
  });
});
