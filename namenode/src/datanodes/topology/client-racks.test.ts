import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { ClientRacks } from './client-racks.js';
import type { RackLookup } from './rack-resolver.js';

function setUp() {
  const clock = new VirtualClock();
  const running: Parameters<RackLookup>[] = [];
  const racks = new ClientRacks((...lookup) => running.push(lookup), 2, clock);
  /** Ends the next lookup, and returns its addresses. */
  const respond = (found: string[] | undefined) => {
    clock.advance(0);
    const [addresses, done] = running.shift() ?? [];
    done?.(found);
    return addresses;
  };
  return { clock, racks, respond };
}

test('the racks of clients are looked up in batches, once each, and only by IP address', () => {
  const { racks, respond } = setUp();
  for (const host of ['::1', '::1', '--help', '::2', '::3']) assert.equal(racks.rackOf(host), undefined);
  assert.deepEqual(respond(['/a', '/b']), ['::1', '::2']);
  assert.deepEqual(respond(['/c']), ['::3']);
  assert.equal(racks.rackOf('::2'), '/b');
  assert.equal(respond([]), undefined);
});

test('the default rack is retried soon and a known rack late, and a failure keeps the known rack', () => {
  const { clock, racks, respond } = setUp();
  const results = [['/default-rack'], undefined, ['/a'], undefined, ['/b']];
  const seen: string[] = [];
  for (let second = 0; second < 700; second++, clock.advance(1000)) {
    racks.rackOf('::1');
    if (respond(results[seen.length])) seen.push(`${second} ${racks.rackOf('::1')}`);
  }
  assert.deepEqual(seen, ['0 /default-rack', '5 /default-rack', '15 /a', '615 /a', '620 /b']);
});
