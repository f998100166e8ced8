import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Status } from '@rfs/protocol/messages';
import { initReplicaRecovery, updateReplicaUnderRecovery } from '../store/index.js';
import { asGenerationStamp } from '../store/store.fixture.js';
import { TestBlockWriter, testBlock, testClientContext, testData } from '../transfer/client.fixture.js';
import { TransferTestDatanode } from '../transfer/node.fixture.js';

const BLOCK = testBlock(1);

/** Starts a datanode. `whileStalled` stalls its disk at the next open, close or rename, until `work` has ended. */
async function start(t: TestContext) {
  const node = await TransferTestDatanode.start();
  t.after(() => node.end());
  const { files } = node.store;
  const whileStalled = <T>(work: () => Promise<T>): Promise<T> => {
    const healthy = { ...files };
    const result = Promise.resolve()
      .then(work)
      .finally(() => Object.assign(files, healthy));
    files.inOrder = async (steps) => {
      files.isResponsive = () => false;
      await Promise.allSettled([result]);
      return healthy.inOrder!(steps);
    };
    return result;
  };
  return { store: node.store, whileStalled, open: () => TestBlockWriter.open(testClientContext(), [node.info], BLOCK) };
}

test('a pipeline is refused when the disk stalls, and the replica that is created later has no writer', async (t) => {
  const { store, whileStalled, open } = await start(t);
  assert.equal((await whileStalled(open)).reply?.status, Status.ERROR);
  assert.equal((await initReplicaRecovery(store, BLOCK, 1002))?.lengthBytes, 0);
});

test('both steps of a block recovery fail when the disk stalls, and a later recovery finds all bytes', async (t) => {
  const { store, whileStalled, open } = await start(t);
  await (await open()).send(testData(1000));
  await assert.rejects(
    whileStalled(() => initReplicaRecovery(store, BLOCK, 1002)),
    /does not respond/,
  );
  await initReplicaRecovery(store, BLOCK, 1003);
  const update = () =>
    updateReplicaUnderRecovery(store, testBlock(1, 1001, 1000), asGenerationStamp(1003), BLOCK.blockId, 1000);
  await assert.rejects(whileStalled(update), /does not respond/);
  assert.equal((await initReplicaRecovery(store, BLOCK, 1004))?.lengthBytes, 1000);
});
