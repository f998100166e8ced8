import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { clientSettings, withMinPacketSize } from './index.js';

test('with larger packets there are fewer in flight, and packets are never smaller than configured', () => {
  const settings = clientSettings(loadConfig(clientOptions, {}));
  const larger = withMinPacketSize(settings, 256 * 1024);
  assert.deepEqual([larger.writePacketBytes, larger.maximumPacketsInFlight], [256 * 1024, 20]);
  assert.deepEqual(withMinPacketSize(larger, 64 * 1024), larger);
  assert.deepEqual(withMinPacketSize(settings, 0), settings);
});
