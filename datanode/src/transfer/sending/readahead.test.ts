import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { BACKGROUND_IO_CLIENT, ChecksumType, type ReadableReplica } from '../../store/index.js';
import type { DataTransferDeps, TransferSettings } from '../service.js';
import { Readahead, type ReadaheadClient } from './readahead.js';

const MIB = 1024 * 1024;
const PACKET_BYTES = MIB / 16;

interface Scene {
  readonly reader?: Partial<ReadaheadClient>;
  readonly settings?: Partial<TransferSettings>;
  /** The position (MiB) at which the reader stops. */
  readonly stop?: number;
  readonly isCached?: boolean;
  readonly transfers?: number;
  readonly readsWholeBlocks?: Map<string, boolean>;
}

/** Reads a range (MiB) of a block of 128 MiB. Returns the advice for the data in MiB, and for the checksums in KiB. */
async function read(from: number, to: number, scene: Scene = {}): Promise<{ data: string[]; meta: string[] }> {
  const advised = { data: [] as string[], meta: [] as string[] };
  const fileOf = (all: string[], unit: number) => ({
    advise: async (advice: string, position: number, length: number) =>
      void all.push(
        `${advice === 'evict' ? 'evict ' : ''}${position / unit}-${Math.floor((4 * (position + length)) / unit) / 4}`,
      ),
  });
  const format = { type: ChecksumType.CRC32C, bytesPerChecksum: 512 };
  const replica = { data: fileOf(advised.data, MIB), meta: fileOf(advised.meta, 1024), format, endBytes: 128 * MIB };
  const settings = { readaheadBytes: 8 * MIB, dropsBehindReads: false, ...scene.settings };
  const readahead = new Readahead(
    {
      clock: new VirtualClock(),
      settings,
      counters: { active: scene.transfers ?? 1 },
      readsWholeBlocks: scene.readsWholeBlocks ?? new Map(),
    } as unknown as DataTransferDeps,
    replica as unknown as ReadableReplica,
    { startBytes: from * MIB, endBytes: to * MIB },
    { client: 'user', ...scene.reader },
  );
  for (let at = from * MIB; at < (scene.stop ?? to) * MIB; at += PACKET_BYTES) {
    if (!scene.isCached) await readahead.fetch(at, at + PACKET_BYTES);
    readahead.advance(at + PACKET_BYTES);
  }
  await readahead.close();
  return advised;
}

test('the data and the checksums of a positional read are each prefetched at once, without further readahead', async () => {
  assert.deepEqual(await read(70, 71), { data: ['70-71'], meta: ['512-1024'] });
  assert.deepEqual((await read(10, 27)).data, ['10-18', '18-27']);
});

test('no readahead is issued for a short range or for cached data', async () => {
  assert.deepEqual(await read(1, 1 + 1 / 16), { data: [], meta: [] });
  assert.deepEqual(await read(0, 128, { isCached: true }), { data: [], meta: [] });
});

test('the readahead windows of a stream grow, and only a sequential reader has one requested in advance', async () => {
  const first = ['0-1', '1-2.5', '2.5-5', '5-8.5', '8.5-13', '13-18.5'];
  assert.deepEqual((await read(0, 128, { stop: 2 })).data, first.slice(0, 2));
  assert.deepEqual((await read(0, 128, { stop: 16 })).data, first);
  assert.deepEqual((await read(0, 128, { stop: 17 })).data, [...first, '18.5-25']);
  const { data, meta } = await read(0, 128);
  assert.deepEqual([data.length, data.at(-2), meta], [20, '112.5-120.5', ['0-512', '512-1024']]);
});

test('a client that has read a whole block gets large windows from the start of the next, until it abandons one', async () => {
  const readsWholeBlocks = new Map<string, boolean>();
  const windows = async (from: number, client = 'user') =>
    (await read(from, 128, { readsWholeBlocks, stop: from + 1, reader: { client } })).data;
  await read(0, 128, { readsWholeBlocks });
  assert.deepEqual([await windows(0, 'other'), await windows(5)], [['0-1'], ['5-6']]);
  assert.deepEqual([await windows(0), await windows(0)], [['0-8', '8-16'], ['0-1']]);
});

test('a replica copy uses large readahead windows from the start', async () => {
  assert.deepEqual((await read(0, 128, { reader: { client: BACKGROUND_IO_CLIENT }, stop: 1 })).data, ['0-8', '8-16']);
});

test('a cache miss ends the read of a client that has disconnected', async () => {
  await assert.rejects(read(0, 128, { reader: { connection: { isLost: true } } }), { name: 'ConnectionLost' });
});

test('the readahead follows the setting, the client, and the number of transfers', async () => {
  const windows = async (scene: Scene) => (await read(0, 128, { stop: 4, ...scene })).data;
  assert.deepEqual(await windows({ settings: { readaheadBytes: 0 } }), []);
  assert.deepEqual(await windows({ settings: { readaheadBytes: 2 * MIB } }), ['0-1', '1-2.5', '2.5-4.5']);
  assert.deepEqual(await windows({ reader: { strategy: { readahead: 0 } } }), []);
  assert.deepEqual(await windows({ reader: { strategy: { readahead: -1 } } }), []);
  assert.deepEqual(await windows({ reader: { strategy: { readahead: 2 ** 50 } } }), ['0-64']);
  assert.deepEqual(await windows({ transfers: 1024 }), ['0-1', '1-2', '2-3', '3-4']);
});

test('drop-behind evicts what was read, and what was read ahead in vain', async () => {
  const settings = { dropsBehindReads: true };
  const evicted = async (from: number, to: number, scene: Scene) =>
    (await read(from, to, scene)).data.filter((advice) => advice.startsWith('evict'));
  assert.deepEqual(await evicted(0, 128, { settings, stop: 9 }), ['evict 0-8', 'evict 0-13']);
  assert.deepEqual(await evicted(0, 1 / 4, { settings }), []);
  assert.deepEqual(await evicted(0, 1 / 4, { reader: { strategy: { dropBehind: true } } }), ['evict 0-0.25']);
  assert.deepEqual(await evicted(0, 4, { settings, reader: { strategy: { dropBehind: false } } }), []);
});
