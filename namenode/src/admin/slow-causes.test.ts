import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StepName } from '@rfs/base/slow-operations';
import { type DaemonSlowOperation, findSlowCauses } from './slow-causes.js';

function slow(
  daemon: string,
  step: StepName,
  slowMs: number,
  facts: Partial<DaemonSlowOperation>,
): DaemonSlowOperation {
  return { daemon, step, slowMs, operation: 'create', startMs: 0, tookMs: slowMs, timesMs: {}, ...facts };
}
const write = (peer?: string) => ({ operation: 'writeBlock', block: 'blk_1', volume: '/data/2', peer });
const UPSTREAM = [slow('dn1', 'nextDatanode', 4300, write('dn2')), slow('dn2', 'nextDatanode', 4200, write('dn3'))];
const causesOf = (all: readonly DaemonSlowOperation[]) =>
  findSlowCauses(all, () => true).causes.map(({ text, operations }) => [text, operations]);

test('a pipeline counts once, and is followed to the datanode that was slow itself', () => {
  const last = slow('dn3', 'sync', 4100, { ...write(), isBelowThreshold: true });
  assert.deepEqual(causesOf([...UPSTREAM, last]), [['the sync on dn3:/data/2 took 4.1 s', 1]]);
  assert.deepEqual(causesOf([last]), []);
});

test('the link is the cause if the next datanode has no delay that explains the wait', () => {
  const others = [
    slow('dn3', 'disk', 200, { ...write(), isBelowThreshold: true }),
    slow('dn3', 'disk', 4000, { ...write(), block: 'blk_2', isBelowThreshold: true }),
  ];
  assert.deepEqual(causesOf([...UPSTREAM, ...others]), [
    ['the link from dn2 to dn3, or a pause of dn3, took 4.2 s', 1],
  ]);
});

test('a forwarded call is followed to the leader, and to a journal that was slow at that time', () => {
  const calls = [slow('nn1', 'leader', 2100, {}), slow('nn2', 'journalQuorum', 2000, {})];
  const journal = (startMs: number) => slow('nn3', 'sync', 1900, { operation: 'journalWrite', volume: '/j', startMs });
  assert.deepEqual(causesOf([...calls, journal(50)]), [['the sync of the journal on nn3:/j took 1.9 s', 1]]);
  assert.deepEqual(causesOf([...calls, journal(60_000)])[0], [
    'the wait of nn2 for a majority of the journals took 2.0 s',
    1,
  ]);
});

test('concurrent forwarded calls of one client count once each', () => {
  const calls = ['/a', '/b', '/c'].flatMap((path) => [
    slow('nn1', 'leader', 2100, { path }),
    slow('nn2', 'handler', 2000, { path }),
  ]);
  assert.deepEqual(causesOf(calls), [['the handler of create on nn2 took 2.0 s', 3]]);
});
