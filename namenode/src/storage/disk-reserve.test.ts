import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as defer } from 'node:timers/promises';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import { SuperuserDiskReserve } from './disk-reserve.js';

test("ordinary users' changes are refused when only the disk reserve is left, until disk or store space is freed", async () => {
  const clock = new VirtualClock();
  const disk = { totalBytes: 1000, freeBytes: 500, availableBytes: 500, reusableBytes: 0 };
  const changes: boolean[] = [];
  const reserve = new SuperuserDiskReserve({ clock, logger: silentLogger, measure: async () => disk }, 100);
  reserve.store = { space: disk, isDiskFull: false };
  reserve.onChange = () => changes.push(reserve.isLow);
  const refusalWith = async (availableBytes: number, reusableBytes: number) => {
    Object.assign(disk, { availableBytes, reusableBytes });
    clock.advance(1000);
    await defer();
    return reserve.refusal?.message;
  };
  await reserve.start();
  assert.equal(await refusalWith(100, 0), undefined);
  assert.match((await refusalWith(99, 0)) ?? '', /only superusers can make changes/);
  assert.equal(await refusalWith(90, 10), undefined);
  assert.notEqual(await refusalWith(40, 900), undefined, 'the journal needs the disk itself');
  assert.deepEqual(changes, [true, false, true]);
  reserve.store = { space: disk, isDiskFull: true };
  assert.notEqual(await refusalWith(500, 0), undefined, 'a flush is postponed');
  reserve.close();
});

test('a copy is made only if it fits beside the reserve and the running copies', async () => {
  const measure = async () => ({ totalBytes: 1000, freeBytes: 500, availableBytes: 500 });
  const reserve = new SuperuserDiskReserve({ clock: new VirtualClock(), logger: silentLogger, measure }, 100);
  await assert.rejects(reserve.withRoom(401, assert.fail), /free space/);
  await reserve.withRoom(300, () => assert.rejects(reserve.withRoom(101, assert.fail), /free space/));
  await reserve.withRoom(400, defer);
});
