import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import fc from 'fast-check';
import { TestCluster } from '../blocks/cluster.fixture.js';
import type { BlockManager } from '../blocks/index.js';
import { Harness } from '../namespace/harness.fixture.js';
import { CommandKind, type NamespaceEvents, StateMachine } from '../namespace/index.js';
import { run, step } from '../namespace/snapshots/copies.fixture.js';
import { MemoryStore } from '../store/index.js';
import { manualLoader } from './block-map-loader.fixture.js';
import type { BlockMapLoader } from './block-map-loader.js';

/** Passes each event to all maps. */
function fanOut(maps: readonly BlockManager[]): NamespaceEvents {
  return new Proxy({} as NamespaceEvents, {
    get:
      (_target, name: keyof NamespaceEvents) =>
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

const steps = fc.array(step, { minLength: 10, maxLength: 60, size: 'max' });

test('a map that is rebuilt while commands are applied has the same content as one that saw all events', () => {
  fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 5 }), (some, rows) => {
      const harness = Harness.made();
      for (const path of ['/a', '/b'] as const) {
        run(harness, { op: 'mkdirs', path });
        run(harness, { op: 'allow', path });
      }
      for (const one of some) run(harness, one);
      harness.run('root', CommandKind.PURGE, { limit: 1_000_000 });
      const ids = new Set(harness.told.map((event) => Number(event.split(' ')[1])));

      const { blocks } = new TestCluster();
      blocks.endRebuild(0 as GenerationStamp);
      const maps = [blocks];
      const store = new MemoryStore();
      const machine = new StateMachine(store, fanOut(maps));
      const all: BlockMapLoader[] = [];
      for (const [at, entry] of harness.log.entries()) {
        if (at % 2 === 1) {
          const rebuilt = new TestCluster().blocks;
          all.push(manualLoader(machine, rebuilt, rows));
          maps.push(rebuilt);
        }
        for (const rebuild of all) rebuild.step();
        machine.applyBatch([entry], []);
      }
      for (const rebuild of all) while (!rebuild.step());
      for (const rebuilt of maps) assert.deepEqual(contentOf(rebuilt, ids), contentOf(blocks, ids));
    }),
    { numRuns: 30, includeErrorInReport: true },
  );
});
