import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import type { OpWriteBlockProto } from '@rfs/protocol/messages';
import { HEARTBEAT_SEQNO } from '@rfs/protocol/transfer';
import { DownstreamDatanode } from './downstream.js';
import { SilentSuccessorMonitor } from './silent-successors.js';

function isDropped({
  waitedMs = 2000,
  datanodeUuid = 'next',
  alternatives = 3,
  pipelineSize = 3,
  clientName = 'DFSClient_1',
}): boolean {
  const clock = new VirtualClock();
  const monitor = new SilentSuccessorMonitor(clock, silentLogger);
  const request = { header: { clientName }, pipelineSize, targets: [{ id: { datanodeUuid: 'next' } }] };
  let drops = 0;
  monitor.watch(request as OpWriteBlockProto, { awaitedSinceMs: clock.monotonicMs(), destroy: () => drops++ });
  clock.advance(waitedMs);
  monitor.drop([{ datanodeUuid, alternatives }]);
  return drops > 0;
}

test('a successor is dropped only if it is overdue, silent and replaceable, and the writer can recover', () => {
  assert.equal(isDropped({}), true);
  for (const other of [
    { waitedMs: 1999 },
    { datanodeUuid: 'last' },
    { alternatives: 2 },
    { pipelineSize: 2 },
    { clientName: 'go-hdfs-1' },
  ])
    assert.equal(isDropped(other), false, JSON.stringify(other));
});

test('a successor is not overdue while only heartbeats await their acks', () => {
  const connection = { context: { clock: new VirtualClock() }, send: () => undefined };
  const successor = new DownstreamDatanode(connection as never, 60_000, undefined as never);
  const awaitedAfter = (seqno: number): number => {
    successor.forward({ seqno, lengthBytes: 0, retain: () => undefined } as never);
    return successor.awaitedSinceMs;
  };
  assert.deepEqual([HEARTBEAT_SEQNO, 0].map(awaitedAfter), [Number.POSITIVE_INFINITY, 0]);
});
