import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaseTable } from './lease-table.js';

const limits = { softMs: 60_000, hardMs: 1_200_000 };

test('the lease of a holder passes the soft limit and then the hard limit', () => {
  const leases = new LeaseTable(limits);
  leases.renew('writer', 0);
  assert.equal(leases.softExpired('writer', 60_000), false);
  assert.equal(leases.softExpired('writer', 60_001), true);
  assert.equal(leases.hardExpired('writer', 1_200_000), false);
  assert.equal(leases.hardExpired('writer', 1_200_001), true);
  leases.renew('writer', 1_200_001);
  assert.equal(leases.softExpired('writer', 1_260_001), false);
});

test('an unknown lease holder counts as renewed when it is first queried', () => {
  const leases = new LeaseTable(limits);
  assert.equal(leases.hardExpired('before-the-failover', 5_000_000), false);
  assert.equal(leases.softExpired('before-the-failover', 5_060_001), true);
});

test('only idle lease holders are removed', () => {
  const leases = new LeaseTable(limits);
  leases.renew('open', 0);
  leases.renew('idle', 0);
  Array.from(leases.forgetIdle((holder) => holder === 'open', 2_000_000));
  assert.equal(leases.hardExpired('open', 2_000_000), true);
  assert.equal(leases.hardExpired('idle', 2_000_000), false);
});

test('the lease table does not store an invalid client name', () => {
  const leases = new LeaseTable(limits);
  const name = 'x'.repeat(100_000);
  leases.renew(name, 0);
  assert.equal(leases.hardExpired(name, 2_000_000), false);
});
