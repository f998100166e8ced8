import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEWEST_LOG_VERSION } from '../../namespace/index.js';
import { MemoryStore } from '../../store/index.js';
import { BackupDecoder, BackupEncoder } from './format.js';
import { encodeBackupPage, visitBackupPageRows } from './rows.js';

const STATE = {
  version: 1,
  index: 9,
  term: 2,
  epoch: 0,
  attributesVersion: 0,
  fileCount: 1,
  lastMemberId: 3,
  lineage: [],
};
const ROWS = [1, 2, 3].map((byte) => ({ key: Buffer.of(byte, 0), value: Buffer.alloc(byte - 1, 0xaa) }));

/** The frames of a backup whose pages have at most two rows. */
function framesOf(state = STATE): Uint8Array[] {
  const store = new MemoryStore();
  store.write((writer) => {
    for (const { key, value } of ROWS) writer.put(key, value);
  });
  const encoder = new BackupEncoder();
  const first = encodeBackupPage(store, undefined, 8);
  const last = encodeBackupPage(store, first.next, 8);
  assert.equal(last.next, undefined);
  return [
    encoder.header({ clusterId: 'C', timeMs: 5, isSecure: false, nameservices: [state] }),
    encoder.rows(0, first.rows),
    encoder.rows(0, last.rows),
    encoder.end(),
  ];
}

function read(chunks: readonly Uint8Array[]) {
  const decoder = new BackupDecoder('x.backup');
  const rows: typeof ROWS = [];
  for (const page of chunks.flatMap((chunk) => decoder.push(chunk)))
    visitBackupPageRows(page.rows, (key, value) => rows.push({ key: Buffer.from(key), value: Buffer.from(value) }));
  return { rows, summary: decoder.end() };
}

test('the format of a backup is pinned (docs/contributing/formats/store.md#backup-files)', () => {
  assert.deepEqual(
    framesOf().map((frame) => Buffer.from(frame).toString('hex')),
    [
      '726673206261636b75700a000000010100000000170a014310051800220e1001180920022800300038014003c04f97d2',
      '0200000000090201000002020001aa67aa7377',
      '02000000000602030002aaaaaa5bb1b1',
      '030000000000dc96c7c2',
    ],
  );
});

test('a backup is read in pieces of any size', () => {
  const file = Buffer.concat(framesOf());
  for (const chunks of [[file], [...file].map((byte) => Uint8Array.of(byte))]) {
    const { rows, summary } = read(chunks);
    assert.deepEqual(rows, ROWS);
    assert.deepEqual([summary.clusterId, summary.rowCount, summary.lengthBytes], ['C', 3, file.length]);
  }
});

test('every changed bit, every truncation, and every misplaced frame is refused with the name of the file', () => {
  const frames = framesOf();
  const file = Buffer.concat(frames);
  for (let at = 0; at < file.length; at++) {
    assert.throws(() => read([file.subarray(0, at)]), /x\.backup is (truncated|not an rfs backup)/);
    for (let bit = 0; bit < 8; bit++)
      assert.throws(() => read([file.with(at, file[at]! ^ (1 << bit))]), /x\.backup is /);
  }
  for (const order of ['023', '0213', '01123', '01233']) {
    assert.throws(() => read([...order].map((at) => frames[Number(at)]!)), /x\.backup is damaged/);
  }
});

test('a foreign file, a newer format and a newer namespace are told apart from damage', () => {
  assert.throws(() => read([Buffer.from('name/journal/ is in this tar file')]), /x\.backup is not an rfs backup/);
  assert.throws(
    () => read([Buffer.from('rfs backup\n\0\0\0\x02')]),
    /NewerRelease: x\.backup is a backup of version 2/,
  );
  assert.throws(
    () => read(framesOf({ ...STATE, version: NEWEST_LOG_VERSION + 1 })),
    /NewerRelease: x\.backup has a namespace/,
  );
});

test('a key that no store takes is refused, although the checksums are right', () => {
  for (const rows of [Uint8Array.of(0, 0), Uint8Array.of(1, 0xff, 0), Uint8Array.of(1, 1, 5)]) {
    const encoder = new BackupEncoder();
    const header = encoder.header({ clusterId: 'C', timeMs: 5, isSecure: false, nameservices: [STATE] });
    assert.throws(() => read([header, encoder.rows(0, rows)]), /x\.backup is damaged/);
  }
});
