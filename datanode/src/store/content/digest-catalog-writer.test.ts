import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { VirtualClock } from '@rfs/base/system';
import { subdirOf } from '../disk/layout.js';
import { makeTestBlock, ReplicaStoreFixture, seededBytes, storeTestReplica } from '../store.fixture.js';

const ENDINGS: Readonly<Record<string, [end: (fixture: ReplicaStoreFixture) => unknown, isWritten: boolean]>> = {
  'a crash before the delay has passed loses it': [() => undefined, false],
  'it is written after the delay': [
    ({ store }) => {
      (store.clock as VirtualClock).advance(250);
      return store.volumes[0]!.catalog.load(0);
    },
    true,
  ],
  'it is written when the store closes': [({ store }) => store.close(), true],
  'it is written when its volume is removed': [({ store }) => store.removeVolume(store.volumes[0]!), true],
};

for (const [name, [end, isWritten]] of Object.entries(ENDINGS)) {
  test(`a new record is found at once, and ${name}`, async () => {
    const fixture = await new ReplicaStoreFixture(1).start();
    await storeTestReplica(fixture.store, makeTestBlock(1), seededBytes(10));
    const record = { ...makeTestBlock(2), digest: seededBytes(32) };
    const find = () =>
      fixture.store.volumes[0]!.catalog.find(subdirOf(record.blockId), record.blockId, record.generationStamp);
    fixture.store.catalogs.appendLater(fixture.store.volumes[0]!, record);
    assert.deepEqual(await find(), record.digest);
    await end(fixture);
    await fixture.crash();
    assert.deepEqual(await find(), isWritten ? record.digest : null);
    await fixture.end();
  });
}
