import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import * as fc from 'fast-check';
import { BlockManagerHarness } from '../blocks/cluster.fixture.js';
import type { BlockManager } from '../blocks/index.js';
import { NamespaceHarness } from '../namespace/harness.fixture.js';
import { CommandKind, type NamespaceBlockListener, StateMachine } from '../namespace/index.js';
import { randomSnapshotTestStep, runSnapshotTestStep } from '../namespace/snapshots/copies.fixture.js';
import { MemoryStore } from '../store/index.js';
import { manualBlockMapLoader } from './block-map-loader.fixture.js';
import type { BlockMapLoader } from './block-map-loader.js';

/** Passes each event to all maps. */
function fanOut(maps: readonly BlockManager[]): NamespaceBlockListener {
  return new Proxy({} as NamespaceBlockListener, {
    get:
      (_target, name: keyof NamespaceBlockListener) =>
      (...facts: unknown[]): void => {
        for (const { events } of maps) (events[name] as (...all: unknown[]) => void)(...facts);
      },
  });
}

/** What a map knows about the blocks that exist. */
function contentOf(blocks: BlockManager, ids: Iterable<number>): string[] {
  return [...ids].map((id) => {
    const found = blocks.inspect(id as BlockId);
    return `${id}: ${found && [found.owner, found.stamp, found.lengthBytes, JSON.stringify(found.redundancy)].join(' ')}`;
  });
}

const steps = fc.array(randomSnapshotTestStep, { minLength: 10, maxLength: 60, size: 'max' });

test('a map that is rebuilt while commands are applied has the same content as one that saw all events', async () => {
  await fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 5 }), (some, rows) => {
      const harness = NamespaceHarness.made();
      for (const path of ['/a', '/b'] as const) {
        runSnapshotTestStep(harness, { op: 'mkdirs', path });
        runSnapshotTestStep(harness, { op: 'allow', path });
      }
      for (const one of some) runSnapshotTestStep(harness, one);
      harness.run('root', CommandKind.PURGE, { limit: 1_000_000 });
      const ids = new Set(harness.blockEvents.map((event) => Number(event.split(' ')[1])));

      const { blocks } = new BlockManagerHarness();
      blocks.endRebuild(0 as GenerationStamp);
      const maps = [blocks];
      const store = new MemoryStore();
      const machine = new StateMachine(store, fanOut(maps));
      const all: BlockMapLoader[] = [];
      for (const [at, entry] of harness.log.entries()) {
        if (at % 2 === 1) {
          const rebuilt = new BlockManagerHarness().blocks;
          all.push(manualBlockMapLoader(machine, rebuilt, rows));
          maps.push(rebuilt);
        }
        for (const rebuild of all) rebuild.step();
        machine.applyBatch([entry], []);
      }
      for (const rebuild of all) while (!rebuild.step());
      for (const rebuilt of maps) assert.deepEqual(contentOf(rebuilt, ids), contentOf(blocks, ids));
    }),
    { numRuns: 30 },
  );
});
