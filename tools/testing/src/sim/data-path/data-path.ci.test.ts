import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineSeedTest, simulateCleanly } from '../seeds.suite.js';

// Each of these runs further seeds until one has met its subject.
defineSeedTest(1, { real: true }, 'writers that had to survive faults');
defineSeedTest(2, { real: true, groups: true }, 'moves');
defineSeedTest(3, { real: true, workers: 2 }, 'reads by workers');
defineSeedTest(4, { real: true, namenodes: 1 }, 'snapshots');
defineSeedTest(5, { real: true }, 'forgeries');
defineSeedTest(6, { real: true, datanodes: 6 }, 'datanodes released');

test('one seed gives one history', async () => {
  const history = async (): Promise<unknown[]> => {
    const lines: string[] = [];
    const report = await simulateCleanly({ seed: 1, real: true }, (line) => lines.push(line));
    assert.ok(report.counts.flushes! > 0 && report.counts.faults! > 0);
    return [report, lines];
  };
  assert.deepEqual(await history(), await history());
});
