import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { type AllocatedBlock, CommandKind, type FileBlocks, getFileBlocks, liveOrSnapshotTreeAt } from '../index.js';

const root = testCallerOf('root');
const TARGETS = [{ datanodeUuid: 'dn', storageId: 'DS' }];

/** Adds blocks of these lengths to the end of `/f`. Returns their ids. */
function appendBlocks(harness: NamespaceHarness, lengths: readonly number[]): number[] {
  const file = create(harness, '/part');
  let last: { blockId: number; stamp: number; lengthBytes: number } | undefined;
  const ids = lengths.map((lengthBytes) => {
    const command = { ...file, previous: last, targets: TARGETS, minimal: last === undefined ? [] : [last] };
    const { id, stamp } = harness.run('root', CommandKind.ADD_BLOCK, command) as AllocatedBlock;
    last = { blockId: id, stamp, lengthBytes };
    return id;
  });
  harness.run('root', CommandKind.COMPLETE, { ...file, last, minimal: last === undefined ? [] : [last] });
  assert.equal(harness.outcome('root', CommandKind.CONCAT, { target: '/f', sources: ['/part'] }), true);
  return ids;
}

function create(harness: NamespaceHarness, path: string) {
  const file = { path, fileId: 0, clientName: 'c' };
  harness.run('root', CommandKind.CREATE, {
    ...file,
    mode: 0o644,
    flags: 1,
    createParent: true,
    replication: 1,
    blockSizeBytes: 100,
  });
  return file;
}

test('blocks of uneven lengths are found at their offsets after truncates and appends, also in snapshots', async () => {
  const round = fc.record({
    keptPercent: fc.nat(100),
    lengths: fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 1, maxLength: 150, size: 'max' }),
    reads: fc.array(fc.record({ state: fc.nat(), block: fc.nat() }), { minLength: 20, maxLength: 20 }),
  });
  await fc.assert(
    fc.property(fc.array(round, { minLength: 2, maxLength: 5 }), (rounds) => {
      const harness = NamespaceHarness.made();
      harness.run('root', CommandKind.COMPLETE, { ...create(harness, '/f'), minimal: [] });
      harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/' });
      const states = new Map<string, { id: number; index: number; offsetBytes: number; lengthBytes: number }[]>([
        ['/f', []],
      ]);
      for (const [number, { keptPercent, lengths, reads }] of rounds.entries()) {
        const before = states.get('/f') ?? [];
        const blocks = before.slice(0, Math.floor((before.length * keptPercent) / 100));
        const end = (): number => (blocks.at(-1)?.offsetBytes ?? 0) + (blocks.at(-1)?.lengthBytes ?? 0);
        harness.run('root', CommandKind.TRUNCATE, { path: '/f', newLengthBytes: end(), clientName: 'c', storages: [] });
        for (const [at, id] of appendBlocks(harness, lengths).entries())
          blocks.push({ id, index: blocks.length, offsetBytes: end(), lengthBytes: lengths[at] as number });
        harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/', name: `s${number}` });
        states.set('/f', blocks).set(`/.snapshot/s${number}/f`, blocks);
        for (const { state, block } of reads) {
          const [path, all] = [...states][state % states.size]!;
          const wanted = all[block % all.length]!;
          const tree = liveOrSnapshotTreeAt(harness.machine.tree, path);
          const found = getFileBlocks(tree, root, path, wanted.offsetBytes + wanted.lengthBytes - 1, 1) as FileBlocks;
          const shown = [...found.blocks, found.last!].map(({ id, index, offsetBytes, lengthBytes }) => ({
            id,
            index,
            offsetBytes,
            lengthBytes,
          }));
          assert.deepEqual(shown, [wanted, all.at(-1)], path);
        }
      }
    }),
    { numRuns: 25 },
  );
});
