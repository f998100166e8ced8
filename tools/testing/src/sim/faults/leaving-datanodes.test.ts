import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { SimDatanode, SimWorld } from '../world/types.js';
import { SimLeavingDatanodes } from './leaving-datanodes.js';

test('a datanode that lost its disk is put back into service only when no namenode counts on its old replicas', () => {
  const node = { id: { hostName: 'host', datanodeUuid: 'new disk' } } as SimDatanode;
  const former = { alive: true, uuid: 'lost disk', registration: node.id };
  const timers: (() => void)[] = [];
  const world = {
    plan: { datanodes: 2 },
    bounds: { replication: [1, 1] },
    random: seededRandom(1),
    scheduler: { after: (_delayMs: number, action: () => void) => timers.push(action) },
    everyMember: [
      { running: { process: { run: () => {} }, server: { blocks: { datanodes: { all: () => [former] } } } } },
    ],
  } as unknown as SimWorld;
  const admin = new SimLeavingDatanodes(() => world);
  const isExcludedLater = (): boolean => {
    for (const action of timers.splice(0)) action();
    return admin.has(node);
  };
  admin.begin(node, 'decommission');
  assert.equal(isExcludedLater(), true);
  former.alive = false;
  assert.equal(isExcludedLater(), false);
});
