import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CsvWriter } from './csv.js';
import { mergePartialExports } from './merge.js';
import type { Row } from './partial-export-writer.js';

const FACTS = [
  { name: 'path', kind: 'text', optional: false },
  { name: 'files', kind: 'long', optional: true },
  { name: 'name_quota', kind: 'long', optional: true },
];

/** One byte at a time, so that lines and characters are cut. */
async function* part(...rows: Row[]): AsyncGenerator<Uint8Array> {
  for (const byte of Buffer.from([FACTS, ...rows].map((line) => `${JSON.stringify(line)}\n`).join('')))
    yield Uint8Array.of(byte);
}

test('the exports of nameservices are merged in byte order of paths, and the totals of a shared directory are summed', async () => {
  const parts = [
    part(['/', 1, null], ['/a', 0, null], ['/😀', 1, null]),
    part(),
    part(['/', 2, null], ['/a', 2, 9], ['/\uffee', 0, null]),
  ];
  let text = '';
  for await (const piece of mergePartialExports(parts, undefined, (columns) => new CsvWriter(columns), {}))
    text += Buffer.from(piece);
  assert.deepEqual(text.trim().split(/\r?\n/), ['path,files,name_quota', '/,3,', '/a,2,9', '/\uffee,0,', '/😀,1,']);
});
