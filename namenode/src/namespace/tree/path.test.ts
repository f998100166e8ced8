import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Failure } from '@rfs/base/failure';
import { scanBlockRedundancies } from '../block-scan/scan.fixture.js';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import {
  CommandKind,
  checkPathLength,
  getContentSummary,
  getFileInfo,
  getListing,
  isValidPathName,
  SubtreeAccessScan,
} from '../index.js';
import { formatPermissionMode } from '../permissions/modes.js';

const file = { mode: 0o644, clientName: 'c', flags: 1, createParent: true, replication: 1, blockSizeBytes: 1000 };

function text(reply: unknown): string {
  return reply instanceof Failure ? `${reply.code}: ${reply.message}` : `no refusal but ${JSON.stringify(reply)}`;
}

describe('names and paths', () => {
  test('the valid names are the same as in HDFS', () => {
    for (const good of ['/', '/a', '/a/', '/a b/%/+/ü', '/.snapshotx', '/a..b', '/.reserved/.inodes/1/..']) {
      assert.equal(isValidPathName(good), true, good);
    }
    for (const bad of ['', 'a', '/a/../b', '/.', '/a//b', '/a:b', '/..'])
      assert.equal(isValidPathName(bad), false, bad);
    assert.equal(checkPathLength('/a', 'create'), undefined);
    assert.match(checkPathLength(`/${'a'.repeat(8000)}`, 'create')?.message ?? '', /^create: Pathname too long/);
    assert.match(checkPathLength('/a'.repeat(1001), 'rename')?.message ?? '', /8000 characters, 1000 levels/);
  });

  test('limits of names and directories are enforced with HDFS’s messages', () => {
    const harness = NamespaceHarness.made();
    const long = `/${'ü'.repeat(128)}`;
    assert.match(
      text(harness.run('alice', CommandKind.MKDIRS, { path: long, mode: 0o755 })),
      /^PathComponentTooLongException: The maximum path component name limit of ü+ in directory \/ is exceeded: limit=255 length=256$/,
    );
    harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, maxDirectoryItems: 1 });
    assert.equal(harness.run('alice', CommandKind.MKDIRS, { path: '/one', mode: 0o755 }), true);
    assert.equal(
      text(harness.run('alice', CommandKind.MKDIRS, { path: '/two', mode: 0o755 })),
      'MaxDirectoryItemsExceededException: The directory item limit of / is exceeded: limit=1 items=1',
    );
    assert.match(
      text(harness.run('alice', CommandKind.MKDIRS, { path: '/.reserved', mode: 0 })),
      /is reserved and cannot/,
    );
  });

  test('an inode is found by its id, and so are paths below and above it', () => {
    const harness = NamespaceHarness.made();
    harness.run('alice', CommandKind.CREATE, { ...file, path: '/a/b/f' });
    const { tree } = harness.machine;
    const root = testCallerOf('root');
    const directory = getFileInfo(tree, root, '/a/b');
    assert.ok(directory !== undefined && !(directory instanceof Failure));
    const found = getFileInfo(tree, root, `/.reserved/.inodes/${directory.id}/f`);
    assert.ok(found !== undefined && !(found instanceof Failure));
    assert.equal(found.kind, 2);
    const above = getFileInfo(tree, root, `/.reserved/.inodes/${found.id}/..`);
    assert.deepEqual(above, directory);
    assert.match(
      text(getFileInfo(tree, root, '/.reserved/.inodes/99999')),
      /^FileNotFoundException: File for given inode/,
    );
    assert.match(text(getFileInfo(tree, root, '/.reserved/.inodes/x')), /^FileNotFoundException: Invalid inode path/);
  });

  test('a reserved path is a directory without an id', () => {
    const found = getFileInfo(NamespaceHarness.made().machine.tree, testCallerOf('root'), '/.reserved');
    assert.ok(found !== undefined && !(found instanceof Failure));
    assert.deepEqual([found.kind, found.id, found.mode], [1, -1, 0o1770]);
  });
});

describe('permissions', () => {
  test('permission errors have the same text as in HDFS', () => {
    const harness = NamespaceHarness.made({}, 0o755);
    harness.run('root', CommandKind.MKDIRS, { path: '/home', mode: 0o1777 });
    assert.equal(
      text(harness.run('bob', CommandKind.MKDIRS, { path: '/x', mode: 0o755 })),
      'AccessControlException: Permission denied: user=bob, access=WRITE, inode="/":root:supergroup:drwxr-xr-x',
    );
    harness.run('alice', CommandKind.MKDIRS, { path: '/home/alice', mode: 0o700 });
    assert.equal(
      text(harness.run('bob', CommandKind.CREATE, { ...file, path: '/home/alice/f' })),
      'AccessControlException: Permission denied: user=bob, access=EXECUTE, inode="/home/alice":alice:supergroup:drwx------',
    );
    assert.equal(
      text(harness.run('bob', CommandKind.DELETE, { path: '/home/alice', recursive: true })),
      'AccessControlException: Permission denied by sticky bit: user=bob, path="/home/alice":alice:supergroup:drwx------, ' +
        'parent="/home":root:supergroup:drwxrwxrwt',
    );
    assert.equal(
      text(harness.run('bob', CommandKind.SET_PERMISSION, { path: '/home/alice', mode: 0o777 })),
      'AccessControlException: Permission denied. user=bob is not the owner of inode=/home/alice',
    );
    assert.equal(
      text(harness.run('alice', CommandKind.SET_OWNER, { path: '/home/alice', owner: 'bob' })),
      'AccessControlException: User alice is not a super user (non-super user cannot change owner).',
    );
    assert.equal(
      text(harness.run('alice', CommandKind.SET_OWNER, { path: '/home/alice', group: 'others' })),
      'AccessControlException: User alice does not belong to others',
    );
    harness.run('alice', CommandKind.CREATE, { ...file, path: '/home/f' });
    assert.equal(
      text(harness.run('alice', CommandKind.MKDIRS, { path: '/home/f/below', mode: 0o755 })),
      'ParentNotDirectoryException: /home/f (is not a directory)',
    );
    assert.equal(
      text(getListing(harness.machine.tree, testCallerOf('alice'), '/home/f/below', '')),
      'AccessControlException: /home/f (is not a directory)',
    );
    assert.equal(formatPermissionMode(0o1770), 'rwxrwx--T');
  });

  test('permissions are not checked when they are switched off, and changes are refused in safe mode', () => {
    const harness = NamespaceHarness.made({}, 0o755);
    harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, permissionsEnabled: false });
    assert.equal(harness.run('bob', CommandKind.MKDIRS, { path: '/x', mode: 0o755 }), true);
    assert.equal(harness.run('root', CommandKind.SET_SAFE_MODE, { on: true }), true);
    assert.match(
      text(harness.run('bob', CommandKind.MKDIRS, { path: '/y', mode: 0o755 })),
      /^SafeModeException: Cannot create directory \/y. Name node is in safe mode.\nIt was turned on manually/,
    );
    harness.restart();
    assert.equal(harness.machine.state.safeMode, true);
    assert.equal(harness.run('root', CommandKind.SET_SAFE_MODE, { on: false }), false);
  });
});

describe('large directories', () => {
  function filled(files: number): NamespaceHarness {
    const harness = NamespaceHarness.made();
    harness.run('alice', CommandKind.MKDIRS, { path: '/big/deep/er', mode: 0o755 });
    const entries = Array.from({ length: files }, (_, i) =>
      harness.entry('alice', CommandKind.CREATE, { ...file, path: `/big/deep/f${String(i).padStart(5, '0')}` }),
    ).map((entry, i) => ({ ...entry, index: harness.log.length + 1 + i }));
    harness.apply(entries);
    return harness;
  }

  test('large directories are listed in pages that contain the number of remaining entries', () => {
    const { tree } = filled(2500).machine;
    const caller = testCallerOf('alice');
    const names: string[] = [];
    const remaining: number[] = [];
    for (let after = ''; ; after = names.at(-1) as string) {
      const page = getListing(tree, caller, '/big/deep', after);
      assert.ok(page !== undefined && !(page instanceof Failure));
      names.push(...page.entries.map(({ name }) => name));
      remaining.push(page.remaining);
      if (page.remaining === 0) break;
    }
    assert.equal(names.length, 2501);
    assert.deepEqual(names, names.toSorted());
    assert.deepEqual(remaining, [1501, 1, 0]);
  });

  test('large deleted trees disappear at once for all clients, and are purged in commands of limited size', () => {
    const harness = filled(3000);
    const { machine } = harness;
    const blockless = machine.state.blockCount;
    assert.equal(harness.run('alice', CommandKind.DELETE, { path: '/big', recursive: true }), true);
    assert.equal(machine.tree.root()?.fileCount, 0);
    assert.equal(getFileInfo(machine.tree, testCallerOf('root'), '/big'), undefined);
    assert.equal(machine.tree.byId(16390), undefined);
    let commands = 0;
    while (harness.run('root', CommandKind.PURGE, { limit: 500 }) !== 0) commands++;
    assert.ok(commands >= 6 && commands < 12, `${commands} commands`);
    assert.equal(machine.leases.fileCount, 0);
    assert.equal(machine.state.blockCount, blockless);
    assert.deepEqual(harness.rows().filter((row) => /^1[0-4]/.test(row)).length, 1, 'only the root is left');
  });

  test('the permissions of a large tree are checked in slices before a recursive delete', () => {
    const harness = filled(5000);
    harness.run('alice', CommandKind.SET_PERMISSION, { path: '/big', mode: 0o777 });
    harness.run('alice', CommandKind.SET_PERMISSION, { path: '/big/deep', mode: 0o777 });
    const removal = { path: '/big', recursive: true };
    assert.equal(text(harness.run('bob', CommandKind.DELETE, removal)).split(':')[0], 'RetriableException');
    const { tree } = harness.machine;
    const big = tree.byId(16386);
    assert.ok(big?.kind === 1);
    const scan = new SubtreeAccessScan(tree, harness.store, testCallerOf('bob'), big, '/big', 7, 'removal');
    let slices = 1;
    while (!scan.step(1000)) slices++;
    assert.ok(slices >= 5);
    assert.equal(scan.refusal, undefined);
    assert.equal(
      harness.run('bob', CommandKind.DELETE, {
        ...removal,
        subtreeCheck: { inodeId: big.id, appliedIndex: harness.machine.appliedIndex },
      }),
      true,
    );
  });

  test('every directory has subtree totals, for callers who may read the whole subtree', () => {
    const harness = filled(10);
    const { tree } = harness.machine;
    const summary = getContentSummary(tree, harness.store, testCallerOf('root'), '/big');
    assert.ok(!(summary instanceof Failure) && 'fileCount' in summary);
    assert.deepEqual([summary.fileCount, summary.directoryCount], [10, 3]);
    harness.run('alice', CommandKind.SET_PERMISSION, { path: '/big/deep/er', mode: 0o700 });
    const requested = getContentSummary(tree, harness.store, testCallerOf('bob'), '/big');
    assert.ok(!(requested instanceof Failure) && 'scan' in requested);
    assert.equal(requested.scan.step(100), true);
    assert.match(text(requested.scan.refusal), /user=bob, access=READ_EXECUTE, inode="\/big\/deep\/er":alice/);
  });

  test('all blocks of a large tree are scanned for the block map, slice by slice', () => {
    const harness = filled(20);
    for (let i = 0; i < 20; i++) {
      const block = { fileId: 0, clientName: 'c', targets: [{ datanodeUuid: 'd', storageId: 's' }], minimal: [] };
      harness.run('alice', CommandKind.ADD_BLOCK, { ...block, path: `/big/deep/f${String(i).padStart(5, '0')}` });
    }
    assert.equal(scanBlockRedundancies(harness, 7).size, 20);
  });
});
