import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreCorruption } from '@rfs/base/store';
import type { KeyProvider } from '../../clients/index.js';
import { TestNamenodeGroup } from '../group.fixture.js';

test('background services keep running while every row of the store is damaged', (t) => {
  const group = new TestNamenodeGroup(0, undefined, true, {} as KeyProvider);
  const leader = group.node(1);
  let failedReads = 0;
  const fail = (): never => {
    failedReads++;
    throw new StoreCorruption('a row has a wrong checksum');
  };
  const xAttr = { namespace: 0 as const, name: 'a', value: Uint8Array.of(1) };
  assert.equal(leader.call('setXAttr', { src: '/', xAttr, flag: 1 }, { user: 'root' }).refusal, undefined);
  group.flows = false;
  for (const { machine } of group.nodes) {
    t.mock.method(machine.tree.store, 'get', fail);
    t.mock.method(machine.tree.store, 'range', fail);
  }
  t.mock.getter(leader.blocks, 'deletedBytes', () => group.clock.monotonicMs());

  for (const { services } of group.nodes) services.applied();
  group.clock.advance(60_000);
  failedReads = 0;
  group.clock.advance(10_000);
  assert.ok(failedReads > 0);
});
