import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { subdirPath } from '../disk/layout.js';
import { realFileSystem } from '../disk/node-files.fixture.js';
import { DigestCatalog, type DigestCatalogRecord } from './digest-catalog.js';

function record(id: number, stamp = 1001): DigestCatalogRecord {
  return {
    blockId: id as BlockId,
    generationStamp: stamp as GenerationStamp,
    lengthBytes: id * 10,
    digest: Buffer.alloc(32, id),
  };
}

function directory(): string {
  const root = fs.mkdtempSync(join(tmpdir(), 'rfs-catalog-'));
  fs.mkdirSync(join(root, subdirPath(3)), { recursive: true });
  return root;
}

test('the file format does not change', async () => {
  const root = directory();
  const catalog = new DigestCatalog(realFileSystem, root, () => true);
  await catalog.append(3, record(0x0102030405));
  const bytes = fs.readFileSync(join(root, subdirPath(3), 'rfs-digests'));
  assert.equal(
    bytes.toString('hex'),
    '7266736469673031' + // rfsdig01
      '0000000102030405' +
      '00000000000003e9' +
      '0000000a141e2832' +
      '05'.repeat(32) +
      '00000000' +
      bytes.subarray(-4).toString('hex'),
  );
  assert.equal(bytes.subarray(-4).toString('hex'), '91c6facc');
  fs.rmSync(root, { recursive: true });
});

test('records survive a restart, damaged ones are skipped, and an incomplete one is overwritten', async () => {
  const root = directory();
  const path = join(root, subdirPath(3), 'rfs-digests');
  const catalog = new DigestCatalog(realFileSystem, root, () => true);
  for (const id of [1, 2, 3]) await catalog.append(3, record(id));
  await catalog.append(3, { ...record(2), digest: Buffer.alloc(32, 0xee) });
  const bytes = fs.readFileSync(path);
  bytes[8 + 10]! ^= 1;
  fs.writeFileSync(path, bytes.subarray(0, bytes.length));
  fs.appendFileSync(path, Buffer.alloc(17, 1));
  const again = new DigestCatalog(realFileSystem, root, () => true);
  await again.append(3, record(4));
  assert.deepEqual(
    (await again.load(3)).map((one) => one.blockId),
    [2, 3, 2, 4],
  );
  assert.deepEqual(await again.find(3, 2 as BlockId, 1001 as GenerationStamp), Buffer.alloc(32, 0xee));
  assert.equal(await again.find(3, 1 as BlockId, 1001 as GenerationStamp), null);
  assert.equal(await again.find(3, 2 as BlockId, 1002 as GenerationStamp), null);
  fs.rmSync(root, { recursive: true });
});

test('outdated records are removed when there are more of them than of the others', async () => {
  const root = directory();
  const live = new Set<number>();
  const catalog = new DigestCatalog(realFileSystem, root, (one) => live.has(one.blockId));
  for (let id = 1; id <= 1000; id++) {
    if (id % 100 === 0) {
      live.add(id);
      catalog.countLive(3, 1);
    }
    await catalog.append(3, record(id));
  }
  const kept = (await catalog.load(3)).map((one) => one.blockId as number);
  assert.ok(kept.length <= 64 + 2 * live.size + 2, `${kept.length}`);
  for (const id of live) assert.ok(kept.includes(id));
  fs.rmSync(root, { recursive: true });
});
