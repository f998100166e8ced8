import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Testbed } from '../disks/index.js';
import { decommissionScenario } from './repair.js';

test('fake datanodes report to a real namenode, and copy the blocks of a datanode that is decommissioned', async () => {
  const testbed = new Testbed();
  const figures: number[] = [];
  const record = (_row: string, figure: number): number => figures.push(figure);
  const options = { system: { name: 'rfs', isApache: false }, settings: {}, timeoutSeconds: 400, failsOver: false };
  await decommissionScenario.play({ testbed, record, blockBytes: 0, ...options }).finally(testbed.close);
  assert.deepEqual(figures.map(Number.isFinite), [true, true]);
});
