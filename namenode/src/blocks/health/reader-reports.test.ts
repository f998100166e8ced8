import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid } from '../cluster.fixture.js';

const FIRST = 2 ** 30 + 1;

/** One datanode with the replicas of `count` blocks. */
function start(count: number) {
  const cluster = new BlockManagerHarness().start(1).lead();
  const ids = Array.from({ length: count }, (_, index) => FIRST + index);
  for (const id of ids) cluster.write(id, 1, 0);
  const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
  const report = (id: number, user: string, stamp = 1001) =>
    cluster.blocks.readerReports.add(
      datanode,
      { id: id as BlockId, stamp: stamp as GenerationStamp, lengthBytes: 100 },
      user,
    );
  return { cluster, ids, report };
}

test('a replica that readers report is verified once, and counts as good meanwhile', () => {
  const { cluster, report } = start(2);
  for (const user of ['ann', 'eve']) report(FIRST, user);
  report(FIRST + 1, 'eve', 1000);
  report(FIRST + 2, 'eve');
  assert.equal(cluster.blocks.locations(FIRST as BlockId, undefined)?.corrupt, false);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(0)], [[FIRST], []]);
  report(FIRST, 'ann');
  assert.deepEqual(cluster.verifies(0), [FIRST]);
});

test('the reports of one user are paced and bounded, and do not hold up those of another', () => {
  const { cluster, ids, report } = start(200);
  for (const id of ids.slice(1)) report(id, 'eve');
  report(FIRST, 'ann');
  const rounds = Array.from({ length: 30 }, () => cluster.verifies(0));
  assert.ok(rounds.every(({ length }) => length <= 8));
  assert.ok(rounds[1]?.includes(FIRST));
  assert.equal(rounds.flat().length, 8 + 128);
});
