import assert from 'node:assert/strict';
import process from 'node:process';
import { type TestContext, test } from 'node:test';
import type { GetListingResponseProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { Testbed } from '../disks/index.js';
import { LoadConnection } from '../load/index.js';
import { CURRENT_OS_USER } from '../scale/index.js';
import { type CapacitySystem, startCapacityCluster } from './clusters.js';
import { type CapacityGenerator, type CapacityResult, startCapacityGenerator } from './index.js';

async function start(t: TestContext, setup: Pick<CapacitySystem, 'members' | 'isProduction'>) {
  const testbed = new Testbed();
  const system = { name: 'rfs', isApache: false, settings: { 'rfs.raft.election-timeout': '2s' } };
  const { namenodes, stop } = await startCapacityCluster(testbed, { ...system, ...setup });
  t.after(() => stop().finally(testbed.close));
  const generator: CapacityGenerator = await startCapacityGenerator(testbed, {
    namenodes: namenodes.map(({ rpc }) => rpc),
    clients: 20,
    datanodes: 10,
    usesTokens: setup.isProduction,
  });
  assertCorrect(await generator('fill 100'));
  return { active: namenodes[0]!, generator };
}

function assertCorrect({ count, wrong, failed }: CapacityResult): void {
  assert.deepEqual({ wrong, failed }, { wrong: { count: 0 }, failed: { count: 0 } });
  assert.ok(count > 0);
}

test('the load continues after the leader is killed, and no response is wrong', async (t) => {
  const { active, generator } = await start(t, { members: '3', isProduction: false });
  const writing = generator('fill 2000');
  process.kill(active.pid, 'SIGKILL');
  const result = await writing;
  assertCorrect(result);
  assert.ok(result.retried.count > 0);
  assertCorrect(await generator('mix 1'));
  assertCorrect(await generator('verify'));
});

test('with block tokens, each replica of several users costs a check of its writer', async (t) => {
  const { generator } = await start(t, { members: '1', isProduction: true });
  const result = await generator('fill 100 20 3');
  assertCorrect(result);
  assert.equal(result.writerChecks, 3 * result.count);
  assert.ok(result.writerCheckCalls < result.writerChecks, 'concurrent checks share calls');
  assertCorrect(await generator('verify 3'));
});

test('the generator logs in with a token, and counts a response that contradicts its own changes', async (t) => {
  const { active, generator } = await start(t, { members: '1', isProduction: true });
  const intruder = await LoadConnection.open(active.rpc, protocols.client, CURRENT_OS_USER);
  t.after(() => intruder.close());
  const listing = { src: '/', startAfter: new Uint8Array(), needLocation: false };
  const { dirList } = await intruder.call<GetListingResponseProto>('getListing', listing);
  const root = dirList?.partialListing.map(({ path }) => `${Buffer.from(path)}`).find((name) => /^capacity/.test(name));
  const fileOf = (client: number): string =>
    `/${root}/warehouse/task-1-${client}/table/month=0/day=0/part-00-c000.snappy.parquet`;
  await intruder.call('delete', { src: fileOf(0), recursive: false });
  await intruder.call('setPermission', { src: fileOf(1), permission: { perm: 0o666 } });
  await intruder.call('delete', { src: fileOf(2), recursive: false });
  await intruder.call('rename', { src: fileOf(3), dst: fileOf(2) });
  assert.equal((await generator('verify')).wrong.count, 4);
  assertCorrect(await generator('mix 1'));
});
