import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Failure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import type { LoggedBlock } from '../../generated/command.js';
import { computeStoreDigest, MemoryStore } from '../../store/index.js';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind, type FileStatus } from '../index.js';
import type { File } from '../inodes/inode.js';
import type { AllocatedBlock } from '../ops/files/add-block.js';
import { RowKeyBuilder } from '../rows/keys.js';
import { RETRY_CACHE_EXPIRY_MS, RetryCache } from './retry-cache.js';
import { RetryCacheIndex } from './retry-index.js';

const clientId = Uint8Array.from({ length: 16 }, (_, i) => i);
const created = { mode: 0o644, clientName: 'c', flags: 1, createParent: true, replication: 3, blockSizeBytes: 1000 };

describe('the retry cache', () => {
  test('the retry cache gives a repeated call the first reply, also after a restart', () => {
    const harness = NamespaceHarness.made();
    const call = { clientId, callId: 3 };
    const first = harness.run('alice', CommandKind.CREATE, { ...created, path: '/f' }, call) as FileStatus;
    assert.deepEqual(harness.run('alice', CommandKind.CREATE, { ...created, path: '/f' }, call), first);
    harness.restart();
    assert.deepEqual(harness.run('alice', CommandKind.CREATE, { ...created, path: '/f' }, call), first);
    const rename = { source: '/f', destination: '/g' };
    assert.equal(harness.run('alice', CommandKind.RENAME, rename, { clientId, callId: 4 }), true);
    assert.equal(harness.run('alice', CommandKind.RENAME, rename, { clientId, callId: 4 }), true);
    assert.equal(harness.run('alice', CommandKind.RENAME, rename, { clientId, callId: 5 }), false);
    assert.equal(harness.machine.retryEntries, 2);
  });

  test('the retry cache stores no errors, no "false" results, and no calls without a client id', () => {
    const harness = NamespaceHarness.made();
    const call = { clientId, callId: 1 };
    assert.equal(harness.run('alice', CommandKind.DELETE, { path: '/f', recursive: false }, call), false);
    const late = { ...created, path: '/no/f', createParent: false };
    assert.ok(harness.run('alice', CommandKind.CREATE, late, call) instanceof Failure);
    harness.run('alice', CommandKind.MKDIRS, { path: '/no', mode: 0o755 });
    assert.equal(harness.machine.retryEntries, 0);
    assert.ok(!(harness.run('alice', CommandKind.CREATE, late, call) instanceof Failure));
    assert.ok(!(harness.run('alice', CommandKind.CREATE, { ...created, path: '/x' }) instanceof Failure));
    assert.ok(harness.run('alice', CommandKind.CREATE, { ...created, path: '/x' }) instanceof Failure);
    assert.equal(harness.machine.retryEntries, 1);
  });

  test('the retry cache keeps one record for an attempt, however often it fails', () => {
    const harness = NamespaceHarness.made();
    for (const attempt of [1, 1, 2, 2, 2, 1]) {
      harness.run('bob', CommandKind.DELETE, { path: '/no', recursive: true }, { clientId, callId: 1, attempt });
    }
    assert.equal(harness.machine.retryEntries, 2);
  });

  test('the retry cache refuses an attempt that arrives after a later one has failed, also after a restart', () => {
    const harness = NamespaceHarness.made();
    const remove = (attempt?: number): unknown =>
      harness.run('alice', CommandKind.DELETE, { path: '/out', recursive: true }, { clientId, callId: 1, attempt });
    assert.equal(remove(2), false);
    harness.run('alice', CommandKind.MKDIRS, { path: '/out/data', mode: 0o755, createParent: true });
    harness.restart();
    for (const late of [undefined, 1]) assert.equal((remove(late) as Failure).code, 'RetriableException');
    const other = { source: '/out/data', destination: '/out/moved' };
    assert.equal(harness.run('alice', CommandKind.RENAME, other, { clientId, callId: 1 }), true);
    assert.equal(remove(3), true, 'the client has not got the answer, and asks again');
  });

  test('a duplicate of mkdirs does not bring the directory back', () => {
    const harness = NamespaceHarness.made();
    const make = (): unknown =>
      harness.run('alice', CommandKind.MKDIRS, { path: '/d', mode: 0o755 }, { clientId, callId: 1 });
    const remove = (): unknown => harness.run('alice', CommandKind.DELETE, { path: '/d', recursive: true });
    assert.deepEqual([make(), remove(), make(), remove()], [true, true, true, false]);
  });

  test('late attempts of addBlock and complete do not disturb a later append of the same client', () => {
    const harness = NamespaceHarness.made();
    const file = { path: '/f', fileId: 0, clientName: created.clientName, minimal: [] };
    const addBlock = (attempt?: number): unknown =>
      harness.run('alice', CommandKind.ADD_BLOCK, { ...file, targets: [] }, { clientId, callId: 1, attempt });
    const complete = (attempt?: number): unknown =>
      harness.run('alice', CommandKind.COMPLETE, file, { clientId, callId: 2, attempt });
    harness.run('alice', CommandKind.CREATE, { ...created, path: '/f' });
    const { id, stamp, inode } = addBlock(1) as AllocatedBlock;
    harness.run('alice', CommandKind.ABANDON_BLOCK, { ...file, block: { blockId: id, stamp } });
    assert.equal(complete(1), true);
    harness.run('alice', CommandKind.APPEND, { path: '/f', clientName: created.clientName, flags: 0, storages: [] });
    assert.deepEqual([(addBlock() as Failure).code, complete()], ['RetriableException', true]);
    const { underConstruction, blockCount } = harness.machine.tree.byId(inode) as File;
    assert.deepEqual([underConstruction, blockCount], [true, 0]);
  });

  test('a late attempt of an fsync does not give its length to the next block', () => {
    const harness = NamespaceHarness.made();
    const file = { path: '/f', fileId: 0, clientName: created.clientName };
    const addBlock = (previous?: LoggedBlock): AllocatedBlock =>
      harness.run('alice', CommandKind.ADD_BLOCK, { ...file, previous, targets: [], minimal: [] }) as AllocatedBlock;
    const fsync = (attempt?: number): unknown =>
      harness.run('alice', CommandKind.FSYNC, { ...file, lastBlockLengthBytes: 7 }, { clientId, callId: 1, attempt });
    harness.run('alice', CommandKind.CREATE, { ...created, path: '/f' });
    const { id, stamp, inode } = addBlock();
    assert.equal(fsync(1), true);
    assert.equal(addBlock({ blockId: id, stamp, lengthBytes: 7 }).offsetBytes, 7);
    assert.equal(fsync(), true);
    assert.equal((harness.machine.tree.byId(inode) as File).lengthBytes, 7);
  });

  test('the retry cache distinguishes calls of different kinds with the same id', () => {
    const harness = NamespaceHarness.made();
    const call = { clientId, callId: 7 };
    const file = { ...created, path: '/f' };
    harness.run('alice', CommandKind.MKDIRS, { path: '/d', mode: 0o755 });
    const responses = (): unknown[] => [
      harness.run('alice', CommandKind.DELETE, { path: '/d', recursive: true }, call),
      (harness.run('alice', CommandKind.CREATE, file, call) as FileStatus).id,
      harness.run('alice', CommandKind.RENAME, { source: '/f', destination: '/g' }, call),
    ];
    const first = responses();
    assert.deepEqual(first, [true, 16387, true]);
    harness.restart();
    assert.deepEqual(responses(), first);
  });

  test('the retry cache keeps every response for ten minutes, even if there are many', () => {
    const store = new MemoryStore();
    const keys = new RowKeyBuilder();
    const cache = new RetryCache(1);
    const calls = 300_000;
    const state = { ...NamespaceHarness.made().machine.state };
    store.write((writer) => {
      for (let i = 0; i < calls; i++) {
        state.agedMs = Math.floor((i * RETRY_CACHE_EXPIRY_MS) / calls);
        cache.advance(writer, keys, i, state);
        cache.add(cache.hashOf(clientId, 0), clientId, 0, i, state, CommandKind.RENAME, true);
      }
      cache.flush(writer, keys);
    });
    assert.equal(cache.entryCount, calls);
    const find = (callId: number): unknown =>
      cache.find(store, keys, cache.hashOf(clientId, 0), clientId, 0, callId, CommandKind.RENAME, 0);
    assert.deepEqual([0, 1, calls / 2, calls - 1, calls].map(find), [true, true, true, true, undefined]);
  });

  test('the retry cache expires responses by log time, however the log is batched', () => {
    const harness = NamespaceHarness.made();
    for (let i = 0; i < 200; i++) {
      harness.run('alice', CommandKind.CREATE, { ...created, path: `/f${i}` }, { clientId, callId: i });
    }
    harness.restart();
    for (let pastMs = 0; pastMs <= RETRY_CACHE_EXPIRY_MS; pastMs += 50_000) {
      harness.timeMs += 50_000;
      harness.run('alice', CommandKind.MKDIRS, { path: '/', mode: 0o755 });
    }
    for (let i = 0; i < 70; i++) {
      harness.run('alice', CommandKind.CREATE, { ...created, path: `/g${i}` }, { clientId, callId: 1000 + i });
    }
    // A response that shares a row with a newer one is kept as long as that one.
    assert.ok(harness.machine.retryEntries < 70 + 64, `${harness.machine.retryEntries} entries`);
    assert.ok(
      harness.run('alice', CommandKind.CREATE, { ...created, path: '/f0' }, { clientId, callId: 0 }) instanceof Failure,
    );
    const again = new NamespaceHarness();
    for (let at = 0; at < harness.log.length; at += 37) again.apply(harness.log.slice(at, at + 37));
    assert.equal(computeStoreDigest(again.store), computeStoreDigest(harness.store));
  });

  test('the retry cache index finds every stored call, also when calls have the same hash', async () => {
    const firstGroup = fc.constantFrom(0, 2 ** 30 - 500, 2 ** 31 - 500, 2 ** 32 - 500, 2 ** 46 - 500);
    const step = fc.record({
      hash: fc.integer({ min: -3, max: 40 }),
      rise: fc.boolean(),
      kept: fc.integer({ min: 0, max: 40 }),
    });
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1000, maxLength: 4000, size: 'max' }), firstGroup, (steps, first) => {
        const index = new RetryCacheIndex();
        const model: { hash: number; group: number }[] = [];
        let group = first;
        let oldestKept = 0;
        for (const { hash, rise, kept } of steps) {
          if (rise) group++;
          oldestKept = Math.max(oldestKept, group - kept);
          const spread = Math.imul(hash, 0x10001);
          index.add(spread, 1, group, oldestKept);
          model.push({ hash: spread, group });
        }
        for (let hash = -3; hash <= 40; hash++) {
          const spread = Math.imul(hash, 0x10001);
          const groups = index.candidateGroups(spread, 1, group);
          const added = model.filter((one) => one.hash === spread).map((one) => one.group);
          const isKept = (one: number): boolean => one >= oldestKept;
          assert.deepEqual(new Set(groups.filter(isKept)), new Set(added.filter(isKept)));
        }
      }),
      { numRuns: 50 },
    );
  });

  test('the retry cache index removes calls that are no longer stored', () => {
    const index = new RetryCacheIndex();
    for (let call = 0; call < 2_000_000; call++) {
      index.add(Math.imul(call, 0x9e3779b1), call, call >> 6, (call >> 6) - 20);
    }
    assert.ok(index.tables.length <= 2, `${index.tables.length} tables`);
  });
});
