import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChildSpaceUsage, DirectorySpaceUsage, UnlistedEntryTotals } from '../api/index.js';
import { layOutTreemap } from './treemap-layout.js';

const NONE: UnlistedEntryTotals = { count: 0, lengthBytes: 0, spaceBytes: 0, files: 0, directories: 0 };

function child(name: string, spaceBytes: number, children?: readonly ChildSpaceUsage[]): ChildSpaceUsage {
  const sums = { lengthBytes: spaceBytes, spaceBytes, files: 1, directories: 0 };
  const kind = children === undefined ? 'file' : 'directory';
  const attributes = { owner: 'alice', group: 'data', modifiedMs: 0, partial: false, quota: null };
  return { ...sums, ...attributes, name, kind, ...(children && { children, rest: NONE }) };
}

test('treemap areas are proportional to size, and children lie within their directory', () => {
  const children = [child('big', 750, [child('a', 500), child('b', 250)]), child('small', 200)];
  const rest = { ...NONE, count: 7, spaceBytes: 50 };
  const space = { ...child('', 1000), path: '/x', quota: null, children, rest } as DirectorySpaceUsage;
  const tiles = layOutTreemap(space, 'bytes', 1000, 1000);
  assert.deepEqual(tiles.map(({ path, name }) => `${path} ${name}`).sort(), [
    '/x 7 others',
    '/x/big big',
    '/x/big/a a',
    '/x/big/b b',
    '/x/small small',
  ]);
  const find = (name: string) => tiles.find((tile) => tile.name === name) as (typeof tiles)[number];
  const [big, small, a] = [find('big'), find('small'), find('a')];
  const ratio = (big.width * big.height) / (small.width * small.height);
  assert.ok(ratio > 3.4 && ratio < 4.1, `750 to 200 is drawn as ${ratio}`);
  assert.ok(a.x >= big.x && a.y > big.y && a.x + a.width <= big.x + big.width && a.y + a.height <= big.y + big.height);
});
