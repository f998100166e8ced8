import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runCapturingOutput } from '../run-command.fixture.js';
import { debugCommand } from './index.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-debug-'));
after(() => rmSync(directory, { recursive: true }));
const [block, meta] = [join(directory, 'blk_1'), join(directory, 'blk_1.meta')];
/** Large enough to be read in several pieces, and with a short last chunk. */
const data = Buffer.alloc(5_000_001, 'some bytes');
writeFileSync(block, data);

test('rfs debug computes the checksums of a block file, and verifies the file against them', async () => {
  const made = await runCapturingOutput(debugCommand, 'computeMeta', '-block', block, '-out', meta);
  assert.deepEqual([made.code, made.err], [0, '']);
  assert.equal(readFileSync(meta).length, 7 + 4 * Math.ceil(data.length / 512));
  const type = 'Checksum type: DataChecksum(type=CRC32C, chunkSize=512)\n';
  assert.deepEqual(await runCapturingOutput(debugCommand, 'verifyMeta', '-meta', meta), {
    code: 0,
    out: type,
    err: '',
  });
  const good = await runCapturingOutput(debugCommand, 'verifyMeta', '-meta', meta, '-block', block);
  assert.deepEqual(good, {
    code: 0,
    out: `${type}Checksum verification succeeded on block file ${block}\n`,
    err: '',
  });
  assert.equal((await runCapturingOutput(debugCommand, 'computeMeta', '-block', block, '-out', meta)).code, 5);

  const worse = Buffer.from(data);
  worse[4_500_000]! ^= 1;
  writeFileSync(block, worse);
  const bad = await runCapturingOutput(debugCommand, 'verifyMeta', '-meta', meta, '-block', block);
  assert.match(bad.out, /verifyChunkedSums error: Checksum error: .+ at 4499968\n$/);
  assert.equal(bad.code, 1);
});

test('wrong arguments have the exit codes of Hadoop', async () => {
  const codes: Record<number, readonly string[]> = {
    0: ['help'],
    1: ['verifyMeta', '-block', block],
    2: ['computeMeta', '-out', meta],
    3: ['computeMeta', '-block', join(directory, 'none')],
    4: ['computeMeta', '-block', block],
  };
  for (const [code, args] of Object.entries(codes))
    assert.equal((await runCapturingOutput(debugCommand, ...args)).code, Number(code));
  assert.equal((await runCapturingOutput(debugCommand, 'nix')).code, 1);
});
