import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatBytes,
  formatCompactCount,
  formatCount,
  formatCountWithNoun,
  formatPermission,
  formatShortTime,
  parseSize,
} from './format.js';

test('sizes with units are parsed', () => {
  for (const text of ['0 B', '999 B', '1.0 KiB', '128 MiB', '12.3 GiB', '4.0 PiB']) {
    assert.equal(formatBytes(parseSize(text)), text);
  }
  assert.equal(parseSize('10g'), 10 * 1024 ** 3);
  assert.equal(parseSize('4096'), 4096);
  assert.throws(() => parseSize('much'), /is not a valid size/);
});

test('permissions are formatted as in ls', () => {
  assert.equal(formatPermission('755'), 'rwxr-xr-x');
  assert.equal(formatPermission('1777'), 'rwxrwxrwt');
  assert.equal(formatPermission('1640'), 'rw-r----T');
});

test('a timestamp of today is formatted without its date', () => {
  const at = (day: number, hour: number) => new Date(2026, 11, day, hour, 5).getTime();
  assert.equal(formatShortTime(at(20, 3), at(20, 9)), '03:05');
  assert.equal(formatShortTime(at(19, 3), at(20, 9)), '2026-12-19 03:05');
});

test('a count takes a singular or plural noun', () => {
  assert.equal(formatCountWithNoun(1, 'copy', 'copies'), '1 copy');
  assert.equal(formatCountWithNoun(1204, 'file'), '1,204 files');
});

test('numbers are formatted in the English locale', () => {
  const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
  const long = new Intl.NumberFormat('en');
  for (const count of [0, 7, 999, 1000, 1204, 99_949, 999_999, 1_000_000, 12_345_678, 2 ** 53 - 1]) {
    assert.equal(formatCount(count), long.format(count));
    if (count < 1e15) assert.equal(formatCompactCount(count), short.format(count));
  }
  assert.equal(formatCompactCount(0.52), '0.5');
});
