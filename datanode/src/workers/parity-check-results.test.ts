import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BlockId, idFromText } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { invalidateReplica } from '../store/index.js';
import {
  asGenerationStamp,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
} from '../store/store.fixture.js';
import { ParityCheckResults } from './parity-check-results.js';

const group = (number: bigint) => idFromText(String(-(2n ** 63n) + 16n * number)) as BlockId;

test('a parity mismatch is reported after a restart, unless its group has passed a check or is gone', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const [kept, repaired, deleted] = [group(1n), group(2n), group(3n)];
  const findings = new ParityCheckResults(fixture.store, silentLogger);
  for (const groupId of [kept, repaired, deleted]) {
    await storeTestReplica(fixture.store, makeTestBlock(internalBlockId(groupId, 2)), seededBytes(10));
    findings.mismatch(groupId, undefined);
  }
  findings.mismatch(kept, 0);
  findings.consistent(repaired);
  await invalidateReplica(fixture.store, internalBlockId(deleted, 2), asGenerationStamp(1001));
  const { message } = new ParityCheckResults((await fixture.crash()).store, silentLogger);
  assert.deepEqual(message, { mismatches: [{ groupId: kept, suspect: 0 }], consistent: [] });
  await fixture.end();
});
