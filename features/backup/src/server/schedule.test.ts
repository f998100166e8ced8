import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { BackupEncoder } from '@rfs/namenode/federation';
import { BackupSchedule } from './schedule.js';

const HOUR_MS = 3_600_000;
const STATE = {
  version: 1,
  index: 9,
  term: 2,
  epoch: 0,
  attributesVersion: 0,
  fileCount: 0,
  lastMemberId: 1,
  lineage: [],
};
const nameAt = (hour: number, cluster = 'CID-a'): string => `${cluster}-19700101T0${hour}0000Z.backup`;

/** A schedule that takes a backup every two hours and keeps two. Its timers never fire: `at` does one round. */
function open(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-schedule-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const world = { nowMs: 0, mayTake: true, breaksOff: false };
  const clock = { nowMs: () => world.nowMs, monotonicMs: () => world.nowMs, setTimer: () => ({ cancel: () => {} }) };
  const bytes = async (): Promise<Readable> => {
    const encoder = new BackupEncoder();
    const header = encoder.header({ clusterId: 'CID-a', timeMs: world.nowMs, isSecure: false, nameservices: [STATE] });
    return Readable.from(world.breaksOff ? [header] : [header, encoder.end()]);
  };
  const schedule = new BackupSchedule(
    { clock, log: silentLogger, clusterId: () => 'CID-a', mayTake: () => world.mayTake, open: bytes },
    { directory, intervalMs: 2 * HOUR_MS, keptCount: 2 },
  );
  const at = async (hour: number): Promise<string[]> => {
    world.nowMs = hour * HOUR_MS;
    await schedule.run();
    return readdirSync(directory).sort();
  };
  return { directory, world, schedule, at };
}

test('a backup is taken when the newest is as old as the interval, and then the oldest is removed', async (t) => {
  const { directory, schedule, at } = open(t);
  assert.deepEqual(await at(1), [nameAt(1)]);
  assert.equal(statSync(join(directory, nameAt(1))).mode & 0o777, 0o600);
  assert.deepEqual(await at(2), [nameAt(1)]);
  assert.deepEqual(await at(3), [nameAt(1), nameAt(3)]);
  assert.deepEqual(await at(5), [nameAt(3), nameAt(5)]);
  assert.deepEqual(schedule.status, { directory, intervalMs: 2 * HOUR_MS, lastMs: 5 * HOUR_MS, error: undefined });
});

test('a backup that breaks off removes nothing and leaves nothing, and the status says why', async (t) => {
  const { world, schedule, at } = open(t);
  await at(1);
  await at(3);
  world.breaksOff = true;
  assert.deepEqual(await at(5), [nameAt(1), nameAt(3)]);
  assert.equal(schedule.status?.lastMs, 3 * HOUR_MS);
  assert.match(schedule.status?.error ?? '', /truncated/);
  world.breaksOff = false;
  assert.deepEqual(await at(6), [nameAt(3), nameAt(6)]);
  assert.equal(schedule.status?.error, undefined);
});

test('a namenode that may take no backup still knows the newest one in its directory', async (t) => {
  const { directory, world, schedule, at } = open(t);
  world.mayTake = false;
  writeFileSync(join(directory, nameAt(1)), '');
  assert.deepEqual(await at(7), [nameAt(1)]);
  assert.equal(schedule.status?.lastMs, HOUR_MS);
});

test('partial backups from a crash are removed, and foreign or future-dated files are neither counted nor deleted', async (t) => {
  const { directory, at } = open(t);
  const others = [nameAt(0, 'CID-b'), `${nameAt(0)}.gz`, nameAt(9), 'notes'];
  for (const name of [...others, `${nameAt(0)}.77.part`]) writeFileSync(join(directory, name), '');
  for (const hour of [1, 3]) await at(hour);
  assert.deepEqual(await at(5), [...others, nameAt(3), nameAt(5)].sort());
});
