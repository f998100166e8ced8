import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BlockId, idFromText } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { invalidate } from '../store/index.js';
import { block, bytes, Fixture, stamp, stored } from '../store/store.fixture.js';
import { ParityFindings } from './parity-findings.js';

const group = (number: bigint) => idFromText(String(-(2n ** 63n) + 16n * number)) as BlockId;

test('a parity mismatch is reported after a restart, unless its group has passed a check or is gone', async () => {
  const fixture = await new Fixture(2).start();
  const [kept, repaired, deleted] = [group(1n), group(2n), group(3n)];
  const findings = new ParityFindings(fixture.store, silentLogger);
  for (const groupId of [kept, repaired, deleted]) {
    await stored(fixture.store, block(internalBlockId(groupId, 2)), bytes(10));
    findings.mismatch(groupId, undefined);
  }
  findings.mismatch(kept, 0);
  findings.consistent(repaired);
  await invalidate(fixture.store, internalBlockId(deleted, 2), stamp(1001));
  const { message } = new ParityFindings((await fixture.crash()).store, silentLogger);
  assert.deepEqual(message, { mismatches: [{ groupId: kept, suspect: 0 }], consistent: [] });
  await fixture.end();
});
