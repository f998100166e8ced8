import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { RowMiss } from '@rfs/base/store';
import * as fc from 'fast-check';
import { computeStoreDigest, MemoryStore, openLmdbStore } from '../../store/index.js';
import { NamespaceHarness, throwDefect } from '../harness.fixture.js';
import { CommandKind, type Directory, InodeKind, MEMORY_RESIDENT_KEY_RANGES } from '../index.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import {
  createTestFiles,
  type RandomCommand,
  randomCommand,
  randomCommandMessage,
  randomDeepTreeCommand,
} from './random-commands.fixture.js';

const clientId = new Uint8Array(16).fill(5);

/** Applies the commands one by one. Returns the harness and all responses. */
function firstReplica(commands: readonly RandomCommand[]): { harness: NamespaceHarness; responses: unknown[] } {
  const harness = NamespaceHarness.made({ defectFound: throwDefect });
  createTestFiles(harness);
  const responses = commands.map((command) => {
    const { kind, user, callId, stepMs } = command;
    const header = { clientId, callId, timeMs: harness.timeMs + stepMs };
    return harness.run(user, kind, randomCommandMessage(harness, command), header);
  });
  return { harness, responses };
}

/**
 * Applies the same log on another replica, in batches of these sizes, with very small caches, and with a restart after
 * each batch.
 */
function otherReplica(
  { log }: NamespaceHarness,
  sizes: readonly number[],
): { harness: NamespaceHarness; responses: unknown[] } {
  const harness = new NamespaceHarness({ maxCachedDirectories: 1, defectFound: throwDefect });
  const responses: unknown[] = [];
  for (let at = 0, turn = 0; at < log.length; turn++) {
    const size = sizes[turn % sizes.length] as number;
    responses.push(...harness.apply(log.slice(at, at + size)));
    harness.restart();
    at += size;
  }
  return { harness, responses };
}

/** No name is invalid, no path is too long, and the bounds in each directory's row hold for the directories in it. */
function checkPaths({ machine: { tree }, store }: NamespaceHarness): void {
  const waiting = [{ parent: tree.root() as Directory, levels: 0, chars: 0 }];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { parent, levels, chars } = next;
    assert.ok(levels <= 2000 && chars <= 16_000);
    store.range(
      tree.keys.from(TablePrefix.ENTRIES, parent.id),
      tree.keys.to(TablePrefix.ENTRIES, parent.id),
      (key, value) => {
        const child = tree.peek(parent, entryNameInRowKey(key), value);
        assert.doesNotMatch(child.name, /^\.{0,2}$/);
        if (child.kind !== InodeKind.DIRECTORY) return true;
        assert.ok(parent.levelsBelow > child.levelsBelow && parent.charsBelow > child.charsBelow + child.name.length);
        waiting.push({ parent: child, levels: levels + 1, chars: chars + 1 + child.name.length });
        return true;
      },
    );
  }
}

/** No command causes an internal error, and all replicas give the same responses and have the same state. */
async function checkReplicas(command: fc.Arbitrary<RandomCommand>, numRuns: number): Promise<void> {
  const sizes = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(fc.array(command, { minLength: 1, maxLength: 60, size: 'max' }), sizes, (commands, some) => {
      const first = firstReplica(commands);
      checkPaths(first.harness);
      for (const cut of [[1], some]) {
        const other = otherReplica(first.harness, cut);
        assert.deepEqual(other.responses.slice(-commands.length), first.responses);
        assert.deepEqual(other.harness.blockEvents, first.harness.blockEvents);
        if (computeStoreDigest(other.harness.store) === computeStoreDigest(first.harness.store)) continue;
        assert.deepEqual(other.harness.rows(), first.harness.rows());
        assert.fail('the states differ in their numbers');
      }
    }),
    { numRuns },
  );
}

test('random commands cause no internal error, and all replicas give the same responses and have the same state', async () => {
  await checkReplicas(randomCommand, 200);
});

test('random commands on deep trees keep all replicas identical and all paths within their limits', async () => {
  await checkReplicas(randomDeepTreeCommand, 12);
});

/** After `readsLeft` more reads, every read of a row that is not resident misses. */
class MissingStore extends MemoryStore {
  readsLeft = Number.POSITIVE_INFINITY;

  override get(key: Uint8Array): Uint8Array | undefined {
    this.count(key);
    return super.get(key);
  }

  override range(...args: Parameters<MemoryStore['range']>): void {
    this.count(args[0]);
    super.range(...args);
  }

  private count(key: Uint8Array): void {
    const isResident = MEMORY_RESIDENT_KEY_RANGES.some(
      ([from, to]) => Buffer.compare(from, key) <= 0 && Buffer.compare(key, to) < 0,
    );
    if (!isResident && this.readsLeft-- <= 0) throw new RowMiss();
  }
}

test('a cache miss at any read of a batch leaves no side effect, also in the retry cache', async () => {
  // Each call comes twice, and the log is old enough at its end for the first calls to expire.
  const commands = (await fc.sample(randomCommand, { numRuns: 180 })).flatMap((command) => [
    { ...command, stepMs: 5000 },
    command,
  ]);
  const first = firstReplica(commands);
  const { log } = first.harness;
  const store = new MissingStore();
  const other = new NamespaceHarness({ defectFound: throwDefect }, store);
  const responses: unknown[] = [];
  let misses = 0;
  for (let reads = 0; responses.length < log.length;) {
    store.readsLeft = reads;
    const batch = log.slice(responses.length, responses.length + 7);
    const results: unknown[] = [];
    if (other.machine.misses.orMiss(() => other.machine.applyBatch(batch, results)) instanceof RowMiss) {
      misses++;
      // Some commands read thousands of rows.
      reads = reads < 30 ? reads + 1 : 4 * reads;
    } else {
      responses.push(...results);
      reads = 0;
    }
  }
  store.readsLeft = Number.POSITIVE_INFINITY;
  assert.ok(misses > log.length, `${misses} misses`);
  assert.deepEqual(responses.slice(-commands.length), first.responses);
  assert.deepEqual(other.blockEvents, first.harness.blockEvents);
  assert.equal(computeStoreDigest(store), computeStoreDigest(first.harness.store));
  assert.equal(other.machine.retryEntries, first.harness.machine.retryEntries);
});

test('a call does not count as executed while its batch is rolled back', () => {
  const first = NamespaceHarness.made({ defectFound: throwDefect });
  const clientId = new Uint8Array(16).fill(7);
  const before = first.log.length;
  for (const [callId, path] of ['/a', '/b'].entries())
    first.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true }, { clientId, callId });
  const store = new MissingStore();
  const { machine } = new NamespaceHarness({ defectFound: throwDefect }, store);
  machine.applyBatch(first.log.slice(0, before), []);
  let misses = 0;
  for (; ; misses++) {
    store.readsLeft = misses;
    const outcome = machine.misses.orMiss(() => machine.applyBatch(first.log.slice(before), []));
    store.readsLeft = Number.POSITIVE_INFINITY;
    if (!(outcome instanceof RowMiss)) break;
    assert.equal(machine.wasExecuted(clientId, 0), false);
  }
  assert.ok(misses > 1);
  assert.equal(machine.wasExecuted(clientId, 0), true);
});

test('one large batch of random commands on large rows gives LMDB the same state as single entries', async (t) => {
  const first = NamespaceHarness.made({ defectFound: throwDefect });
  createTestFiles(first);
  const xattr = { path: '/a/b', namespace: 0, flags: 3, limit: 40 };
  for (let i = 0; i < 32; i++) {
    first.run('root', CommandKind.SET_XATTR, { ...xattr, name: `large${i}`, value: new Uint8Array(32_000) });
  }
  // Each of these small commands writes the whole row of 1 MB. Together they are more than the store can keep in memory.
  for (let i = 0; i < 270; i++) first.run('root', CommandKind.SET_XATTR, { ...xattr, name: 'small' });
  for (const command of await fc.sample(randomCommand, { numRuns: 500 }))
    first.run(command.user, command.kind, randomCommandMessage(first, command));

  const directory = mkdtempSync(join(tmpdir(), 'rfs-batch-'));
  const store = openLmdbStore(directory);
  t.after(async () => {
    await promisify(store.close).call(store);
    rmSync(directory, { recursive: true });
  });
  const { machine } = new NamespaceHarness({ defectFound: throwDefect }, store);
  while (machine.appliedIndex < first.log.length) {
    machine.applyBatch(first.log.slice(machine.appliedIndex), []);
    assert.ok(store.backlogBytes < 32 << 20);
    await promisify(store.whenDurable).call(store);
  }
  assert.equal(computeStoreDigest(store), computeStoreDigest(first.store));
});
