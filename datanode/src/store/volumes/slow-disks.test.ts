import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlowDiskDetector, type SlowDiskSettings } from './slow-disks.js';
import type { Volume } from './volume.js';
import { RoundRobinPolicy } from './volume-choice.js';

const SETTINGS: SlowDiskSettings = { minServiceMs: 20, minDisks: 2, maxExcluded: Number.POSITIVE_INFINITY };

/** The slow and the chosen ones among volumes with these service times of writes. */
function setUp(
  times: readonly (number | undefined)[],
  settings: Partial<SlowDiskSettings> = {},
  changes: object[] = [],
) {
  const volumes = times.map((_, index) => {
    const usual = { index, directory: `${index}`, failure: null, storageType: 'DISK', availableBytes: 100 };
    return { ...usual, written: new Set(), isStuck: false, ...changes[index] } as Volume & { isStuck: boolean };
  });
  const disks = new SlowDiskDetector(
    {
      averageServiceMs: (directory, ioClass) => (ioClass === 'write' ? times[Number(directory)] : undefined),
      hasStuckRequest: (directory) => volumes[Number(directory)]!.isStuck,
      isWriting: () => true,
    },
    { ...SETTINGS, ...settings },
  );
  const policy = disks.avoidedBy(new RoundRobinPolicy());
  return {
    slow: disks.findSlow(volumes).map(({ volume }) => volume.index),
    chosen: [...new Set(volumes.map(() => policy.choose(volumes, 10).index))].sort(),
  };
}

test('a disk is slow if it exceeds the threshold and three times the median of the others', () => {
  assert.deepEqual(setUp([10, 31, 10, 90, 10]), { slow: [3, 1], chosen: [0, 2, 4] });
  assert.deepEqual(setUp([10, 29, 10]).slow, []);
  assert.deepEqual(setUp([0.1, 19, 0.1]).slow, []);
  assert.deepEqual(setUp([1, 90, 90]).slow, []);
});

test('a disk is compared only with working disks of its type that have measurements', () => {
  assert.deepEqual(setUp([undefined, 90, undefined]).slow, []);
  assert.deepEqual(setUp([1, 90], {}, [{ storageType: 'SSD' }]).slow, []);
  assert.deepEqual(setUp([1, 90], {}, [{ failure: new Error() }]).slow, []);
  assert.deepEqual(setUp([1, 90], { minDisks: 3 }).slow, []);
});

test('a slow disk gets new replicas if no other has room, or if the setting forbids its exclusion', () => {
  assert.deepEqual(setUp([1, 90], {}, [{ availableBytes: 5 }]), { slow: [1], chosen: [1] });
  assert.deepEqual(setUp([1, 90], { maxExcluded: 0 }), { slow: [1], chosen: [0, 1] });
});

test('a disk with a stuck request is avoided but not reported, unless all have one', () => {
  assert.deepEqual(setUp([1, 1], {}, [{ isStuck: true }]), { slow: [], chosen: [1] });
  assert.deepEqual(setUp([1, 1], {}, [{ isStuck: true }, { isStuck: true }]).chosen, [0, 1]);
});

test('a disk on which a replica waits for a write is avoided, unless only a slow disk is left', () => {
  const busy = { written: new Set([{}]) as Volume['written'] };
  assert.deepEqual(setUp([1, 1, 1], {}, [busy]).chosen, [1, 2]);
  assert.deepEqual(setUp([1, 1, 90], {}, [busy, busy]).chosen, [0, 1]);
});

test('a volume that was avoided in its turn is chosen next', () => {
  const volumes = [0, 1, 2].map((index) => ({ index, availableBytes: 100 }) as Volume);
  const policy = new RoundRobinPolicy();
  const chosen = [volumes.slice(1), volumes, volumes].map((candidates) => policy.choose(candidates, 10).index);
  assert.deepEqual(chosen, [1, 0, 2]);
});
