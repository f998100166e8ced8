import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GenerationStamp } from '@rfs/base/ids';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { BlockUnderConstruction } from './under-construction.js';

const datanode = {};
const first = { datanode } as DatanodeStorageInfo;
const second = { datanode } as DatanodeStorageInfo;
const OLD = 1001 as GenerationStamp;
const NEW = 1002 as GenerationStamp;

type Report = Parameters<BlockUnderConstruction['addReported']>;

test('if a datanode reports two replicas, the newer one counts, whichever volume reports first', () => {
  const newer: Report = [second, 0, NEW, 700, true];
  const olderOnes: Report[] = [
    [first, 0, OLD, 900, true],
    [first, 0, OLD, 900, false],
    [first, 0, NEW, 900, false],
  ];
  for (const older of olderOnes) {
    for (const reports of [
      [older, newer],
      [newer, older],
    ]) {
      const block = new BlockUnderConstruction([], false);
      for (const report of reports) block.addReported(...report);
      assert.deepEqual(
        block.reported.map(({ storage, stamp, lengthBytes }) => [storage === second, stamp, lengthBytes]),
        [[true, NEW, 700]],
      );
    }
  }
});

test('a new report of a volume replaces its earlier one', () => {
  const block = new BlockUnderConstruction([], false);
  block.addReported(first, 0, OLD, 900, true);
  block.addReported(first, 0, NEW, 900, false);
  assert.deepEqual([block.of(first, 0)?.stamp, block.of(first, 0)?.finalized], [NEW, false]);
});
