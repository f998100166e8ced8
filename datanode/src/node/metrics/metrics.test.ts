import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from '@rfs/base/metrics';
import { publishVolumeMetrics } from './metrics.js';

test('a disk that was missing when the datanode started counts as failed', async () => {
  const metrics = new Metrics();
  publishVolumeMetrics(
    metrics,
    () => null,
    () => 1,
  );
  assert.match(await metrics.text(), /^rfs_datanode_volumes_failed 1$/m);
});
