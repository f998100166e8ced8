import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { testDatanodeUuid } from '../blocks/cluster.fixture.js';
import { FsckHarness } from './fsck/fsck-harness.fixture.js';
import { checkDatanodesOkToStop } from './ok-to-stop.js';

test('a decommissioning shows the number of remaining blocks only after they were counted', () => {
  const harness = new FsckHarness([0, 1]);
  const { cluster } = harness;
  const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
  const progress = () => {
    let text = '';
    checkDatanodesOkToStop(harness.deps, [datanode.name], true, (verdict) => {
      text = isFailure(verdict) ? verdict.message : verdict.reasons.join(' ');
    });
    harness.runPendingTicks();
    return text;
  };
  cluster.blocks.setDecommissioning(datanode, true, cluster.nowMs);
  assert.match(progress(), /yet \(its blocks are being checked\)/);
  cluster.settle();
  assert.match(progress(), /yet \(blocks left: 1; 1 /);
});
