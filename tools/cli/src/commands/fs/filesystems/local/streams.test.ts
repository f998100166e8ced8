import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { LocalFileSink, LocalFileSource } from './streams.js';

const DATA = Buffer.from(seededRandom(1).bytes(3_000_000));

async function newPath(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'rfs-streams-'));
  t.after(() => rm(directory, { recursive: true }));
  return join(directory, 'file');
}

/** Returns a copy of the bytes, and the size of the largest buffer. */
async function read(path: string, fromByte = 0, lengthBytes = Infinity): Promise<[Buffer, number]> {
  const source = new LocalFileSource(await open(path, 'r'), path, fromByte, lengthBytes);
  const pieces: Buffer[] = [];
  let largestBytes = 0;
  for await (const piece of source) {
    pieces.push(Buffer.from(piece));
    largestBytes = Math.max(largestBytes, piece.buffer.byteLength);
  }
  await source.close();
  return [Buffer.concat(pieces), largestBytes];
}

test('a named pipe is read to its end', async (t) => {
  const path = await newPath(t);
  execFileSync('mkfifo', [path]);
  const [[bytes]] = await Promise.all([read(path), writeFile(path, DATA)]);
  assert.ok(bytes.equals(DATA));
});

test('a range is read with buffers that fit its size', async (t) => {
  const path = await newPath(t);
  await writeFile(path, DATA);
  for (const [fromByte, lengthBytes, bufferBytes] of [
    [0, 4096, 16_384],
    [7, 20_000, 65_536],
    [0, Infinity, 1 << 20],
    [1000, Infinity, 1 << 20],
  ] as const) {
    const [bytes, largestBytes] = await read(path, fromByte, lengthBytes);
    assert.ok(bytes.equals(DATA.subarray(fromByte, fromByte + lengthBytes)));
    assert.equal(largestBytes, bufferBytes);
  }
});

test('chunks of any size are written in order', async (t) => {
  const path = await newPath(t);
  const random = seededRandom(2);
  for (const mostBytes of [700, 70_000, 2_500_000]) {
    const sink = new LocalFileSink(await open(path, 'w'), path, false);
    for (let at = 0, end = 0; at < DATA.length; at = end) {
      end = at + random.below(mostBytes);
      await sink.write(DATA.subarray(at, end));
    }
    await sink.close();
    assert.ok((await readFile(path)).equals(DATA));
  }
});
