import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { BlockPinned, type NamenodeConnector, reservedInodePath } from '@rfs/client/data-movement';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  type DatanodeInfoProto,
  type HdfsFileStatusProto,
  RfsRewriteOutcomeProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { DedupOriginalIndex, deduplicationKey } from './duplicates.js';
import { CompressionDedupEstimate } from './estimate.js';
import { findDedupPartnerReplica, StorageOptimizer } from './optimizer.js';
import { StorageSettingsResolver } from './settings.js';
import type { StoredBlock, StoredReplica } from './stored-blocks.js';
import { addBlockStorageUsage, emptyStorageUsage } from './usage.js';

const DIGEST = new Uint8Array(32);

/** "a1" is the first datanode in rack a. */
function blockOn(names: string, stored: Partial<StoredReplica['stored']> = {}, position = 0): StoredBlock {
  const holders = names.split(' ').map((id) => ({ id: { datanodeUuid: id }, location: id[0] }) as DatanodeInfoProto);
  const replicas = holders.map((node) => ({
    node,
    type: StorageTypeProto.DISK,
    stored: { length: 100, storedBytes: 100, links: 1, digest: DIGEST, ...stored },
  }));
  return { position, holders, replicas } as unknown as StoredBlock;
}

test('blocks are deduplicated only with those of the same owner, storage policy and codec', () => {
  const keyOf = (status: Partial<HdfsFileStatusProto>, codec?: 'lz4' | 'none', block = blockOn('a1')) =>
    deduplicationKey({ owner: 'ann', storagePolicy: 7, ...status } as HdfsFileStatusProto, codec, block);
  assert.equal(keyOf({ group: 'other' }), keyOf({}, 'none', blockOn('b1 b2')));
  const others = [keyOf({ owner: 'bob' }), keyOf({ storagePolicy: 2 }), keyOf({}, 'lz4')];
  assert.equal(new Set([keyOf({}), ...others, keyOf({}, undefined, blockOn('a1', { length: 99 }))]).size, 5);
  assert.equal(keyOf({ ecPolicy: { id: 1 } }), undefined);
  assert.equal(keyOf({}, undefined, blockOn('a1', { digest: undefined })), undefined);
});

test('the deduplication source is the block with the most replicas, then the one shared most, then the oldest', () => {
  const originals = new DedupOriginalIndex(seededRandom(1));
  const offer = (key: string, fileId: number, block: StoredBlock) =>
    originals.offer(key, { fileId, block_replication: 2 } as HdfsFileStatusProto, block);
  assert.equal(offer('key', 1, blockOn('a1', { links: 50 })), false);
  for (let other = 0; other < 1000; other++) offer(`other ${other}`, 2 ** 40 + other, blockOn('a1'));
  assert.equal(offer('key', 2, blockOn('a1 a2 a3')), true);
  for (const fileId of [4, 3, 5]) offer('key', fileId, blockOn('a1 a2', { links: 2 }, 5));
  assert.deepEqual(originals.of('key'), { fileId: 3, position: 5 });
  assert.deepEqual(originals.of('other 999'), { fileId: 2 ** 40 + 999, position: 0 });
  assert.equal(originals.of('unknown'), undefined);
});

test('a replica moves for deduplication only if the block stays on distinct datanodes and on two racks', () => {
  const partnerOfFirst = ({ replicas, holders }: StoredBlock, original: StoredBlock) =>
    findDedupPartnerReplica(replicas[0] as StoredReplica, original.replicas, holders)?.node.id.datanodeUuid;
  assert.equal(partnerOfFirst(blockOn('a1 b1'), blockOn('c1 a1')), 'a1');
  assert.equal(partnerOfFirst(blockOn('a1 b1'), blockOn('b1 c1')), 'c1');
  assert.equal(partnerOfFirst(blockOn('a1 b1'), blockOn('b1 b2')), undefined);
  assert.equal(partnerOfFirst(blockOn('a1 b1'), blockOn('c1', { digest: undefined })), undefined);
});

test('a shared data file counts once, and a replica that nobody described is unknown', () => {
  const usage = emptyStorageUsage();
  for (let copy = 0; copy < 4; copy++) addBlockStorageUsage(usage, blockOn('a1', { storedBytes: 40, links: 4 }));
  addBlockStorageUsage(usage, { ...blockOn('a1'), replicas: [] });
  assert.deepEqual(Object.values(usage), [400, 40, 60, 300, 1]);
});

test('each setting comes from the nearest inode that has it', async () => {
  const set: Record<string, object> = { '/': { compression: 'lz4', dedup: true }, '/a/b': { compression: 'none' } };
  const call = async (_method: string, { src }: { src: string }) => ({
    xAttrs: src in set ? [{ namespace: 0, name: 'rfs.storage', value: Buffer.from(JSON.stringify(set[src])) }] : [],
  });
  const settings = new StorageSettingsResolver({ call } as unknown as NamenodeCalls);
  assert.deepEqual(await settings.of('/a/b/c/file'), { compression: 'none', dedup: true });
  assert.deepEqual(await settings.of('/a/file'), { compression: 'lz4', dedup: true });
});

/**
 * A pass over equal files of one block, each on a datanode of its own.
 * Their replicas are pinned, and superusers may not read them. `setCodec` answers rfsSetCodec.
 */
function passOver(count: number, settings: object, setCodec: () => object) {
  const files = Array.from({ length: count }, (_, fileId) => ({
    path: `/${fileId}`,
    status: { fileId, length: 100 } as HdfsFileStatusProto,
  }));
  const xAttrs = [{ namespace: 0, name: 'rfs.storage', value: Buffer.from(JSON.stringify(settings)) }];
  const call = async (_method: string, { src }: { src: string }) => {
    const fileId = files.findIndex(({ status }) => reservedInodePath(status.fileId) === src);
    const located = { b: { blockId: fileId }, offset: 0, locs: blockOn(`a${fileId}`).holders, storageTypes: [] };
    return { xAttrs, fs: { fileId, locations: { blocks: [located], fileLength: 100 } } };
  };
  const pauses: number[] = [];
  const setTimer = (ms: number, fire: () => void) => {
    pauses.push(ms);
    queueMicrotask(fire);
    return { cancel: () => undefined };
  };
  const connector = {
    random: seededRandom(1),
    namenodes: { call },
    clock: { setTimer },
    files: { open: () => Promise.reject(refusalError('AccessControlException', 'unreadable')) },
    replace: () => Promise.reject(new BlockPinned('pinned')),
    callDatanode: async (_id: unknown, method: string) =>
      method === 'rfsSetCodec' ? setCodec() : { replicas: [{ index: 0, ...blockOn('a').replicas[0]?.stored }] },
  } as unknown as NamenodeConnector;
  const optimizer = new StorageOptimizer(connector, new AbortController().signal);
  return { connector, optimizer, files, pauses };
}

test('a pinned replica stays where it is, and is still compressed', async () => {
  const done = () => ({ outcome: RfsRewriteOutcomeProto.DONE });
  const { optimizer, files } = passOver(2, { compression: 'lz4', dedup: true }, done);
  for (const file of files) await optimizer.index(file);
  await optimizer.optimize(files[1]!);
  assert.deepEqual(optimizer.counts, { compressed: 2, decompressed: 0, shared: 0, moved: 0 });
});

test('the pauses of a pass do not grow with the number of files that fail', async () => {
  const { optimizer, files, pauses } = passOver(100, { compression: 'lz4' }, () => {
    throw refusalError('IOException', 'no room');
  });
  for (const file of files) await assert.rejects(optimizer.optimize(file), /no room/);
  assert.equal(pauses.length, 8 * 3);
});

test('a file that superusers may not read does not end an estimate', async () => {
  const { connector, files } = passOver(2, {}, assert.fail);
  const estimate = new CompressionDedupEstimate(connector, 200, ({ length }) => length);
  for (const file of files) await estimate.add(file);
  assert.deepEqual([estimate.usage.logicalBytes, estimate.sampledBytes], [200, 0]);
});
