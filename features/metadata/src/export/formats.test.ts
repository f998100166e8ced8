import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blake3 } from '@rfs/base/checksum';
import * as fc from 'fast-check';
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { ArrowWriter } from './formats/arrow.js';
import { type Column, DictionaryColumn, NumberColumn, TextColumn } from './formats/column.js';
import { CsvWriter } from './formats/csv.js';
import { JsonLinesWriter } from './formats/json-lines.js';
import { ParquetWriter } from './parquet/parquet.js';
import { defineColumn } from './tables/table.js';
import type { TableWriter } from './writer.js';

interface Row {
  readonly path: string;
  readonly owner: string;
  readonly target: string | null;
  readonly depth: number;
  readonly length: number;
  readonly quota: number | null;
  readonly modified: number;
  readonly open: boolean;
}

/** Writes groups of rows. Returns the whole file. */
function write(Writer: new (columns: readonly Column[]) => TableWriter, groups: readonly (readonly Row[])[]): Buffer {
  const path = new TextColumn(defineColumn('path', 'text'));
  const owner = new DictionaryColumn(defineColumn('owner', 'word'));
  const target = new DictionaryColumn(defineColumn('target', 'word', true));
  const depth = new NumberColumn(defineColumn('depth', 'integer'));
  const length = new NumberColumn(defineColumn('length', 'long'));
  const quota = new NumberColumn(defineColumn('quota', 'long', true));
  const modified = new NumberColumn(defineColumn('modified', 'time'));
  const open = new NumberColumn(defineColumn('open', 'flag'));
  const columns = [path, owner, target, depth, length, quota, modified, open];
  const writer = new Writer(columns);
  const pieces: Uint8Array[] = [];
  for (const rows of groups) {
    for (const row of rows) {
      const bytes = Buffer.from(row.path);
      path.add(bytes, 0, bytes.length);
      owner.add(row.owner);
      target.add(row.target);
      depth.add(row.depth);
      length.add(row.length);
      quota.add(row.quota ?? Number.NaN);
      modified.add(row.modified);
      open.add(row.open ? 1 : 0);
    }
    pieces.push(writer.group());
    for (const each of columns) each.clear();
  }
  pieces.push(writer.end({ 'rfs.index': '7' }));
  return Buffer.from(pieces.flatMap((piece) => [...piece]));
}

const text = fc.string({ unit: 'grapheme', maxLength: 12 });
const few = fc.constantFrom('ann', 'bob', 'a,b', 'x"y', '', 'two\nlines', '😀');
const row: fc.Arbitrary<Row> = fc.record({
  path: text.map((name) => `/${name}`),
  owner: few,
  target: fc.option(few),
  depth: fc.integer({ min: 0, max: 1000 }),
  length: fc.oneof(fc.integer({ min: 0, max: 9 }), fc.integer({ min: 0, max: 2 ** 51 })),
  quota: fc.option(fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER })),
  modified: fc.integer({ min: 0, max: 2 ** 42 }),
  open: fc.boolean(),
});
const groups = fc.array(
  fc.oneof(
    fc.array(row, { maxLength: 40 }),
    fc.tuple(row, fc.integer({ min: 1, max: 600 })).map(([one, count]) => Array.from({ length: count }, () => one)),
  ),
  { maxLength: 4 },
);

test('a Parquet file has the same rows when it is read, with types, statistics and metadata', async () => {
  await fc.assert(
    fc.property(groups, async (given) => {
      const bytes = write(ParquetWriter, given);
      const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length) as ArrayBuffer;
      const metadata = parquetMetadata(file);
      assert.deepEqual(metadata.key_value_metadata, [{ key: 'rfs.index', value: '7' }]);
      assert.equal(Number(metadata.num_rows), given.flat().length);
      const filled = given.filter((rows) => rows.length > 0);
      for (const [at, rows] of filled.entries()) {
        const facts = metadata.row_groups[at]?.columns[0]?.meta_data?.statistics;
        const sorted = rows.map(({ path }) => Buffer.from(path)).sort(Buffer.compare);
        assert.deepEqual([facts?.min_value, facts?.max_value], [`${sorted[0]}`, `${sorted.at(-1)}`]);
      }
      const expected = given.flat().map(({ length, quota, modified, ...rest }) => ({
        ...rest,
        length: BigInt(length),
        quota: quota === null ? null : BigInt(quota),
        modified: new Date(modified),
      }));
      const found = given.flat().length === 0 ? [] : await parquetReadObjects({ file });
      assert.deepEqual(found.map(plain), expected.map(plain));
    }),
    { numRuns: 100 },
  );
});

/** The same fields in one order. */
function plain(row: Record<string, unknown>): unknown[] {
  return ['path', 'owner', 'target', 'depth', 'length', 'quota', 'modified', 'open'].map((name) => row[name] ?? null);
}

const ROWS: readonly Row[] = [
  { path: '/a', owner: 'ann', target: null, depth: 1, length: 5, quota: null, modified: 0, open: false },
  { path: '/b,"c"\n', owner: '', target: 'x', depth: 1, length: 2 ** 51, quota: 0, modified: 1.7e12, open: true },
];

test('CSV puts special texts in quotes, and distinguishes an empty text from none', () => {
  assert.equal(
    write(CsvWriter, [ROWS]).toString(),
    'path,owner,target,depth,length,quota,modified,open\n' +
      '/a,ann,,1,5,,1970-01-01T00:00:00.000Z,false\n' +
      '"/b,""c""\n","",x,1,2251799813685248,0,2023-11-14T22:13:20.000Z,true\n',
  );
});

test('CSV keeps its columns when the first value is missing', () => {
  const [quota, depth] = [
    new NumberColumn(defineColumn('quota', 'long', true)),
    new NumberColumn(defineColumn('depth', 'integer')),
  ];
  const writer = new CsvWriter([quota, depth]);
  quota.add(Number.NaN);
  depth.add(12);
  assert.equal(Buffer.from(writer.group()).toString(), 'quota,depth\n,12\n');
});

test('JSON lines have one object for each row, whatever needs an escape', async () => {
  const expected = (row: Row) => ({ ...row, modified: new Date(row.modified).toISOString() });
  const escapes = ['/a"b', '/a\\b', '/a\u001fb'].map((path) => ({ ...(ROWS[0] as Row), path, target: path }));
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 4 }), (given) => {
      const all = [escapes, given];
      const lines = write(JsonLinesWriter, all).toString().trimEnd().split('\n');
      assert.deepEqual(
        lines.map((line) => JSON.parse(line)),
        all.flat().map(expected),
      );
    }),
  );
});

test('an Arrow file has the bytes that pyarrow reads as these rows', () => {
  const bytes = write(ArrowWriter, [ROWS, [], ROWS.slice(0, 1)]);
  assert.equal(bytes.toString('latin1', 0, 8), 'ARROW1\0\0');
  assert.equal(Buffer.from(blake3(bytes)).toString('hex', 0, 8), '793652f397469473');
});
