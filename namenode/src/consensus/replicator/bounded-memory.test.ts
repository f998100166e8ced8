import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedRaftGroup } from './group.fixture.js';
import type { RaftReplicator } from './index.js';
import { ResponseRecorder } from './replicator-harness.fixture.js';

/** Virtual time that is long enough to see the growth of a list, even if it grows slowly. */
const LONG_MS = 600_000;
/** The length of lists that are cleaned up regularly varies by less than this. */
const SWING = 200;

/** Objects that belong to the test and keep everything. */
const FIXTURE = /^(SimulatedDisk|VirtualClock|RecordingApplier)$/;

/** The number of elements of all lists, maps and sets that are reachable from `root`, by their path. */
function elementsOf(root: object): Map<string, number> {
  const sizes = new Map<string, number>();
  const seen = new Set<unknown>();
  const visit = (value: unknown, path: string): void => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return;
    seen.add(value);
    if (FIXTURE.test(value.constructor?.name ?? '')) return;
    const isList = Array.isArray(value) || value instanceof Set || value instanceof Map;
    if (!isList) {
      for (const [name, part] of Object.entries(value)) visit(part, `${path}.${name}`);
      return;
    }
    const parts = [...value.values()];
    sizes.set(path, (sizes.get(path) ?? 0) + parts.length);
    for (const part of parts) visit(part, `${path}[]`);
  };
  visit(root, '');
  return sizes;
}

/** Runs `group` twice for a long time, and returns the lists of `replicator` that have grown. */
function grown(
  group: SimulatedRaftGroup,
  replicator: RaftReplicator,
  everySecond: () => void = () => undefined,
): string[] {
  const runs = (): Map<string, number> => {
    for (let ms = 0; ms < LONG_MS; ms += 1000) {
      everySecond();
      group.run(1000);
    }
    group.sent.length = 0;
    return elementsOf(replicator);
  };
  const before = runs();
  const after = runs();
  return [...after]
    .filter(([path, size]) => size > (before.get(path) ?? 0) + SWING)
    .map(([path, size]) => `${path}: ${size}`);
}

test('no in-memory collection of a single namenode grows without bound', () => {
  const group = new SimulatedRaftGroup([1]);
  group.run(1000);
  assert.deepEqual(grown(group, group.leader!.replicator), []);
});

test('no in-memory collection of a leader grows while one follower is down and the disk of another hangs', () => {
  const group = new SimulatedRaftGroup([1, 2, 3, 4, 5]);
  group.run(2000);
  const { replicator } = group.leader!;
  const [away, silent] = group.followers.map((harness) => harness.replicator.self) as [number, number];
  group.down.add(away);
  group.disks.get(silent)!.step = () => false;
  replicator.propose(Buffer.from('a'), new ResponseRecorder().sink());
  assert.deepEqual(grown(group, replicator), []);
  const hung = group.benches.get(silent)!.replicator;
  assert.deepEqual(grown(group, hung), [], 'nor in the one with the hung disk');
});

test('a member that cannot apply the entries that reads need refuses those reads', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  group.run(2000);
  const { replicator } = group.followers[0]!;
  group.disks.get(replicator.self)!.step = () => false;
  group.leader!.replicator.propose(Buffer.from('a'), new ResponseRecorder().sink());
  group.run(1000);
  let refused = 0;
  const read = (): void => replicator.readIndex({ readable: () => assert.fail('stale'), refused: () => refused++ });
  assert.deepEqual(grown(group, replicator, read), []);
  assert.ok(refused > 1000, `${refused} are refused`);
});

test('old memberships are removed together with their part of the log', () => {
  const group = new SimulatedRaftGroup([1, 2, 3], { limits: { retainedBytes: 0, retainedMs: 0, segmentBytes: 5000 } });
  group.run(2000);
  const { replicator } = group.leader!;
  const { voters, context } = replicator.membership!;
  const change = (): void => {
    replicator.changeMembership({ voters, learners: [], context }, new ResponseRecorder().sink());
    for (const [, harness] of group.benches) harness.replicator.compactBelow(harness.replicator.appliedIndex);
  };
  assert.deepEqual(grown(group, replicator, change), []);
  assert.deepEqual(grown(group, group.followers[0]!.replicator, change), []);
});
