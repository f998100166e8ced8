import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type { NamenodeCalls } from '../namenodes/index.js';
import { LeaseRenewer } from './lease-renewer.js';

const MINUTE_MS = 60_000;

/** Moves the clock in small steps, so that answers can arrive between them. */
async function pass(clock: VirtualClock, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 500) {
    clock.advance(500);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function renewer(respond: () => HdfsFailure | Record<never, never>) {
  const clock = new VirtualClock();
  let renewals = 0;
  const attempt = async (): Promise<unknown> => {
    renewals++;
    return respond();
  };
  const leases = new LeaseRenewer('client', { attempt, call: attempt } as unknown as NamenodeCalls, clock);
  return { clock, leases, renewals: () => renewals };
}

test('the lease is renewed every 30 seconds, but only while files are open', async () => {
  const { clock, leases, renewals } = renewer(() => ({}));
  const holder = { leaseLost: () => assert.fail('the lease is fine') };
  await pass(clock, 2 * MINUTE_MS);
  assert.equal(renewals(), 0);
  leases.add(holder);
  await pass(clock, 5 * MINUTE_MS);
  assert.equal(renewals(), 10);
  leases.remove(holder);
  await pass(clock, 5 * MINUTE_MS);
  assert.equal(renewals(), 10);
});

test('a failed renewal is repeated; after the hard limit the files count as lost', async () => {
  const { clock, leases, renewals } = renewer(() => failure('ConnectException', 'nobody there'));
  let lost: string | undefined;
  const holder = {
    leaseLost: (reason: HdfsFailure) => {
      lost = reason.message;
      leases.remove(holder);
    },
  };
  leases.add(holder);
  await pass(clock, 19 * MINUTE_MS);
  assert.equal(lost, undefined);
  assert.ok(renewals() > 1000);
  await pass(clock, 2 * MINUTE_MS);
  assert.equal(lost, 'nobody there');
});
