import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Block, ReplicaReaderFactory } from '../../store/index.js';
import { RepairBaseReplica } from './repair-base-replica.js';

const KB = 1024;
const LENGTH_BYTES = 256 * KB;
const BAD_SECTOR = 100 * KB;

test('a bad sector makes only the surrounding 64 KB of a replica unusable for its repair', async () => {
  const read = (into: Uint8Array, position: number, done: (error: Error | null) => void): void => {
    const isDamaged = position <= BAD_SECTOR && BAD_SECTOR < position + into.length;
    into.fill(1);
    done(isDamaged ? Object.assign(new Error('bad sector'), { code: 'EIO' }) : null);
  };
  const readers = { open: async () => ({ endBytes: LENGTH_BYTES, data: { read } }) } as unknown as ReplicaReaderFactory;
  const replica = await RepairBaseReplica.open(readers, { lengthBytes: LENGTH_BYTES } as Block);
  assert.ok(replica);
  const bytes = await replica.read(0, LENGTH_BYTES);
  assert.deepEqual([bytes.indexOf(0), bytes.lastIndexOf(0) + 1], [64 * KB, 128 * KB]);
});
