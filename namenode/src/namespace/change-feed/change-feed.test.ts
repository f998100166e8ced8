import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { NamespaceHarness } from '../harness.fixture.js';
import {
  AclChange,
  type ChangeFeedEvent,
  ChangeFeedRowReader,
  CommandKind,
  FeedEventKind,
  findChangeFeedRow,
  nextChangeFeedRow,
  oldestEventLogIndex,
} from '../index.js';

const KINDS = new Map<number, string>(Object.entries(FeedEventKind).map(([name, kind]) => [kind, name.toLowerCase()]));
const file = { mode: 0o644, clientName: 'c', flags: 3, createParent: true, replication: 1, blockSizeBytes: 1000 };
const storage = { datanodeUuid: 'dn', storageId: 'DS' };

function eventsOf({ machine: { tree } }: NamespaceHarness, from = 1): ChangeFeedEvent[] {
  const events: ChangeFeedEvent[] = [];
  let found = findChangeFeedRow(tree, from) ?? nextChangeFeedRow(tree, from);
  for (; found !== undefined; found = nextChangeFeedRow(tree, found.first)) {
    const row = new ChangeFeedRowReader(found.first, found.value, tree.names);
    while (row.step()) events.push(row.event());
  }
  return events.filter(({ index }) => index >= from);
}

/** Index, kind, path and destination of each event. */
function eventLines(harness: NamespaceHarness, from?: number): string[] {
  return eventsOf(harness, from).map(({ index, kind, path, details: { destination } }) =>
    [index, KINDS.get(kind), path, destination].filter((fact) => fact !== undefined).join(' '),
  );
}

/** Creates a file with one block. */
function write(harness: NamespaceHarness, path: string, lengthBytes = 9): void {
  harness.run('root', CommandKind.CREATE, { ...file, path });
  const named = { path, fileId: 0, clientName: 'c' };
  const block = harness.run('root', CommandKind.ADD_BLOCK, { ...named, targets: [storage], minimal: [] });
  const { id, stamp } = block as { readonly id: number; readonly stamp: number };
  const last = { blockId: id, stamp, lengthBytes };
  harness.run('root', CommandKind.COMPLETE, { ...named, last, minimal: [last] });
}

describe('the feed of changes', () => {
  test('the change feed has an event for every user-visible change, and none for a refused operation', () => {
    const harness = NamespaceHarness.made();
    const start = harness.log.length + 1;
    harness.run('root', CommandKind.MKDIRS, { path: '/a/b', mode: 0o755 });
    write(harness, '/a/b/f');
    write(harness, '/a/b/g');
    harness.run('root', CommandKind.CONCAT, { target: '/a/b/f', sources: ['/a/b/g'] });
    harness.run('root', CommandKind.CREATE_SYMLINK, { path: '/l', target: '/a' });
    harness.run('root', CommandKind.RENAME, { source: '/a/b', destination: '/c' });
    harness.run('root', CommandKind.RENAME, { source: '/missing', destination: '/d' });
    harness.run('bob', CommandKind.SET_PERMISSION, { path: '/c', mode: 0o777 });
    harness.run('root', CommandKind.SET_PERMISSION, { path: '/', mode: 0o755 });
    harness.run('root', CommandKind.TRUNCATE, { path: '/c/f', newLengthBytes: 9, clientName: 'c', storages: [] });
    write(harness, '/c/f');
    harness.run('root', CommandKind.RENAME2, { source: '/c/f', destination: '/l2' });
    harness.run('root', CommandKind.DELETE, { path: '/c', recursive: true });
    const lines = eventLines(harness, start).map((line) => line.replace(/^\d+ /, ''));
    assert.deepEqual(lines, [
      'mkdir /a',
      'mkdir /a/b',
      'create /a/b/f',
      'close /a/b/f',
      'create /a/b/g',
      'close /a/b/g',
      'append /a/b/f',
      'delete /a/b/g',
      'close /a/b/f',
      'symlink /l',
      'rename /a/b /c',
      'permission /',
      'truncate /c/f',
      'create /c/f',
      'close /c/f',
      'rename /c/f /l2',
      'delete /c',
    ]);
  });

  test('a change event carries the new attribute values', () => {
    const harness = NamespaceHarness.made();
    harness.run('root', CommandKind.MKDIRS, { path: '/d', mode: 0o750 });
    const entries = [{ scope: 1, type: 0, access: 6, name: 'bob' }];
    harness.run('root', CommandKind.CHANGE_ACL, { path: '/d', change: AclChange.MODIFY, entries });
    const start = harness.log.length + 1;
    write(harness, '/d/f', 12);
    harness.run('root', CommandKind.SET_OWNER, { path: '/d/f', owner: 'alice' });
    harness.run('root', CommandKind.SET_TIMES, { path: '/d/f', accessTimeMs: 5 });
    harness.run('root', CommandKind.SET_REPLICATION, { path: '/d/f', replication: 2 });
    harness.run('root', CommandKind.SET_QUOTA, { path: '/d', namespaceQuota: 8 });
    const xattr = { path: '/d/f', namespace: 0, name: 'a' };
    harness.run('root', CommandKind.SET_XATTR, { ...xattr, flags: 1, limit: 2, value: Uint8Array.of(1) });
    harness.run('root', CommandKind.REMOVE_XATTR, xattr);
    const details = eventsOf(harness, start).map((event) => event.details);
    const access = { mode: 0o640, owner: 'root', group: 'supergroup' };
    const acl = [
      { scope: 0, type: 0, access: 6, name: 'bob' },
      { scope: 0, type: 1, access: 5, name: '' },
    ];
    assert.deepEqual(details, [
      { ...access, replication: 1, blockSizeBytes: 1000 },
      { mode: 0o640, acl },
      { lengthBytes: 12, block: 1073741825 },
      { owner: 'alice' },
      { atimeMs: 5 },
      { replication: 2 },
      { namespaceQuota: 8, spaceQuotaBytes: -1, storageType: 0 },
      { xattr: { namespace: 0, name: 'a', value: Uint8Array.of(1) } },
      { xattr: { namespace: 0, name: 'a', value: new Uint8Array(0) } },
    ]);
  });

  test('old events are removed by size and by age, and the rest stays complete', () => {
    const harness = NamespaceHarness.made();
    harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, eventBytes: 20_000 });
    const made: string[] = [];
    const make = (count: number): void => {
      for (let i = 0; i < count; i++) {
        const path = `/d${made.length}/${'x'.repeat(50)}`;
        harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755 });
        made.push(`mkdir ${path}`);
      }
    };
    make(1000);
    const oldest = oldestEventLogIndex(harness.machine.tree) as number;
    assert.ok(oldest > 500 && oldest < 900, `the oldest is ${oldest}`);
    const kept = eventLines(harness).filter((line) => line.endsWith('x'));
    assert.deepEqual(
      kept.map((line) => line.replace(/^\d+ /, '')),
      made.slice(-kept.length),
    );
    assert.equal(kept.length, harness.log.length - oldest + 1);

    harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, eventMs: 100 });
    harness.timeMs += 50_000;
    make(200);
    assert.ok((oldestEventLogIndex(harness.machine.tree) as number) > oldest + 300);
  });

  test('a long path costs its length only once, however many directories are made along it', () => {
    const harness = NamespaceHarness.made();
    harness.run('root', CommandKind.MKDIRS, { path: '/abcdefg'.repeat(900), mode: 0o755 });
    const last = eventsOf(harness).at(-1) as ChangeFeedEvent;
    assert.equal(last.path, '/abcdefg'.repeat(900));
    assert.ok((findChangeFeedRow(harness.machine.tree, last.index)?.value.length ?? 0) < 30_000);
  });
});
