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
    return { ...usual, isStuck: false, ...changes[index] } as Volume & { isStuck: boolean };
  });
  const disks = new SlowDiskDetector(
    {
      averageServiceMs: (directory, ioClass) => (ioClass === 'write' ? times[Number(directory)] : undefined),
      hasStuckRequest: (directory) => volumes[Number(directory)]!.isStuck,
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
