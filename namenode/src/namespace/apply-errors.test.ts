import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { MalformedBytes } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { computeStoreDigest, MemoryStore } from '../store/index.js';
import { NamespaceHarness } from './harness.fixture.js';
import { CommandKind } from './index.js';
import type { RetryCacheIndex } from './retry-cache/retry-index.js';

/** Simulates a bug in the program that appears in the middle of a change: entries with this name cannot be written. */
class FaultyStore extends MemoryStore {
  override put(key: Uint8Array, value: Uint8Array): void {
    const text = Buffer.from(key);
    if (text.includes('poison')) throw new TypeError('a fault');
    if (text.includes('no memory')) throw new RangeError('Array buffer allocation failed');
    if (text.includes('no stack')) throw new RangeError('Maximum call stack size exceeded');
    if (text.includes('damaged')) throw new MalformedBytes('a damaged row');
    super.put(key, value);
  }

  override reopen(): MemoryStore {
    const again = new FaultyStore();
    again.exchange(this);
    return again;
  }
}

const directory = (path: string) => ({ path, mode: 0o755, createParent: true });

/** Applies the creation of directories with `names` to the faulty store, in batches of `size`, with restarts in between. */
function applied(
  names: readonly string[],
  size: number,
): { harness: NamespaceHarness; refused: boolean[]; found: number[] } {
  const found: number[] = [];
  const harness = new NamespaceHarness({ defectFound: (index) => found.push(index) }, new FaultyStore());
  const log = NamespaceHarness.made();
  for (const name of names) log.run('alice', CommandKind.MKDIRS, directory(`/${name}/below`));
  const results: unknown[] = [];
  for (let at = 0; at < log.log.length; at += size) {
    results.push(...harness.apply(log.log.slice(at, at + size)));
    harness.restart();
  }
  return { harness, refused: results.slice(2).map(isFailure), found };
}

describe('an entry that triggers a bug in the program', () => {
  const names = ['a', 'poison', 'b', 'poison', 'c'];

  test('a log entry that triggers a bug is refused without any effect, however the log is batched', () => {
    const whole = applied(names, names.length + 2);
    assert.deepEqual(whole.refused, [false, true, false, true, false]);
    assert.deepEqual(whole.found, [4, 6]);
    for (let size = 1; size <= names.length; size++) {
      const cut = applied(names, size);
      assert.deepEqual(cut.refused, whole.refused);
      assert.equal(computeStoreDigest(cut.harness.store), computeStoreDigest(whole.harness.store));
    }
    const root = whole.harness.machine.tree.root();
    assert.deepEqual([root?.childCount, root?.directoryCount], [3, 6]);
  });

  test('an error of a cached directory is reported, but does not become the result of a command', () => {
    const found: number[] = [];
    const [faulty, healthy] = [
      NamespaceHarness.made({ defectFound: (index) => found.push(index) }),
      NamespaceHarness.made(),
    ];
    Object.assign(faulty.machine.tree.root()!, { children: null });
    for (const harness of [faulty, healthy])
      assert.equal(harness.run('alice', CommandKind.MKDIRS, directory('/a')), true);
    assert.deepEqual([found, faulty.rows()], [[3], healthy.rows()]);
  });

  test('the node stops when the index of its retry cache fails', () => {
    for (const method of ['first', 'add']) {
      const harness = NamespaceHarness.made();
      const call = (callId: number) =>
        harness.run('alice', CommandKind.MKDIRS, directory('/a'), { clientId: new Uint8Array(16), callId });
      call(2);
      const { index } = Reflect.get(harness.machine, 'retries') as { index: RetryCacheIndex };
      Object.assign(index.tables[0]!, { [method]: undefined });
      assert.throws(() => call(1), /index of the retry cache/);
    }
  });

  test('the node stops when the store itself fails', () => {
    const store = new MemoryStore();
    const harness = new NamespaceHarness({}, store);
    store.write = () => {
      throw new Error('input/output error');
    };
    assert.throws(() => harness.run('root', CommandKind.MKDIRS, directory('/a')), /input/);
  });

  test('the node stops when it has no memory for an entry that other nodes can apply', () => {
    assert.throws(() => applied(['no memory'], 1), /allocation failed/);
    assert.throws(() => applied(['no stack'], 1), /call stack/);
  });

  test('the node stops when a row of its own store is damaged', () => {
    assert.throws(() => applied(['damaged'], 1), /damaged row/);
  });
});
