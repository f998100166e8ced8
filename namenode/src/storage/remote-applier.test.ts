import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import type { LogEntry } from '../consensus/raft/index.js';
import type { RaftReplicator, StartupJournalView } from '../consensus/replicator/index.js';
import { setRangerPoliciesCommand } from '../namespace/access-policies/policies.fixture.js';
import { NamespaceHarness, testCallerOf } from '../namespace/harness.fixture.js';
import { CommandKind, getFileInfo, MEMORY_RESIDENT_KEY_RANGES } from '../namespace/index.js';
import { retryOnRowMiss } from '../runtime/index.js';
import { createCheckpointHead, type RemoteStore } from '../store/index.js';
import { TestRemoteStoreReplicas } from '../store/remote/replicas.fixture.js';
import { RemoteStoreApplier } from './remote-applier.js';

const DEPTH = 300;
const DEEP_PATH = '/d'.repeat(DEPTH);

/** A namespace in which each level of `DEEP_PATH` is in another page, and a follower that has just started on it. */
function coldFollower(cacheBytes: number, depth = DEPTH) {
  const local = NamespaceHarness.made();
  const mkdirs = (path: string) => ({ path, mode: 0o755, createParent: true });
  for (let level = 1; level <= depth; level++) {
    const parent = level === 1 ? '' : `/.reserved/.inodes/${local.machine.state.lastInodeId}`;
    local.run('root', CommandKind.MKDIRS, mkdirs(`${parent}${'/x'.repeat(34)}`));
    local.run('root', CommandKind.MKDIRS, mkdirs(`${parent}/d`));
  }
  const replicas = new TestRemoteStoreReplicas();
  const { connection, clock, fatal } = replicas;
  connection.rows.write((writer) =>
    local.store.range(Uint8Array.of(0), Uint8Array.of(255), (key, value) => writer.put(key, value) === undefined),
  );
  const position = { clusterId: 'CID-1', index: local.log.length, term: 1, checksum: 0, undoEnd: 0 };
  connection.head = createCheckpointHead(position).text;
  const open = () => {
    const store = replicas.open(false, { cacheBytes, resident: MEMORY_RESIDENT_KEY_RANGES });
    const { machine } = new NamespaceHarness({}, store);
    const applier = new RemoteStoreApplier({
      onExchange: () => undefined,
      store,
      machine,
      listener: { applied: () => undefined, replaced: (done) => done() },
      isAlone: false,
      clock,
      defer: (action) => void clock.setTimer(0, action),
      log: silentLogger,
      fatal: ({ message }) => fatal.push(message),
    });
    applier.appliedIndex = position.index as LogIndex;
    return { store, machine, applier };
  };
  return { local, replicas, position, open, next: local.entry('root', CommandKind.MKDIRS, mkdirs(`${DEEP_PATH}/new`)) };
}

test('access policies of many rows apply after a cache miss has rolled back a batch', () => {
  const { local, replicas, open } = coldFollower(0, 20);
  const { machine, applier } = open();
  const denials = Array.from({ length: 500 }, (_, at) => ({
    path: at === 0 ? '/d' : `/${at}`,
    deny: { users: ['bob'], access: 7 },
  }));
  const apply = (entry: ReturnType<typeof local.entry>): void => {
    const results: unknown[] = [];
    for (let round = 0; round < 100 && results.length === 0; round++) {
      applier.applyBatch([entry as LogEntry], results);
      replicas.run();
    }
    assert.deepEqual(results, local.apply([entry]));
  };
  apply(local.entry('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand(denials)));
  apply(local.entry('bob', CommandKind.MKDIRS, { path: `${'/d'.repeat(20)}/new`, mode: 0o755 }));
  assert.equal(machine.decisions.at(local.log.length)[0]?.verdict?.policyId, 1);
  assert.deepEqual(replicas.fatal, []);
});

function roundTripsOf({ counters }: RemoteStore, work: () => void): number {
  const before = counters.reads;
  work();
  return counters.reads - before;
}

test('a log entry and a call with hundreds of cache misses yield to the event loop, and complete with any cache size', () => {
  const sizes = { cacheBytes: 64 << 20, mostWaits: 150 };
  for (const { cacheBytes, mostWaits } of [sizes, { cacheBytes: 0, mostWaits: 2 * DEPTH }]) {
    const { local, replicas, open, next } = coldFollower(cacheBytes);
    const { store, applier } = open();
    const results: unknown[] = [];
    while (results.length === 0) {
      const waits = roundTripsOf(store, () => applier.applyBatch([next as LogEntry], results));
      assert.ok(waits <= mostWaits, `${waits} round trips at once`);
      replicas.run();
    }
    assert.deepEqual(results, local.apply([next]));

    const reader = open();
    let hasResponse = false;
    const call = (): void => {
      const before = reader.store.counters.reads;
      try {
        hasResponse = getFileInfo(reader.machine.tree, testCallerOf('root'), DEEP_PATH) !== undefined;
      } finally {
        assert.ok(reader.store.counters.reads - before <= mostWaits);
      }
    };
    retryOnRowMiss(reader.store.misses, call, { fail: ({ message }) => assert.fail(message) });
    replicas.run();
    assert.ok(hasResponse);
  }
});

test('a namenode stops when another cluster appears in its store', () => {
  const { replicas, position, open } = coldFollower(0, 0);
  const { applier } = open();
  applier.start({ leader: 0, leading: false } as RaftReplicator, () => 'CID-1', { intervalMs: 100, undoRows: 3 });
  replicas.connection.head = createCheckpointHead({ ...position, clusterId: 'CID-2', index: 1000, undoEnd: 9 }).text;
  replicas.clock.advance(500);
  assert.match(replicas.fatal.join(), /belongs to cluster CID-2, but this namenode to CID-1/);
});

test('a remote store whose head record does not match its rows is refused', () => {
  const { replicas, open } = coldFollower(0, 0);
  replicas.connection.head = undefined;
  assert.throws(() => open().applier.opened(0 as LogIndex, {} as StartupJournalView), /the remote store is incomplete/);
});
