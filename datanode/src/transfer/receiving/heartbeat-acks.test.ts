import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { OpWriteBlockProto } from '@rfs/protocol/messages';
import { acceptsHeartbeatAcks, HeartbeatAcks } from './heartbeat-acks.js';

test("only the first datanode sends heartbeat acks, and only to Hadoop's client and rfs's", () => {
  const accepts = (clientName: string, pipelineSize: number, targets: number) =>
    acceptsHeartbeatAcks({ header: { clientName }, pipelineSize, targets: new Array(targets) } as OpWriteBlockProto);
  assert.deepEqual(
    [2, 1, 0].map((targets) => accepts('DFSClient_1', 3, targets)),
    [true, false, false],
  );
  assert.equal(accepts('DFSClient_1', 1, 0), true);
  assert.equal(accepts('go-hdfs-1', 2, 1), false, 'this client does not count the first datanode');
});

test('heartbeat acks are sent while an ack is late, until the deadline', () => {
  const clock = new VirtualClock();
  let sent = 0;
  const source = { owesAck: true, sendHeartbeatAck: () => void sent++ };
  const heartbeats = new HeartbeatAcks(clock, 10_000, source);
  const sentWithin = (ms: number): number => {
    sent = 0;
    clock.advance(ms);
    return sent;
  };
  heartbeats.packetReceived();
  assert.deepEqual([1000, 1000, 8000, 60_000].map(sentWithin), [0, 1, 8, 0]);
  heartbeats.postponeDeadline();
  assert.deepEqual([1000, 60_000].map(sentWithin), [1, 8]);
  heartbeats.packetAcknowledged();
  assert.deepEqual([1000, 1000].map(sentWithin), [0, 1]);
  source.owesAck = false;
  assert.equal(sentWithin(60_000), 0);
});
