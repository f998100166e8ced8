import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { InodeId } from '@rfs/base/ids';
import fc from 'fast-check';
import type { LoggedBlock } from '../../generated/command.js';
import { messageFor, randomCommand, writeFiles } from '../commands/random-commands.fixture.js';
import { callerOf, Harness } from '../harness.fixture.js';
import {
  type AllocatedBlock,
  CommandKind,
  type CommittedEntry,
  getAclStatus,
  getFileInfo,
  getListing,
  stateHash,
} from '../index.js';
import { RETRY_EXPIRY_MS } from '../retries/retry-cache.js';
import { run, step } from '../snapshots/copies.fixture.js';

const clientId = new Uint8Array(16).fill(5);

function defectFound(index: number, error: Error): void {
  throw new Error(`entry ${index}: ${error.stack}`);
}

/** Everything that a user can see below `path`. Looking at it also fills the caches. */
function seenBy(harness: Harness, path = '/', depth = 0): unknown[] {
  const { tree, leases } = harness.machine;
  const [root, bob] = [callerOf('root'), callerOf('bob')];
  const status = getFileInfo(tree, root, path);
  const holder = status === undefined || isFailure(status) ? '' : leases.holderOf(status.id as InodeId);
  const seen: unknown[] = [status, holder, getAclStatus(tree, root, path), isFailure(getFileInfo(tree, bob, path))];
  const listing = depth < 4 ? getListing(tree, root, path, '') : undefined;
  if (listing === undefined || isFailure(listing)) return seen;
  for (const { name } of listing.entries) {
    if (name !== '') seen.push(seenBy(harness, `${path === '/' ? '' : path}/${name}`, depth + 1));
  }
  return seen;
}

/** A leader and a follower. The follower takes the effects of a batch where there are some, if it is asked to. */
class Pair {
  readonly leader = new Harness({ defectFound });
  readonly follower = new Harness({ defectFound });
  taken = 0;

  apply(entries: CommittedEntry[], takes: boolean): void {
    const { leader, follower } = this;
    const results: unknown[] = [];
    const effects = leader.machine.applyBatch(entries, results, true);
    if (takes && effects !== undefined) {
      assert.ifError(follower.machine.applyEffects(effects, entries.at(-1) as CommittedEntry));
      this.taken++;
    } else assert.deepEqual(follower.apply(entries), results);
  }

  compare(): void {
    const { leader, follower } = this;
    if (stateHash(follower.store) !== stateHash(leader.store)) assert.deepEqual(follower.rows(), leader.rows());
    assert.deepEqual(follower.machine.state, leader.machine.state);
    assert.deepEqual(follower.told, leader.told);
    assert.equal(follower.machine.retryEntries, leader.machine.retryEntries);
    assert.equal(follower.machine.leases.fileCount, leader.machine.leases.fileCount);
    assert.deepEqual(seenBy(follower), seenBy(leader));
  }
}

const batches = fc.array(
  fc.record({ size: fc.integer({ min: 1, max: 6 }), takes: fc.constantFrom(true, true, false) }),
  {
    minLength: 1,
    maxLength: 7,
  },
);

/** Replays the log in batches, and compares the replicas after each. Returns how often effects were taken. */
function replay({ log }: Harness, some: readonly { size: number; takes: boolean }[]): number {
  const pair = new Pair();
  for (let at = 0, turn = 0; at < log.length; turn++) {
    const { size, takes } = some[turn % some.length] as (typeof some)[number];
    pair.apply(log.slice(at, at + size), takes);
    pair.compare();
    at += size;
  }
  return pair.taken;
}

test('a follower that takes the effects of random commands has the same state as its leader, and goes on alike', () => {
  let taken = 0;
  fc.assert(
    fc.property(fc.array(randomCommand, { minLength: 1, maxLength: 60, size: 'max' }), batches, (commands, some) => {
      const harness = Harness.made({ defectFound });
      writeFiles(harness);
      for (const command of commands) {
        const header = { clientId, callId: command.callId, timeMs: harness.timeMs + command.stepMs };
        harness.run(command.user, command.kind, messageFor(harness, command), header);
      }
      taken += replay(harness, some);
    }),
    { numRuns: 60 },
  );
  assert.ok(taken > 100);
});

test('the same is true with snapshots', () => {
  fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 60, size: 'max' }), batches, (steps, some) => {
      const harness = Harness.made({ defectFound });
      for (const path of ['/a', '/b'] as const) {
        run(harness, { op: 'mkdirs', path });
        run(harness, { op: 'allow', path });
      }
      for (const one of steps) run(harness, one);
      replay(harness, some);
    }),
    { numRuns: 40 },
  );
});

test('a follower knows the calls in effects when they are repeated, until they expire', () => {
  const source = Harness.made();
  const create = { fileId: 0, clientName: 'c', replication: 1, blockSizeBytes: 100, createParent: true, mode: 0o644 };
  const call = (callId: number): unknown =>
    source.run('root', CommandKind.CREATE, { ...create, path: `/d/f${callId}`, flags: 1 }, { clientId, callId });
  for (let round = 0; round < 3; round++) {
    for (let callId = 0; callId < 150; callId++) call(round * 100 + callId);
    for (let minute = 0; round === 1 && minute < 12; minute++) {
      source.timeMs += RETRY_EXPIRY_MS / 10;
      call(1000 + minute);
    }
  }
  assert.ok(source.machine.retryEntries < 300, 'some have expired');
  for (const size of [7, 100]) {
    assert.ok(
      replay(
        source,
        [true, true, false].map((takes) => ({ size, takes })),
      ) > 0,
    );
  }
});

test('a batch that changes what is in memory as a whole has no effects', () => {
  const harness = Harness.made();
  const effectsOf = (entry: CommittedEntry): Uint8Array | undefined => {
    harness.log.push(entry);
    return harness.machine.applyBatch([entry], [], true);
  };
  const mkdirs = { mode: 0o755, createParent: true };
  assert.equal(
    effectsOf(harness.entry('alice', CommandKind.MKDIRS, { ...mkdirs, path: '/a' })),
    undefined,
    'a new user',
  );
  assert.notEqual(effectsOf(harness.entry('alice', CommandKind.MKDIRS, { ...mkdirs, path: '/b' })), undefined);
  assert.equal(effectsOf(harness.entry('root', CommandKind.ALLOW_SNAPSHOT, { path: '/a' })), undefined);
});

test('a batch with very many events has no effects', () => {
  const harness = Harness.made();
  const file = { path: '/f', fileId: 0, clientName: 'c' };
  const sizes = { replication: 1, blockSizeBytes: 100, createParent: true };
  harness.run('root', CommandKind.CREATE, { ...file, ...sizes, mode: 0o644, flags: 1 });
  let previous: LoggedBlock | undefined;
  for (let count = 0; count < 300; count++) {
    const facts = {
      ...file,
      targets: [{ datanodeUuid: 'd', storageId: 's' }],
      previous,
      minimal: previous ? [previous] : [],
    };
    const { id, stamp } = harness.run('root', CommandKind.ADD_BLOCK, facts) as AllocatedBlock;
    previous = { blockId: id, stamp, lengthBytes: 100 };
  }
  const effectsOf = (count: number): Uint8Array | undefined => {
    const entries = Array.from({ length: count }, (_, at) => {
      const entry = harness.entry('root', CommandKind.SET_REPLICATION, { path: '/f', replication: 2 + (at % 2) });
      harness.log.push(entry);
      return entry;
    });
    return harness.machine.applyBatch(entries, [], true);
  };
  assert.notEqual(effectsOf(10), undefined);
  assert.equal(effectsOf(300), undefined);
});

test('effects that are cut off, or belong to other entries, change nothing', () => {
  const source = Harness.made();
  for (const path of ['/a', '/a/b/c'])
    source.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  const pair = new Pair();
  pair.apply(source.log.slice(0, -1), false);
  pair.compare();
  const last = source.log.at(-1) as CommittedEntry;
  const effects = pair.leader.machine.applyBatch([last], [], true) as Uint8Array;
  const { machine } = pair.follower;
  const before = seenBy(pair.follower);
  for (let length = 0; length < effects.length; length++) {
    assert.ok(machine.applyEffects(effects.subarray(0, length), last) instanceof Error, `${length} bytes`);
  }
  assert.match(String(machine.applyEffects(effects, { ...last, term: 2 })), /those of other entries/);
  assert.match(String(machine.applyEffects(Uint8Array.of(2, 1, 2), last)), /a row of table 2/);
  assert.deepEqual(seenBy(pair.follower), before);
  pair.follower.apply([last]);
  pair.compare();
});
