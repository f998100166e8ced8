import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import { StoreCorruption } from '@rfs/base/store';
import { MemoryStore, VerifiedStore } from '../store/index.js';
import { NamespaceHarness } from './harness.fixture.js';
import { CommandKind, getFileInfo, PreloadedNamespaceState } from './index.js';
import { Caller } from './permissions/caller.js';
import { RowKeyBuilder, TablePrefix } from './rows/keys.js';

const ROOT = new Caller('root', ['supergroup'], true);
const CLIENT = Uint8Array.from({ length: 16 }, (_, i) => i);

/** A filesystem with some directories, and stored answers for repeated calls. */
function filled(): NamespaceHarness {
  const harness = NamespaceHarness.made();
  for (let i = 0; i < 300; i++) {
    harness.run('root', CommandKind.MKDIRS, { path: `/some/d${i}`, mode: 0o755, createParent: true });
  }
  for (let callId = 0; callId < 300; callId++) {
    const header = { clientId: CLIENT, callId };
    harness.run('root', CommandKind.DELETE, { path: `/some/d${callId % 200}`, recursive: true }, header);
  }
  return harness;
}

test("a state machine that reloads another one's store behaves as if it had been opened on that store", () => {
  const source = filled();
  const copy = (source.store as MemoryStore).reopen();

  const target = NamespaceHarness.made();
  target.run('root', CommandKind.MKDIRS, { path: '/old', mode: 0o700, createParent: true });
  const prepared = new PreloadedNamespaceState(copy);
  while (!prepared.step());
  (target.store as MemoryStore).exchange(copy);
  target.machine.reload(prepared);

  assert.equal(target.machine.appliedIndex, source.machine.appliedIndex);
  assert.equal(target.machine.retryEntries, source.machine.retryEntries);
  assert.ok(target.machine.retryEntries >= 200);
  target.log.splice(0, target.log.length, ...source.log);
  const repeated = { clientId: CLIENT, callId: 7 };
  assert.equal(target.run('root', CommandKind.DELETE, { path: '/some/d7', recursive: true }, repeated), true);
  assert.equal(getFileInfo(target.machine.tree, ROOT, '/old'), undefined);
  for (const path of ['/some/d0', '/some/d199', '/some/d299']) {
    assert.deepEqual(getFileInfo(target.machine.tree, ROOT, path), getFileInfo(source.machine.tree, ROOT, path));
  }
  assert.equal(target.machine.limits.minBlockSizeBytes, 10);
});

test('after a rollback that could not reload the names, even intact rows are not read until the store is replaced', () => {
  const store = new VerifiedStore(new MemoryStore());
  const harness = NamespaceHarness.made({}, 0o777, store);
  for (const path of ['/intact', '/damaged'])
    harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  const intact = store.engine.reopen();
  const keys = new RowKeyBuilder();
  store.engine.write((writer) => {
    writer.put(keys.small(TablePrefix.NAMES, 0), Buffer.from('x'));
    writer.put(keys.entry(ROOT_INODE_ID, 'damaged'), Buffer.from('x'));
  });
  assert.throws(() => harness.run('root', CommandKind.DELETE, { path: '/damaged', recursive: true }), {
    isTotal: true,
  });
  assert.throws(() => getFileInfo(harness.machine.tree, ROOT, '/intact'), StoreCorruption);

  const prepared = new PreloadedNamespaceState(new VerifiedStore(intact));
  while (!prepared.step());
  store.engine.exchange(intact);
  harness.machine.reload(prepared);
  assert.equal((getFileInfo(harness.machine.tree, ROOT, '/intact') as { owner: string }).owner, 'root');
});
