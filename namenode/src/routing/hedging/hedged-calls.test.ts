import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import type { CallContext } from '@rfs/protocol/service';
import * as fc from 'fast-check';
import { type TestGroupNamenode, TestNamenodeGroup } from '../../node/group.fixture.js';
import { HedgedCallDeduplicator } from './hedged-calls.js';
import { RecentSucceededCalls } from './recent-calls.js';

const masked = { perm: 0o755 };
const OUTPUT = { src: '/output', masked, createParent: true };
const PART = { ...OUTPUT, src: '/output/part-0' };
const REMOVAL = { src: '/output', recursive: true };

/** Calls as Hadoop's client does, with a retry count. */
function hadoop(node: TestGroupNamenode): TestGroupNamenode['call'] {
  return (method, request, context) => node.call(method, request, { retryCount: 0, ...context });
}

const exists = (group: TestNamenodeGroup, src: string): boolean =>
  group.node(2).call('getFileInfo', { src }).response?.fs !== undefined;

for (const [version, ids] of [
  ['3.3', [101, 102, 100]],
  ['3.4', [100, 100, 100]],
] as const) {
  for (const isThere of [true, false]) {
    test(`Hadoop ${version}: the late copy of a delete that has found ${isThere ? 'something' : 'nothing'} leaves new output alone`, () => {
      const group = new TestNamenodeGroup();
      if (isThere) hadoop(group.node(1))('mkdirs', OUTPUT);
      assert.equal(hadoop(group.node(2))('delete', REMOVAL, { callId: ids[0] }).response?.result, isThere);
      assert.equal(hadoop(group.node(1))('delete', REMOVAL, { callId: ids[1] }).refusal?.code, 'StandbyException');
      hadoop(group.node(2))('mkdirs', PART, { callId: 200 });
      assert.equal(hadoop(group.node(3))('delete', REMOVAL, { callId: ids[2] }).refusal?.code, 'StandbyException');
      assert.ok(exists(group, '/output'));
    });
  }
}

test('a new leader recognizes a late duplicate of a hedged call, because it received the call itself', () => {
  const group = new TestNamenodeGroup();
  hadoop(group.node(1))('delete', REMOVAL);
  hadoop(group.node(2))('delete', REMOVAL);
  const late = { callId: ++group.lastCall };
  hadoop(group.node(1))('mkdirs', PART);
  group.loseLeader();
  group.elect(group.node(2));
  assert.equal(hadoop(group.node(3))('delete', REMOVAL, late).refusal?.code, 'StandbyException');
  assert.ok(exists(group, '/output'));
});

test('each duplicate of a hedged call that fails gets the real exception, so that the client does not fail over', () => {
  const group = new TestNamenodeGroup();
  group.flows = false;
  const responses = [1, 2, 3].map((id) =>
    hadoop(group.node(id))('setOwner', { src: '/', username: 'eve', groupname: '' }),
  );
  group.flows = true;
  group.commit();
  assert.deepEqual(new Set(responses.map(({ refusal }) => refusal?.code)), new Set(['AccessControlException']));
});

test('a client that does not hedge can make the same change again, also at another namenode', () => {
  const group = new TestNamenodeGroup();
  const mkdirs = (id: number, context: Partial<CallContext> = {}): unknown => {
    const { response, refusal } = hadoop(group.node(id))('mkdirs', OUTPUT, context);
    return response?.result ?? refusal?.code;
  };
  assert.deepEqual([mkdirs(2), mkdirs(2)], [true, true]);
  assert.deepEqual([mkdirs(3), mkdirs(1, { callId: group.lastCall, retryCount: 1 })], ['StandbyException', true]);
  assert.equal(mkdirs(3), true);
  assert.equal(mkdirs(1, { retryCount: -1 }), true, 'the Go client');
  assert.equal(mkdirs(1, { clientId: new Uint8Array(16).fill(9) }), true, 'hdfs-native');
});

test('a call after the call ids have wrapped is later than one before', () => {
  const group = new TestNamenodeGroup();
  const mkdirs = (id: number, callId: number) => hadoop(group.node(id))('mkdirs', OUTPUT, { callId }).refusal?.code;
  const results = [mkdirs(2, 2 ** 31 - 2), mkdirs(3, 2 ** 31 - 1), mkdirs(3, 0)];
  assert.deepEqual(results, [undefined, 'StandbyException', undefined]);
});

test('DFSAdmin can call all namenodes in turn', () => {
  const group = new TestNamenodeGroup();
  const request = { action: SafeModeActionProto.SAFEMODE_ENTER, checked: false };
  for (const id of [1, 2, 3]) {
    assert.deepEqual(hadoop(group.node(id))('setSafeMode', request, { user: 'root' }).response, { result: true });
  }
});

test('equal calls that are all hedged, as by Hadoop 2.10, take effect once each, however late their copies come', async () => {
  const receivers = fc.shuffledSubarray([0, 1, 2], { minLength: 3 });
  await fc.assert(
    fc.property(
      fc.array(receivers, { maxLength: 8 }),
      fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }),
      (orders, choices) => {
        const calls = new HedgedCallDeduplicator(seededRandom(1), 16);
        const effects = orders.map(() => 0);
        // Each connection keeps its order.
        const connections: (() => void)[][] = [[], [], []];
        const running: (() => void)[] = [];
        const step = (): boolean => {
          const busy = [...connections, running].filter((queue) => queue.length > 0);
          busy[choices.next().value! % busy.length]?.shift()?.();
          return busy.length > 0;
        };
        let callId = 0;
        for (const [call, order] of orders.entries()) {
          let hasSucceeded = false;
          for (let attempt = 1; !hasSucceeded; attempt++) {
            assert.ok(attempt <= 2, 'only the first retry comes without a pause');
            let refused = 0;
            const sink = { reply: () => (hasSucceeded = true), fail: () => refused++ };
            for (const receiver of order) {
              const context = {
                user: 'a',
                clientId: new Uint8Array(16),
                callId: callId++,
                retryCount: 0,
              } as CallContext;
              connections[receiver]?.push(() =>
                calls.admit(
                  'delete',
                  REMOVAL,
                  { ...context, receivingNamenode: receiver },
                  sink,
                  (_method, _request, _context, watched) => {
                    effects[call]!++;
                    running.push(() => watched.reply({ result: true }));
                  },
                ),
              );
            }
            while (!hasSucceeded && refused < order.length) assert.ok(step());
          }
        }
        while (step());
        assert.deepEqual(
          effects,
          orders.map(() => 1),
        );
      },
    ),
    { numRuns: 2000 },
  );
});

test('a stream of equal calls at one namenode does not keep a call from another one waiting', () => {
  const calls = new HedgedCallDeduplicator(seededRandom(1), 16);
  const running: (() => void)[] = [];
  const answered: number[] = [];
  let callId = 0;
  const send = (receiver: number): void => {
    const context = { user: 'a', clientId: new Uint8Array(16), callId: callId++, retryCount: 0 } as CallContext;
    const respond = (): void => void answered.push(receiver);
    calls.admit(
      'delete',
      REMOVAL,
      { ...context, receivingNamenode: receiver },
      { reply: respond, fail: respond },
      (...[, , , sink]) => {
        running.push(() => sink.reply({ result: true }));
      },
    );
  };
  for (const receiver of [0, 1, 0]) send(receiver);
  running.shift()?.();
  assert.deepEqual(answered, [0, 1]);
});

test('the table of hedged calls keeps the newest calls and evicts older ones', () => {
  const recent = new RecentSucceededCalls(8);
  const keyOf = (call: number) => ({ high: call, low: call % 3 });
  for (let callId = 0; callId < 100; callId++) {
    recent.set(keyOf(callId), { callId, receiver: -callId | 0 });
    for (let kept = Math.max(0, callId - 7); kept <= callId; kept++) {
      assert.deepEqual(recent.get(keyOf(kept)), { callId: kept, receiver: -kept | 0 });
    }
    assert.equal(recent.get(keyOf(callId - 16)), undefined);
  }
});
