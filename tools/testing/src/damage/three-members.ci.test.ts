import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { RFS_PROGRAM_PATH, until } from '../cluster/index.js';
import { corruptTextInFile, rootEntryKeySuffix, startCorruptibleMembers } from './members.fixture.js';

test('three namenodes return to health after silent damage on one', async (t) => {
  const { members, rfs, call, byRole, untilHealthy, untilProblem, replicaCount } = await startCorruptibleMembers(
    t,
    '--namenodes',
    '3',
  );
  const isEverywhere = async (path: string): Promise<void> => {
    await untilHealthy();
    for (const { caller, name } of members) assert.equal(await caller.exists(path), true, `${path} on ${name}`);
  };
  await rfs('fs -mkdir /warehouse');
  await rfs(`fs -put ${RFS_PROGRAM_PATH} /ledger`);

  await t.test('the cluster recovers from a flipped bit in a store key of a stopped follower', async () => {
    const [, victim] = await byRole();
    assert.equal(await victim.caller.exists('/ledger'), true);
    await victim.stop();
    corruptTextInFile(victim.storeFile, rootEntryKeySuffix('warehouse'));
    victim.start();
    await rfs(`fs -put ${RFS_PROGRAM_PATH} /warehouse/new`);
    await isEverywhere('/warehouse/new');
    assert.ok(existsSync(join(victim.nameDirectory, 'damaged/store/data.mdb')));
    await rfs(`haadmin -transfer ${victim.name}`);
    assert.equal(await rfs('fs -cat /warehouse/new'), readFileSync(RFS_PROGRAM_PATH, 'utf8'));
  });

  await t.test(
    'the cluster recovers from a flipped bit that the running leader meets while it applies a change',
    async () => {
      await untilHealthy();
      const [leader] = await byRole();
      corruptTextInFile(leader.storeFile, rootEntryKeySuffix('ledger'));
      assert.equal(await leader.caller.rename('/ledger', '/renamed'), 'done');
      await isEverywhere('/renamed');
      assert.notEqual((await byRole())[0], leader);
    },
  );

  await t.test('the cluster recovers when a name directory is replaced by an older copy', async () => {
    const [, victim] = await byRole();
    const copy = `${victim.nameDirectory}-copy`;
    await victim.stop();
    cpSync(victim.nameDirectory, copy, { recursive: true });
    victim.start();
    await rfs('fs -mkdir /later');
    await isEverywhere('/later');
    await victim.stop();
    rmSync(victim.nameDirectory, { recursive: true });
    renameSync(copy, victim.nameDirectory);
    victim.start();
    await until('it has caught up', async () => readFileSync(victim.segments.at(-1)!).includes('/later'));
    await isEverywhere('/later');
  });

  await t.test(
    'the cluster recovers from a corrupt last journal write whose only other copy is temporarily unavailable',
    async () => {
      const [leader, victim, third] = await byRole();
      await third.stop();
      await rfs('fs -mkdir /acknowledged');
      for (const member of [victim, leader]) await member.stop('SIGKILL');
      corruptTextInFile(victim.segments.at(-1)!, '/acknowledged');
      for (const member of [victim, third]) member.start();
      await untilProblem(victim, new RegExp(`waits for ${leader.name},.*-acceptLoss ${victim.name}`));
      assert.match((await call(`haadmin -acceptLoss ${third.name}`)).err, /not waiting/);
      leader.start();
      await isEverywhere('/acknowledged');
    },
  );

  await t.test('the cluster recovers from a flipped bit in an old journal write of a running member', async () => {
    const [, victim] = await byRole();
    const segment = victim.segments.at(-1)!;
    corruptTextInFile(segment, '/later');
    await isEverywhere('/later');
    await until('the segment is removed', () => !existsSync(segment));
    assert.ok(!existsSync(join(victim.nameDirectory, 'damaged/journal')));
  });
  assert.equal(replicaCount(), 2);
});
