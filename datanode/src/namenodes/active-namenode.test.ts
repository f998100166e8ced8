import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ActiveNamenodeTracker } from './active-namenode.js';

test('the namenode with the newest claim to be active is accepted as active, and may repeat its own last claim', () => {
  const choice = new ActiveNamenodeTracker<string>();
  assert.equal(choice.onHeartbeatResponse('a', true, 10), 'taken');
  assert.equal(choice.onHeartbeatResponse('b', true, 10), 'older');
  choice.onHeartbeatResponse('a', false, 10);
  assert.equal(choice.active, null);
  assert.equal(choice.onHeartbeatResponse('b', true, 10), 'older');
  assert.equal(choice.onHeartbeatResponse('a', true, 10), 'nothing new');
  assert.equal(choice.active, 'a');
  assert.equal(choice.onHeartbeatResponse('b', true, 11), 'taken');
  assert.equal(choice.onHeartbeatResponse('a', true, 10), 'older');
  assert.equal(choice.active, 'b');
});
