import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { deflateSync, gzipSync } from 'node:zlib';
import avro from 'avsc';
import { type FsShellRunResult, runFsShellInProcess } from './shell.fixture.js';
import {
  SAMPLE_BZIP2_AVRO_FILE,
  SAMPLE_BZIP2_SEQUENCE_FILE,
  SAMPLE_MULTI_BLOCK_BZIP2,
  SAMPLE_RANDOMISED_BZIP2,
  SAMPLE_SEQUENCE_FILE,
  SAMPLE_SNAPPY_AVRO_FILE,
  SAMPLE_SNAPPY_SEQUENCE_FILE,
  SAMPLE_SNAPPY_TEXT,
} from './text.fixture.js';

const work = mkdtempSync(join(tmpdir(), 'rfs-text-'));
after(() => rmSync(work, { recursive: true }));

/** The output of `-text` for a file with this name and content. */
function runText(name: string, content: Uint8Array | string): Promise<FsShellRunResult> {
  writeFileSync(join(work, name), typeof content === 'string' ? Buffer.from(content, 'base64') : content);
  return runFsShellInProcess(['-fs', 'file:///', '-text', name], work);
}

async function shown(name: string, content: Uint8Array | string): Promise<string> {
  const outcome = await runText(name, content);
  assert.deepEqual({ code: outcome.code, err: outcome.err }, { code: 0, err: '' });
  return outcome.out;
}

test('text shows sequence files as lines of key and value, with any compression', async () => {
  const lines = [0, -9876543210, 2, -29629629630, 4].map((key, i) => `${key}\tvalue ${i} ä€ ${'x'.repeat(i * 10)}\n`);
  for (const file of [SAMPLE_SEQUENCE_FILE, SAMPLE_BZIP2_SEQUENCE_FILE, SAMPLE_SNAPPY_SEQUENCE_FILE]) {
    assert.equal(await shown('records', file), lines.join(''));
  }
});

test('text shows Avro files as the same JSON that Java writes', async () => {
  const first =
    '{"i":-1,"l":null,"s":"a\\"b\\\\u001f\\n\\u001Fä0","by":"\\u0000äA","f":0.1,"d":0.0,"e":"A","x":"\\u0001\\u0002",' +
    '"ar":[1,2,0],"m":{},"next":null}';
  for (const file of [SAMPLE_SNAPPY_AVRO_FILE, SAMPLE_BZIP2_AVRO_FILE]) {
    const lines = (await shown('rows', file)).split('\n');
    assert.equal(lines.length, 4);
    assert.equal(lines[0], first);
    assert.match(lines[1]!, /"l":\{"long":-9007199254740993\}.*"f":"NaN","d":1\.0E10/);
    assert.ok(lines[1]!.endsWith(`"next":{"a.b.Row":${first}}}`));
    assert.match(lines[2]!, /"next":\{"array":\["A"\]\}\}$/);
  }
});

test('text shows Avro files with the names and defaults that only Java accepts', async () => {
  const long = (value: number): Buffer => avro.Type.forSchema('long').toBuffer(value);
  const text = (value: string): Buffer => avro.Type.forSchema('string').toBuffer(value);
  const fields = [
    { name: 'größe', type: { type: 'int', logicalType: 'date' }, default: 'none' },
    { name: '1st_2d_', type: { type: 'enum', name: 'is-on', symbols: ['n/a', 'a.b'] }, aliases: ['a b'] },
    { name: '__proto__', type: ['is-on', 'null'], default: null },
    { name: 'a.b', type: { type: 'map', values: { type: 'web-shop.is-on' } } },
    { name: '', type: 'null' },
  ];
  const schema = JSON.stringify({ type: 'record', name: 'Row', namespace: 'web-shop', fields });
  const record = Buffer.concat([...[5, 1, 0, 0, 1].map(long), text('a_2d_b'), long(0), long(0)]);
  const sync = Buffer.alloc(16, 7);
  const header = [Buffer.from('Obj\x01'), long(1), text('avro.schema'), text(schema), long(0), sync];
  assert.equal(
    await shown('lenient', Buffer.concat([...header, long(1), long(record.length), record, sync])),
    '{"größe":5,"1st_2d_":"a.b","__proto__":{"web-shop.is-on":"n/a"},"a.b":{"a_2d_b":"n/a"},"":null}\n',
  );
});

test('text decompresses files that are recognized by their first bytes or their name', async () => {
  const content = Buffer.from('some text\n'.repeat(20_000));
  assert.equal(await shown('no-ending', gzipSync(content)), content.toString());
  assert.equal(await shown('a.deflate', deflateSync(content)), content.toString());
  assert.equal(await shown('a.bz2', SAMPLE_RANDOMISED_BZIP2), 'aab'.repeat(3000));
  const twice = Buffer.concat(
    [SAMPLE_MULTI_BLOCK_BZIP2, SAMPLE_MULTI_BLOCK_BZIP2].map((stream) => Buffer.from(stream, 'base64')),
  );
  assert.ok((await shown('b.bz2', twice)) === 'abcde'.repeat(140_000));
  const lines = Array.from({ length: 30 }, (_, i) => `line ${i} aaaaaaaaaa${i % 3 === 0 ? 'bbbb' : ''}\n`);
  assert.equal(await shown('a.snappy', SAMPLE_SNAPPY_TEXT), lines.join(''));
  // Ten bytes in one piece: two literal bytes, then seven copied from two bytes before, and the last byte.
  const lz4 = Uint8Array.of(0, 0, 0, 10, 0, 0, 0, 7, 0x23, 0x61, 0x62, 2, 0, 0x10, 0x21);
  assert.equal(await shown('a.lz4', lz4), 'ababababa!');
  assert.equal(await shown('plain', content), content.toString());
  assert.equal(await shown('one.gz', Uint8Array.of(0x41)), 'A');
  assert.equal(await shown('nothing.bz2', new Uint8Array(0)), '');
});

test('text reports the problem of a damaged file, and continues with the next one', async () => {
  const cut = Buffer.from(SAMPLE_SEQUENCE_FILE, 'base64').subarray(0, 300);
  for (const [name, content, problem] of [
    ['broken.bz2', Buffer.from('BZh9 and nothing'), /broken\.bz2: a bzip2 block starts with wrong bytes/],
    ['cut', cut, /cut: the data ends \d+ bytes too early/],
    ['odd.gz', Buffer.from('no gzip'), /odd\.gz: not in gzip format/],
  ] as const) {
    const outcome = await runText(name, content);
    assert.equal(outcome.code, 1);
    assert.match(outcome.err, problem);
  }
  const unknownClass = Buffer.from(SAMPLE_SEQUENCE_FILE, 'base64').toString('latin1').replace('io.Text', 'io.Test');
  assert.match(
    (await runText('strange', Buffer.from(unknownClass, 'latin1'))).err,
    /can't load class: org.apache.hadoop.io.Test/,
  );
});
