import assert from 'node:assert/strict';
import { createReadStream, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deflateSync, gzipSync } from 'node:zlib';
import { ByteReader, ByteWriter, encodeToBytes } from '@rfs/base/bytes';
import { StartRefused } from '@rfs/base/failure';
import {
  enabledEcPolicies,
  findCacheDirective,
  findCachePool,
  MAX_CACHE_DIRECTIVES,
  TTL_NEVER_MS,
  updateCacheDirectiveCounters,
} from '@rfs/namenode/namespace';
import { MemoryStore } from '@rfs/namenode/store';
import { type EditOp, readEditSegment } from '../apache/edits/index.js';
import { ImageReader, ImageSummary } from '../apache/image/index.js';
import {
  deleteAllSnapshots,
  dumpNamespace,
  importIntoMemoryStore,
  SAMPLE_IMAGE_TXIDS,
  sampleApacheNamespaceDump,
  sampleEditOpsAfter,
  sampleImagePath,
  TEST_IMPORT_SETTINGS,
} from './apache-cluster.fixture.js';
import { replayEdits } from './edits/edits.js';
import { FindingCollector } from './findings.js';
import { checkNoRollingUpgrade } from './import-image.js';
import { scanImageForFindings } from './survey.js';
import { ImportTransactionBatcher } from './transaction-batcher.js';

const NEWEST = sampleImagePath(SAMPLE_IMAGE_TXIDS[2]);

function scratchFile(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-import-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'fsimage');
}

/** In Apache, the time of a directory in a snapshot may go on changing. Here it stays what it was. */
const isComparable = (line: string): boolean => !/^times .*\/\.snapshot\/.*, 0\]$/.test(line);

test('an image with snapshots, renames and truncates imports to the namespace that Apache shows', async () => {
  const { machine } = (await importIntoMemoryStore(NEWEST)).loader;
  assert.deepEqual(dumpNamespace(machine), sampleApacheNamespaceDump());
  assert.equal(machine.appliedIndex, 831);
});

for (const txid of SAMPLE_IMAGE_TXIDS) {
  test(`the image of transaction ${txid} plus the later edits import to the same namespace, with no orphan block`, async () => {
    const slices = await importIntoMemoryStore(sampleImagePath(txid));
    await replayEdits(sampleEditOpsAfter(txid), slices, TEST_IMPORT_SETTINGS);
    const { machine } = slices.loader;
    assert.deepEqual(dumpNamespace(machine).filter(isComparable), sampleApacheNamespaceDump().filter(isComparable));
    assert.equal(machine.state.blockCount, 38);
    assert.equal(findCachePool(machine.tree.store, 'hot')?.maxTtlMs, TTL_NEVER_MS);
    assert.equal(findCacheDirective(machine.tree.store, 3)?.pool, 'warm');
    assert.deepEqual(
      enabledEcPolicies(machine).map(({ name }) => name),
      ['RS-6-3-1024k', 'XOR-2-1-1k'],
    );
    await deleteAllSnapshots(slices);
  });
}

test('the replay of edits can be interrupted after any op, and resumed in another process', async () => {
  const store = new MemoryStore();
  await importIntoMemoryStore(sampleImagePath(0), store);
  const ops: EditOp[] = [];
  for await (const op of sampleEditOpsAfter(0)) ops.push(op);
  for (const op of ops) await replayEdits(toAsync([op]), new ImportTransactionBatcher(store), TEST_IMPORT_SETTINGS);
  assert.deepEqual(
    dumpNamespace(new ImportTransactionBatcher(store).loader.machine).filter(isComparable),
    sampleApacheNamespaceDump().filter(isComparable),
  );
});

async function* toAsync(ops: readonly EditOp[]): AsyncGenerator<EditOp> {
  yield* ops;
}

test('an op that does not fit is refused with its transaction, and leaves no trace', async () => {
  const store = new MemoryStore();
  const slices = await importIntoMemoryStore(NEWEST, store);
  const op: EditOp = { kind: 'SET_PERMISSIONS', txid: 832, path: '/nowhere', mode: 0 };
  await assert.rejects(
    replayEdits(toAsync([op]), slices, TEST_IMPORT_SETTINGS),
    /transaction 832 .*\/nowhere does not exist/,
  );
  assert.equal(new ImportTransactionBatcher(store).loader.machine.appliedIndex, 831);
});

test("Apache's editsStored is replayed, and its rolling upgrade is an obstacle only until it is finalized", async () => {
  const name = join(import.meta.dirname, '../../testdata/editsStored');
  const ops: EditOp[] = [];
  for await (const op of readEditSegment({
    name,
    firstTxid: 1,
    lastTxid: undefined,
    open: () => createReadStream(name),
  }))
    ops.push(op);
  const slices = await importIntoMemoryStore(sampleImagePath(0));
  await replayEdits(toAsync(ops.slice(0, -3)), slices, TEST_IMPORT_SETTINGS);
  const inodes = dumpNamespace(slices.loader.machine).filter((line) => line.startsWith('inode'));
  assert.deepEqual(
    inodes.map((line) => `${line.split(' ')[1]} ${line.split(', ')[4]}`).join(', '),
    '/ 0, /directory_mkdir 0, /ec 0, /ec/RS-3-2 6, /ec/replicated 10, /file_concat_target 4608, /file_create 512, ' +
      '/file_moved 0, /file_symlink 0, /hard-lease-recovery-test 11, /update_blocks 0',
  );
  const { store } = slices.loader.machine.tree;
  await replayEdits(toAsync(ops.slice(-3, -2)), slices, TEST_IMPORT_SETTINGS);
  assert.throws(() => checkNoRollingUpgrade(store), /a rolling upgrade is in progress/);
  await replayEdits(toAsync(ops.slice(-2)), slices, TEST_IMPORT_SETTINGS);
  checkNoRollingUpgrade(store);
});

test('more cache directives than rfs can hold are refused', async () => {
  const slices = await importIntoMemoryStore(NEWEST);
  const { loader } = slices;
  loader.transaction(() => updateCacheDirectiveCounters(loader.view.writer, MAX_CACHE_DIRECTIVES - 4, 0));
  const add = (id: number) => {
    const directive = { id, path: '/w', pool: 'hot', expiration: { millis: 1n, isRelative: false } };
    const op = { kind: 'ADD_CACHE_DIRECTIVE', txid: 800 + id, directive } as EditOp;
    return replayEdits(toAsync([op]), slices, TEST_IMPORT_SETTINGS);
  };
  await add(32);
  await assert.rejects(add(33), /cannot import cache directives beyond 100000/);
});

/** The image with each section compressed, as FSImageFormatProtobuf does it. Hadoop 3.5 compresses each sub-section alone. */
function compressed(image: Buffer, codec: string, compress: (bytes: Buffer) => Buffer, isParallel = false): Uint8Array {
  const reader = new ByteReader(image, image.length - 4 - image.readUInt32BE(image.length - 4));
  const summary = ImageSummary.decode(reader, reader.delimitedEnd());
  const writer = new ByteWriter(image.length);
  writer.utf8('HDFSIMG1');
  const sections = summary.sections.flatMap(({ name, offset = 0, length = 0 }) => {
    const start = writer.offset;
    const cuts = isParallel && name === 'INODE' ? [0, 100, 2000] : [0];
    const subSections = cuts.map((cut, at) => {
      const bytes = compress(image.subarray(offset + cut, offset + (cuts[at + 1] ?? length)));
      writer.bytes(bytes);
      return { name: `${name}_SUB`, offset: writer.offset - bytes.length, length: bytes.length };
    });
    return [...(cuts.length > 1 ? subSections : []), { name, offset: start, length: writer.offset - start }];
  });
  const [start, bytes] = [writer.offset, encodeToBytes(ImageSummary, { ...summary, codec, sections })];
  writer.varint32(bytes.length);
  writer.bytes(bytes);
  writer.uint32(writer.offset - start);
  return writer.written();
}

/** A Zstandard frame with a window of 128 KiB and one raw block (RFC 8878). */
function zstdFrame(bytes: Buffer): Buffer {
  const head = Buffer.from('28b52ffd0038000000', 'hex');
  head.writeUIntLE((bytes.length << 3) | 1, 6, 3);
  return Buffer.concat([head, bytes]);
}

test('a compressed image imports to the same namespace, and an unknown codec is refused with a remedy', async (t) => {
  const [path, image] = [scratchFile(t), readFileSync(NEWEST)];
  for (const [codec, compress] of Object.entries({
    DefaultCodec: deflateSync,
    GzipCodec: gzipSync,
    ZStandardCodec: zstdFrame,
  })) {
    for (const isParallel of [false, true]) {
      writeFileSync(path, compressed(image, `org.apache.hadoop.io.compress.${codec}`, compress, isParallel));
      assert.deepEqual(dumpNamespace((await importIntoMemoryStore(path)).loader.machine), sampleApacheNamespaceDump());
    }
  }
  writeFileSync(path, compressed(image, 'org.apache.hadoop.io.compress.LzoCodec', gzipSync));
  await assert.rejects(importIntoMemoryStore(path), /LzoCodec.*dfs.image.compression.codec/);
});

test('a truncated image is refused with the file and the offset', async (t) => {
  const [path, image] = [scratchFile(t), readFileSync(NEWEST)];
  for (let length = 0; length < image.length; length += 97) {
    writeFileSync(path, image.subarray(0, length));
    await assert.rejects(importIntoMemoryStore(path), /fsimage is damaged at byte \d+/);
  }
});

test('an image with any changed byte is imported or refused', async (t) => {
  const [path, image] = [scratchFile(t), readFileSync(NEWEST)];
  const stride = 127;
  let refused = 0;
  for (let at = 0; at < image.length; at += stride) {
    writeFileSync(path, Buffer.from(image).fill((image[at] as number) ^ (1 << (at % 8)), at, at + 1));
    await importIntoMemoryStore(path).catch((error) => {
      assert.ok(error instanceof StartRefused, `byte ${at}: ${error.stack}`);
      refused++;
    });
  }
  assert.ok(refused > image.length / stride / 5);
});

test('the survey counts what an image has, and names what rfs refuses with its path', async (t) => {
  const [path, image] = [scratchFile(t), readFileSync(NEWEST)];
  const survey = async () => {
    const reader = await ImageReader.open(path, tmpdir());
    t.after(() => reader.close());
    const findings = new FindingCollector();
    return { contents: scanImageForFindings(reader, findings), findings: findings.list() };
  };
  writeFileSync(path, image);
  const { contents, findings } = await survey();
  assert.equal(contents.snapshots, sampleApacheNamespaceDump().filter((line) => line.startsWith('snapshot')).length);
  assert.deepEqual([contents.cacheDirectives, findings.filter(({ fate }) => fate === 'refused')], [3, []]);

  // The field of a name with one byte, which is that of /w.
  const at = image.indexOf(Buffer.from([0x1a, 1, 0x77])) + 2;
  writeFileSync(path, image.fill(0xff, at, at + 1));
  const refused = (await survey()).findings.filter(({ fate }) => fate === 'refused');
  assert.deepEqual(
    refused.map(({ count, paths }) => [count, paths]),
    [[1, ['/\ufffd']]],
  );
  await assert.rejects(importIntoMemoryStore(path), /inode 16386: rfs cannot import names that are not UTF-8/);
});
