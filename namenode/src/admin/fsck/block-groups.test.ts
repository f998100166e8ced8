import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FsckHarness } from './fsck-harness.fixture.js';

const NAME = 'BP-1:blk_-9223372036854775776_1002';

function section(text: string): string[] {
  return text.slice(text.indexOf('Erasure Coded Block Groups:'), text.indexOf('\nFSCK ended')).split('\n').slice(1);
}

test('a block group is listed with its internal blocks, and counted in a section of its own', () => {
  const fsckHarness = new FsckHarness([0, 1]);
  const group = fsckHarness.writeStripedFile('/d/coded');
  group.lose(1, 1);
  group.receive(0, 1);
  const text = fsckHarness.request('path=/d&files=1&blocks=1&racks=1&explain=1');
  assert.ok(text.includes('/d/coded 4196 bytes, erasure-coded: policy=RS-3-2-1k, 1 block(s):  Under replicated'), text);
  assert.ok(text.includes(`${NAME}. Target Replicas is 5 but found 4 live replica(s)`), text);
  assert.ok(text.includes('what happened: 4 of 5 internal blocks are known.'), text);
  assert.ok(text.includes('blk_-9223372036854775774:/r0/10.0.0.2:9866, blk_-9223372036854775773:'), text);
  assert.match(text, /Replicated Blocks:\n Total size:\t60 B\n Total files:\t2\n/);
  assert.deepEqual(section(text), [
    ' Total size:\t4196 B',
    ' Total files:\t1',
    ' Total block groups (validated):\t1 (avg. block group size 4196 B)',
    ' Minimally erasure-coded block groups:\t1 (100.0 %)',
    ' Over-erasure-coded block groups:\t0 (0.0 %)',
    ' Under-erasure-coded block groups:\t1 (100.0 %)',
    ' Unsatisfactory placement block groups:\t0 (0.0 %)',
    ' Average block group size:\t4.0',
    ' Missing block groups:\t\t0',
    ' Corrupt block groups:\t\t0',
    ' Missing internal blocks:\t1 (20.0 %)',
    ' Blocks queued for replication:\t0',
  ]);
  assert.match(text, /is HEALTHY$/);
});

test('fsck reports a block group with too few internal blocks as missing, or as corrupt if an internal block is corrupt', () => {
  const fsckHarness = new FsckHarness([0, 1]);
  const group = fsckHarness.writeStripedFile('/d/coded');
  for (const blockIndex of [0, 3, 4]) group.lose(blockIndex, blockIndex);
  const missing = fsckHarness.request('path=/d/coded&files=1&blocks=1&explain=1');
  assert.ok(missing.includes(`0. ${NAME} len=4196 MISSING! Live_repl=2\n`), missing);
  assert.ok(missing.includes('only 2 good internal blocks are left of the 3 that a reader needs'), missing);
  assert.deepEqual(section(missing).slice(4, 7), [
    '  UNRECOVERABLE BLOCK GROUPS:\t1 (100.0 %)',
    '  CORRUPT FILES:\t1',
    '  MISSING BLOCK GROUPS:\t1',
  ]);
  assert.match(missing, /is CORRUPT$/);
  assert.ok(fsckHarness.request('path=/&listcorruptfileblocks=1').includes('blk_-9223372036854775776\t'));
  group.spoil(1, 1);
  assert.ok(section(fsckHarness.request('path=/d/coded')).includes('  CORRUPT BLOCK GROUPS: \t1'));
});

test('a group is found by the name of one of its internal blocks', () => {
  const fsckHarness = new FsckHarness([0, 1]);
  fsckHarness.writeStripedFile('/d/coded');
  const text = fsckHarness.request('path=/&blockId=blk_-9223372036854775773');
  assert.ok(text.includes('Block belongs to: /d/coded\nNo. of Expected Replica: 5\nNo. of live Replica: 5\n'), text);
});

test('a parity mismatch makes the file corrupt, and the explanation names the suspect', () => {
  const fsckHarness = new FsckHarness([0, 1]);
  const group = fsckHarness.writeStripedFile('/d/coded');
  fsckHarness.cluster.parity.set(0, { mismatches: [{ groupId: group.id, suspect: 1 }], consistent: [] });
  fsckHarness.cluster.heartbeat(0);
  const text = fsckHarness.request('path=/d&explain=1');
  assert.ok(text.includes(`/d/coded:  Block group ${NAME} has parity that does not match its data.`), text);
  assert.ok(
    text.includes('The other internal blocks are consistent without blk_-9223372036854775775 on 10.0.0.1:9866'),
    text,
  );
  assert.match(text, /with a parity mismatch:\t1\n.*is CORRUPT$/s);
});

test('fsck reports a block group if one rack stores more internal blocks than the group can lose', () => {
  const fsckHarness = new FsckHarness([0, 1], 2, 2);
  fsckHarness.writeStripedFile('/d/coded', 2);
  const text = fsckHarness.request('path=/d/coded');
  assert.ok(text.includes(`Block group ${NAME} has more internal blocks on one rack than it can lose.`), text);
  assert.match(text, /Block groups that depend on one rack:\t1\n/);
});
