import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync, gzipSync } from 'node:zlib';
import { decompressChunks } from './decompress.js';
import { findMatchingLines } from './matching-lines.js';

async function* each<T>(...items: readonly T[]): AsyncGenerator<T> {
  yield* items;
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const decompressText = async (codec: string, bytes: Uint8Array) =>
  Buffer.concat(await all(decompressChunks(codec, each(bytes.subarray(0, 7), bytes.subarray(7))))).toString();

test('compressed text is read with all its members, and damage is reported', async () => {
  assert.equal(await decompressText('.gz', Buffer.concat([gzipSync('one\n'), gzipSync('two\n')])), 'one\ntwo\n');
  assert.equal(await decompressText('.deflate', deflateSync('one\n')), 'one\n');
  // A frame with one raw block.
  assert.equal(await decompressText('.zst', Buffer.from('28b52ffd20042100006f6e650a', 'hex')), 'one\n');
  await assert.rejects(decompressText('.gz', Buffer.from('this is plain text')), /not a valid \.gz file/);
  const long = gzipSync(Array.from({ length: 999 }, (_, at) => at).join());
  await assert.rejects(decompressText('.gz', long.subarray(0, 500)), /not a valid \.gz file/);
});

test('compressed text that is cut at any byte, or has a wrong checksum, is reported', async () => {
  const text = Array.from({ length: 300 }, (_, at) => `line ${at}\n`).join('');
  for (const [codec, whole] of [
    ['.gz', gzipSync(text)],
    ['.deflate', deflateSync(text)],
  ] as const) {
    assert.equal(await decompressText(codec, Buffer.concat([whole, whole, Buffer.alloc(9)])), text + text);
    for (let length = 1; length < whole.length; length++)
      await assert.rejects(
        decompressText(codec, whole.subarray(0, length)),
        /its end is missing/,
        `${codec} ${length}`,
      );
    await assert.rejects(decompressText(codec, Buffer.from(whole).fill(1, whole.length - 1)), /incorrect/);
  }
});

test('a search counts CR and CRLF as line ends, also between chunks', async () => {
  const found = await all(findMatchingLines(each('a\r', '\nb\r', 'x\r\n\rx\r'), 'x'));
  assert.deepEqual(
    found.map(({ line, after }) => [line, after]),
    [
      [3, ''],
      [5, ''],
    ],
  );
});

test('a small Zstandard input cannot allocate gigabytes', async () => {
  const frame = (window: string, block: string) =>
    Buffer.from(`28b52ffd00${window}${block.repeat(250)}0b000078`, 'hex');
  // Each block repeats one byte: once, or 2 million times. The window has 1 KiB, 8 MiB or 1 GiB.
  assert.equal(await decompressText('.zst', frame('00', '0a000078')), 'x'.repeat(251));
  await assert.rejects(decompressText('.zst', frame('a0', '0a000078')), /too much memory/);
  await assert.rejects(decompressText('.zst', frame('68', 'faffff78')), /too much memory/);
});

test('a search reports a line once, even if it spans chunks or is very long', async () => {
  const long = 'x'.repeat(20_000);
  const chunks = each('a\nan Err', 'or. error.\nerrors\n', `${long}err`, `or.${long}`, 'error.\nerror.');
  const found = await all(findMatchingLines(chunks, 'error.'));
  assert.deepEqual(found[0], { line: 2, before: 'an ', found: 'Error.', after: ' error.' });
  assert.deepEqual(
    found.map(({ line, before }) => [line, before.length]),
    [
      [2, 3],
      [4, 300],
      [5, 0],
    ],
  );
});
