import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@rfs/base/system';
import { countDatanodes } from './datanode-counts.js';
import { liveNodesJmxAttribute } from './datanode-tables.js';
import { TEST_DATANODE_STATUS } from './namenode-status.fixture.js';

test('other work runs while /jmx visits the storages of many datanodes', async (t) => {
  const datanodes = Array.from({ length: 250 }, (_, xferPort) => ({
    ...TEST_DATANODE_STATUS,
    xferPort,
    staleStorages: 1,
  }));
  const pauses = t.mock.method(systemClock, 'setTimer').mock;
  assert.equal(Object.keys(JSON.parse(await liveNodesJmxAttribute(datanodes))).length, 250);
  assert.equal(pauses.callCount(), 2);
  assert.equal((await countDatanodes(datanodes)).staleStorages, 250);
  assert.equal(pauses.callCount(), 4);
});
