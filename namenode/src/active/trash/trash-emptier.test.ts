import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trashCheckpointName } from '@rfs/base/java-text';
import { silentLogger } from '@rfs/base/log';
import { MIRROR_TARGET_XATTR } from '@rfs/protocol/attributes';
import { type TestGroupNamenode, TestNamenodeGroup } from '../../node/group.fixture.js';
import { TrashEmptier, type TrashSettings } from './trash-emptier.js';

const MINUTE_MS = 60_000;
const ROOT = { user: 'root' };

/**
 * Three namenodes, each with its emptier. The trash is kept for three minutes, and a checkpoint is made every minute.
 */
function setUp(settings: Partial<TrashSettings> = {}) {
  const group = new TestNamenodeGroup();
  const { clock } = group;
  // A little later than a full minute, like a real clock after a timer has fired.
  clock.advance(MINUTE_MS - (clock.nowMs() % MINUTE_MS) + 5);
  const whole = {
    retentionMs: 3 * MINUTE_MS,
    checkpointMs: MINUTE_MS,
    cleansRoots: false,
    homes: '/user',
    besideSnapshots: true,
    ...settings,
  };
  const emptiers = group.nodes.map((node) => {
    const deps = {
      service: node.services.calls.queued,
      group: node,
      machine: node.machine,
      clock,
      defer: setImmediate,
      log: silentLogger,
      user: 'root',
    };
    return new TrashEmptier(deps, whole);
  });
  for (const emptier of emptiers) emptier.start();
  return { group, clock, emptiers };
}

/** Makes a directory and those above it, which everybody may change. */
function make(node: TestGroupNamenode, path: string, context = ROOT): void {
  const names = path.split('/');
  for (let depth = 2; depth <= names.length; depth++) {
    const request = { src: names.slice(0, depth).join('/'), masked: { perm: 0o777 }, createParent: false };
    assert.equal(node.call('mkdirs', request, context).response?.result, true, path);
  }
}

function names(node: TestGroupNamenode, path: string): string[] {
  const request = { src: path, startAfter: new Uint8Array(0), needLocation: false };
  const entries = node.call('getListing', request, ROOT).response?.dirList?.partialListing ?? [];
  return entries.map((entry) => Buffer.from(entry.path).toString());
}

/** Advances the time by a minute and lets the due work finish. It needs some more turns than there are home directories. */
async function minute({ clock }: TestNamenodeGroup): Promise<void> {
  clock.advance(MINUTE_MS);
  for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
}

test('the trash is checkpointed at the next interval boundary, and the checkpoint is deleted when it expires', async () => {
  const { group } = setUp();
  const node = group.node(1);
  for (const user of ['ann', 'bob']) make(node, `/user/${user}/.Trash/Current/f`);
  make(node, '/user/eve');
  await minute(group);
  for (const user of ['ann', 'bob']) {
    const [first, ...others] = names(node, `/user/${user}/.Trash`);
    assert.match(first ?? '', /^\d{12}$/);
    assert.deepEqual([names(node, `/user/${user}/.Trash/${first}`), others], [['f'], []]);
  }
  make(node, '/user/ann/.Trash/Current/g');
  for (let i = 0; i < 3; i++) await minute(group);
  assert.equal(names(node, '/user/ann/.Trash').length, 1, 'the younger one stays');
  assert.deepEqual(names(node, '/user/bob/.Trash'), []);
  assert.deepEqual(names(node, '/user'), ['ann', 'bob', 'eve']);
});

test('a trash in the target of a mirror is left alone, unless it is at the top and therefore not mirrored', async () => {
  for (const [src, isLeft] of [
    ['/user', true],
    ['/user/ann', false],
  ] as const) {
    const { group } = setUp();
    const node = group.node(1);
    make(node, '/user/ann/.Trash/Current/f');
    const xAttr = { ...MIRROR_TARGET_XATTR, value: Buffer.from('hdfs://main/user') };
    assert.ok(node.call('setXAttr', { src, xAttr, flag: 1 }, ROOT).response);
    await minute(group);
    assert.equal(names(node, '/user/ann/.Trash').join() === 'Current', isLeft);
  }
});

test('the trash of snapshottable directories is emptied too, if it is switched on', async () => {
  for (const besideSnapshots of [true, false]) {
    const { group } = setUp({ besideSnapshots });
    const node = group.node(1);
    make(node, '/d/.Trash/ann/Current/d/f');
    node.call('allowSnapshot', { snapshotRoot: '/d' }, ROOT);
    await minute(group);
    assert.equal(names(node, '/d/.Trash/ann').includes('Current'), !besideSnapshots);
    for (let i = 0; i < 3; i++) await minute(group);
    assert.equal(names(node, '/d/.Trash/ann').length, besideSnapshots ? 0 : 1);
  }
});

test('a new leader continues emptying the trash where the previous leader stopped', async () => {
  const { group, emptiers } = setUp();
  make(group.node(1), '/user/ann/.Trash/Current/f');
  await minute(group);
  emptiers[0]!.close();
  group.elect(group.node(2));
  assert.equal(names(group.node(2), '/user/ann/.Trash').length, 1);
  for (let i = 0; i < 4; i++) await minute(group);
  assert.deepEqual(names(group.node(2), '/user/ann/.Trash'), []);
});

test('a checkpoint from a client whose clock or time zone is behind is kept as long as the others', async () => {
  const { group, clock } = setUp();
  const name = trashCheckpointName(clock.nowMs() - 480 * MINUTE_MS);
  make(group.node(1), `/user/ann/.Trash/${name}/f`);
  for (let i = 0; i < 2; i++) await minute(group);
  assert.deepEqual(names(group.node(1), '/user/ann/.Trash'), [name]);
  for (let i = 0; i < 2; i++) await minute(group);
  assert.deepEqual(names(group.node(1), '/user/ann/.Trash'), []);
});

test('a second checkpoint in the same second gets a number, and other entries stay unless configured', async () => {
  for (const cleansRoots of [false, true]) {
    const { group, clock } = setUp({ cleansRoots });
    const node = group.node(1);
    const taken = trashCheckpointName(clock.nowMs() + MINUTE_MS);
    for (const name of ['Current', taken, 'notes']) make(node, `/user/ann/.Trash/${name}`);
    await minute(group);
    assert.deepEqual(names(node, '/user/ann/.Trash'), [taken, `${taken}-1`, ...(cleansRoots ? [] : ['notes'])]);
  }
});

test('without a trash nothing happens, and a checkpoint interval that is too long is shortened', async () => {
  for (const [settings, isCheckpointed] of [
    [{ retentionMs: 0 }, false],
    [{ retentionMs: MINUTE_MS, checkpointMs: 5 * MINUTE_MS }, true],
    [{ retentionMs: MINUTE_MS, checkpointMs: 0 }, true],
  ] as const) {
    const { group } = setUp(settings);
    make(group.node(1), '/user/ann/.Trash/Current/f');
    await minute(group);
    assert.equal(!names(group.node(1), '/user/ann/.Trash').includes('Current'), isCheckpointed);
  }
});

test('the trash emptier deletes only what the user may delete, even in a trash named after a superuser', async () => {
  const { group } = setUp();
  const node = group.node(1);
  const eve = { user: 'eve' };
  make(node, '/d/.Trash');
  make(node, '/user');
  node.call('allowSnapshot', { snapshotRoot: '/d' }, ROOT);
  for (const trash of ['/user/eve/.Trash', '/d/.Trash/root']) {
    make(node, '/d/shared/of-ann/data', { user: 'ann' });
    node.call('setPermission', { src: '/d/shared/of-ann', permission: { perm: 0o700 } }, ROOT);
    make(node, `${trash}/Current`, eve);
    assert.equal(node.call('rename', { src: '/d/shared', dst: `${trash}/Current/shared` }, eve).response?.result, true);
  }
  await minute(group);
  const [kept] = names(node, '/user/eve/.Trash');
  make(node, '/user/eve/.Trash/Current/own', eve);
  for (let i = 0; i < 5; i++) await minute(group);
  assert.deepEqual(names(node, '/user/eve/.Trash'), [kept]);
  for (const checkpoint of [`/user/eve/.Trash/${kept}`, '/d/.Trash/root/Current']) {
    assert.deepEqual(names(node, `${checkpoint}/shared/of-ann`), ['data']);
  }
});
