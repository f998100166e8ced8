import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as defer } from 'node:timers/promises';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import { SuperuserDiskReserve } from './disk-reserve.js';

test("ordinary users' changes are refused when only the disk reserve is left, until disk or store space is freed", async () => {
  const clock = new VirtualClock();
  const disk = { totalBytes: 1000, availableBytes: 500, reusableBytes: 0 };
  const changes: boolean[] = [];
  const deps = { clock, logger: silentLogger, measure: async () => disk, reusableBytes: () => disk.reusableBytes };
  const reserve = new SuperuserDiskReserve({ ...deps, onChange: (isLow) => changes.push(isLow) }, 100);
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
  reserve.close();
});
