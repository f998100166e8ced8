import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import type { DataConnection } from '@rfs/protocol/transfer';
import type { Block } from '../store/index.js';
import { refuseIfCutOff } from './current-writer.js';
import type { DataTransferDeps } from './service.js';

const BLOCK = { poolId: 'BP-1', blockId: 1, generationStamp: 1001, lengthBytes: 0 } as Block;

/** The outcome of a setup after 12 s, while the client still waits. */
async function setUp(isWriterCheckFailing: boolean, isWriter: boolean | undefined): Promise<string> {
  const clock = new VirtualClock();
  const service = { clock, isWriterCheckFailing: () => isWriterCheckFailing, main: { call: async () => isWriter } };
  const outcome = refuseIfCutOff(
    service as unknown as DataTransferDeps,
    { isLost: false } as DataConnection,
    BLOCK,
    'ann',
  ).then(
    () => 'accepted',
    (error: Error) => error.message,
  );
  for (let ms = 0; ms < 12_000; ms += 100) {
    await nextIteration();
    clock.advance(100);
  }
  return Promise.race([outcome, nextIteration('waiting')]);
}

test('a datanode refuses a new replica only if its checks have failed before, and still do', async () => {
  assert.equal(await setUp(false, undefined), 'accepted');
  assert.equal(await setUp(true, true), 'accepted');
  assert.match(await setUp(true, undefined), /No namenode has confirmed that ann is writing/);
});
