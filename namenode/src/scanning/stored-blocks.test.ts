import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { Harness } from '../namespace/harness.fixture.js';
import { type BlockSource, blocksIn, CommandKind, NEWEST_VERSION, type OpenBlockSource } from '../namespace/index.js';
import { Keys } from '../namespace/rows/keys.js';
import { BlockState, encodeBlock } from '../namespace/rows/records.js';
import { openLmdbStore } from '../store/index.js';
import { StoredBlocks } from './stored-blocks.js';

/** More than the thread sends before it waits for batches to come back. */
const BLOCKS = 300_000;

/** A store with one file that has very many blocks. They are written directly, because commands would take too long. */
function filled(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'rfs-blocks-'));
  const store = openLmdbStore(folder);
  t.after(async () => {
    await new Promise((resolve) => store.close(resolve));
    rmSync(folder, { recursive: true, force: true });
  });
  const harness = Harness.made({}, 0o777, NEWEST_VERSION, store);
  const base = { path: '/f', fileId: 0, clientName: 'client' };
  const sizes = { replication: 2, blockSizeBytes: 100, createParent: true };
  harness.run('alice', CommandKind.CREATE, { ...base, ...sizes, mode: 0o644, flags: 1 });
  harness.run('alice', CommandKind.ADD_BLOCK, {
    ...base,
    targets: [{ datanodeUuid: 'd', storageId: 's' }],
    minimal: [],
  });
  const { lastInodeId } = harness.machine.state;
  const [keys, row] = [new Keys(), new ByteWriter(64)];
  store.write((writer) => {
    for (let index = 1; index < BLOCKS; index++) {
      row.reset();
      const [id, stamp] = [index as BlockId, (2 * index) as GenerationStamp];
      encodeBlock(row, { id, stamp, lengthBytes: 3 * index, state: BlockState.COMPLETE });
      writer.put(keys.block(lastInodeId, index), row.written());
    }
  });
  return { store, machine: harness.machine };
}

/** All blocks of a source as text, and how often it had to be waited for. */
async function drain(open: OpenBlockSource): Promise<{ blocks: string[]; waits: number }> {
  let arrived = (): void => undefined;
  const source: BlockSource = open(() => arrived());
  const blocks: string[] = [];
  let waits = 0;
  for (;;) {
    const batch = source.next();
    if (batch === undefined) {
      waits++;
      await new Promise<void>((resolve) => {
        arrived = resolve;
      });
      continue;
    }
    const columns = [batch.ids, batch.inodes, batch.stamps, batch.lengths, batch.replications];
    for (let at = 0; at < batch.count; at++) blocks.push(columns.map((column) => column[at]).join());
    if (batch.isLast) break;
  }
  source.close();
  return { blocks, waits };
}

test('the thread finds the same blocks as the main thread, also those that were not on disk when it was asked', async (t) => {
  const { store, machine } = filled(t);
  const byThread = await drain(new StoredBlocks(store, assert.ifError, 1).open);
  const { blocks } = await drain(() => blocksIn(store));
  assert.ok(byThread.waits > 0);
  assert.equal(blocks.length, BLOCKS);
  assert.equal(blocks[5], `5,${machine.state.lastInodeId},10,15,2`);
  assert.deepEqual(byThread.blocks, blocks);
});

test('the thread ends when its source is closed early', async (t) => {
  const { store } = filled(t);
  const ended = new Promise((resolve) => process.once('worker', (worker) => worker.once('exit', resolve)));
  const source = new StoredBlocks(store, assert.ifError, 1).open(() => source.close());
  assert.equal(source.next(), undefined);
  assert.equal(await ended, 0);
});
