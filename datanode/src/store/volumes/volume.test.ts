import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DiskSpace } from '@rfs/base/disk';
import { DigestCatalog } from '../content/digest-catalog.js';
import type { FileSystem } from '../disk/file-system.js';
import { type NonDfsReservedSpace, Volume } from './volume.js';

/** Creates a volume on a file system with this space. HDFS uses `usedBytes` of it. */
async function volume(space: DiskSpace, usedBytes: number, reservation: Partial<NonDfsReservedSpace> = {}) {
  const files = { space: () => Promise.resolve(space), isResponsive: () => true } as Partial<FileSystem> as FileSystem;
  const made = new Volume({
    index: 0,
    location: { directory: '/data', storageType: 'DISK' },
    storageId: 'DS-1',
    directories: { pool: '/p', current: '/p', finalized: '/p/f', rbw: '/p/r', tmp: '/p/t' } as Volume['directories'],
    catalog: new DigestCatalog(files, '/p/f', () => true),
    files,
    directoryLock: { release: () => Promise.resolve() },
    reservation: { bytes: 0, percent: 0, ...reservation },
  });
  made.plainBytes = usedBytes;
  await made.refreshSpace();
  return made;
}

const figures = ({ capacityBytes, availableBytes, foreignBytes }: Volume) => [
  capacityBytes,
  availableBytes,
  foreignBytes,
];

test('files of other programs use up the reserved space, and only the rest of it is kept free', async () => {
  const space = { totalBytes: 1000, freeBytes: 500, availableBytes: 500 };
  assert.deepEqual(figures(await volume(space, 200)), [1000, 500, 300]);
  assert.deepEqual(figures(await volume(space, 200, { bytes: 300 })), [700, 500, 0]);
  assert.deepEqual(figures(await volume(space, 200, { bytes: 400 })), [600, 400, 0]);
  assert.deepEqual(figures(await volume(space, 200, { percent: 10 })), [900, 500, 200]);
  assert.deepEqual(figures(await volume(space, 200, { bytes: 790 })), [210, 10, 0]);
  assert.deepEqual(figures(await volume(space, 200, { bytes: 2000 })), [0, 0, 0]);
});

test('space that the file system reserves for root does not count as used', async () => {
  const space = { totalBytes: 1000, freeBytes: 550, availableBytes: 500 };
  assert.deepEqual(figures(await volume(space, 200)), [1000, 500, 250]);
  assert.deepEqual(figures(await volume(space, 200, { bytes: 300 })), [700, 450, 0]);
});

test('data written since the last check and reserved space do not count as available', async () => {
  const made = await volume({ totalBytes: 1000, freeBytes: 500, availableBytes: 500 }, 200, { bytes: 400 });
  made.plainBytes += 50;
  made.claimedBytes += 100;
  assert.equal(made.availableBytes, 250);
});
