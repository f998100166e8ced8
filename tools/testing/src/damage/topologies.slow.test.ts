import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pause } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import { RFS_PROGRAM_PATH, until } from '../cluster/index.js';
import { TestPostgresServer } from '../formats/postgres.js';
import {
  type CorruptibleMember,
  corruptSegmentHeader,
  corruptTextInFile,
  flipBit,
  rootEntryKeySuffix,
  startCorruptibleMembers,
} from './members.fixture.js';

test('a sole namenode rebuilds its store, also after a restore, and drops a broken last write', async (t) => {
  const { members, rfs, call, untilHealthy, untilProblem } = await startCorruptibleMembers(t);
  const [sole] = members as [CorruptibleMember];
  await rfs('fs -mkdir /a /z');
  for (const path of ['/ledger', '/z/intact']) await rfs(`fs -put ${RFS_PROGRAM_PATH} ${path}`);
  await sole.stop();
  corruptTextInFile(sole.storeFile, rootEntryKeySuffix('ledger'));
  const rebuilt = sole.start();
  await untilHealthy();
  assert.match(rebuilt.log, /rebuilt from the journal/);

  await sole.stop();
  corruptSegmentHeader(sole.segments.at(-1)!);
  await sole.start().ended;
  assert.match(sole.process!.log, /is damaged at byte.*restore --in-place/);
  rmSync(join(sole.nameDirectory, 'journal'), { recursive: true });
  await rfs(`restore --in-place --conf ${sole.described.dir}/conf`);
  sole.start();
  await untilHealthy();
  await rfs('dfsadmin -safemode leave');
  await until('it has a checkpoint', () => sole.checkpointFile !== undefined);
  await rfs('fs -mkdir /z/last');
  await sole.stop();
  corruptTextInFile(sole.segments.at(-1)!, '/z/last');
  const restarted = sole.start();
  await untilHealthy();
  assert.match(restarted.log, /dropped the broken last write/);
  assert.equal(await sole.caller.exists('/z/last'), true, 'the store had the change');

  await until('it has a checkpoint for its new journal', () => restarted.log.includes('wrote a checkpoint'));
  await rfs('dfsadmin -safemode wait');
  corruptTextInFile(sole.checkpointFile!, rootEntryKeySuffix('ledger'));
  await rfs('haadmin -verify');
  await until('it has a new checkpoint', () => /checkpoint is damaged.*wrote a checkpoint/s.test(restarted.log));
  await rfs('fs -mkdir /z/newest');
  corruptTextInFile(sole.storeFile, rootEntryKeySuffix('ledger'));
  await call('fs -ls /');
  await restarted.ended;
  assert.match(restarted.log, /Start this namenode again/);
  await sole.start().rpc();
  await rfs('fs -ls /ledger /z/newest');
  await sole.stop();
  rmSync(sole.storeDirectory, { recursive: true });
  await sole.start().rpc();
  await rfs('dfsadmin -safemode wait');
  await rfs('fs -ls /ledger /z/newest');

  // With two faults, it serves what is intact, but does not start again.
  for (const file of [sole.checkpointFile!, sole.storeFile]) corruptTextInFile(file, rootEntryKeySuffix('ledger'));
  await call('fs -ls /');
  await untilProblem(sole, /is damaged.*rfs restore/);
  for (const line of [
    'fs -cat /ledger',
    'fs -ls /',
    'fs -rm -r -skipTrash /z',
    'events',
    `meta export / -o ${sole.nameDirectory}.csv`,
    `backup ${sole.nameDirectory}-backup`,
  ])
    assert.match((await call(line)).err, /is damaged.*rfs restore/, line);
  await assert.rejects(sole.caller.mkdirs('/ledger/below'), /is damaged/);
  assert.match((await call('fsck /z -delete')).out, /is damaged/);
  await rfs('fs -mkdir /z/new');
  assert.equal(await rfs('fs -cat /z/intact'), readFileSync(RFS_PROGRAM_PATH, 'utf8'));
  const { code, out } = await call('doctor');
  assert.ok(code !== 0 && /is damaged/.test(out) && !/All data/.test(out), out);
  await sole.stop();
  await assert.rejects(sole.start().rpc(), /checkpoint-\S+ is damaged too/);
});

test('a checkpoint is removed with its discarded entries, is never formatted over, and replaces the stores of all name directories', async (t) => {
  const { members, rfs } = await startCorruptibleMembers(t);
  const [sole] = members as [CorruptibleMember];
  const restore = `restore --in-place --conf ${sole.described.dir}/conf`;
  const runUntilCheckpoint = async (): Promise<void> => {
    const running = sole.start({}, '-Drfs.journal.max-bytes=1m', '-Drfs.journal.segment.bytes=64k');
    await running.rpc();
    await rfs('dfsadmin -safemode forceExit');
    for (let i = 0; i < 20; i++) await rfs(`fs -setfattr -n user.a -v ${'x'.repeat(16_000)} /kept`);
    await until('it has a checkpoint', () => running.log.includes('wrote a checkpoint'));
    await sole.stop();
    rmSync(sole.storeDirectory, { recursive: true });
  };
  await rfs('fs -mkdir /kept /discarded');
  await sole.stop();
  await runUntilCheckpoint();
  const [index] = /^\d+(?= .*discarded)/m.exec(await rfs(`${restore} --dry-run`))!;
  await rfs(`${restore} --discard-from ${index}`);
  assert.ok(!existsSync(sole.checkpointFile ?? ''));

  await runUntilCheckpoint();
  rmSync(join(sole.nameDirectory, 'journal'), { recursive: true });
  await assert.rejects(sole.start().rpc(), /except for a checkpoint/);
  for (const name of ['journal', 'store']) rmSync(join(sole.nameDirectory, name), { recursive: true });
  renameSync(dirname(sole.checkpointFile!), sole.storeDirectory);
  await rfs(restore);

  const second = `${sole.nameDirectory}2`;
  mkdirSync(second);
  await runUntilCheckpoint();
  const rebuilt = sole.start({}, '--name-dir', `${sole.nameDirectory},${second}`);
  await rebuilt.rpc();
  await until('the second directory has a store', () => rebuilt.log.includes(`"directories":["${second}"]`));
  await sole.stop();
  await sole.start({}, '--name-dir', second).rpc();
  assert.deepEqual([await sole.caller.exists('/kept'), await sole.caller.exists('/discarded')], [true, false]);
});

test('two namenodes with a journal node repair damage, and leave a state mismatch to the operator', async (t) => {
  const { rfs, call, byRole, untilHealthy, untilProblem, replicaCount } = await startCorruptibleMembers(
    t,
    '--namenodes',
    '2+1',
  );
  await rfs(`fs -put ${RFS_PROGRAM_PATH} /ledger`);
  const [leader, follower, journalNode] = await byRole();
  await follower.diverge();
  await untilProblem(leader, /no majority.*haadmin -repair/);
  await rfs('fs -rm -skipTrash /ledger');
  assert.equal(await follower.caller.exists('/ledger'), false);
  assert.match((await call(`ok-to-stop --namenode ${journalNode.name}`)).out, /disputed/);
  const exported = await fetch(
    `http://${follower.described.http}/api/v1/export?path=/&user.name=${userInfo().username}`,
  );
  assert.match(await exported.text(), /RetriableException.*disputed/);
  await rfs(`meta export / -o ${leader.nameDirectory}.csv`);
  await pause(systemClock, 7000);
  assert.equal(replicaCount(), 1, 'after two heartbeats');
  await rfs(`haadmin -repair ${follower.name}`);
  await untilHealthy();
  await until('the replica is deleted', () => replicaCount() === 0);

  await follower.stop();
  truncateSync(follower.storeFile, 10_000);
  follower.start();
  await untilHealthy();
  await journalNode.stop();
  corruptSegmentHeader(journalNode.segments.at(-1)!);
  journalNode.start();
  await untilHealthy();
});

test('a diverged namenode of three is repaired once, and a torn write with a lost member needs the operator', async (t) => {
  const { rfs, call, byRole, untilHealthy, untilProblem } = await startCorruptibleMembers(t, '--namenodes', '3');
  const [leader, victim, third] = await byRole();
  await victim.diverge();
  await until('it is repaired', () => existsSync(join(victim.nameDirectory, 'damaged')));
  await untilHealthy();
  await victim.diverge();
  await untilProblem(victim, /happened again/);
  assert.match((await call('doctor')).out, /differs from that of the majority[\s\S]*tolerate now: 0 namenodes/);
  assert.match((await call(`haadmin -transfer ${victim.name}`)).err, /must be repaired first/);
  await rfs(`haadmin -repair ${victim.name}`);
  await untilHealthy();

  const tear = async (path: string, survivors: CorruptibleMember[]): Promise<void> => {
    await rfs(`fs -mkdir ${path}`);
    for (const member of [victim, third, leader]) await member.stop('SIGKILL');
    for (const member of survivors) {
      appendFileSync(member.segments.at(-1)!, 'the second sector of a write');
      member.start();
    }
  };
  await tear('/first', [leader, victim, third]);
  await untilHealthy();
  await tear('/second', [victim, third]);
  for (const member of [victim, third]) {
    await untilProblem(member, new RegExp(`waits for ${leader.name},`));
    await rfs(`haadmin -acceptLoss ${member.name}`);
  }
  await rfs('fs -mv /first /second');
  assert.equal(await victim.caller.exists('/second/first'), true);
});

test('a namenode of an additional nameservice repairs itself', async (t) => {
  const { members, call, cluster } = await startCorruptibleMembers(t, '--namenodes', '3', '--nameservices', '2');
  const victim = members.at(-1)!;
  await victim.stop();
  flipBit(victim.storeFile, 24);
  victim.start();
  const { rpc } = cluster.description.namenodes.at(-1)!;
  await until('it is healthy', async () => (await call(`haadmin -fs hdfs://${rpc} -verify`)).code === 0);
  assert.ok(existsSync(join(victim.nameDirectory, 'damaged')));
});

test('a row that a remote store has lost is found by the scrub, and again after a restart', async (t) => {
  const postgres = new TestPostgresServer();
  const { members, rfs, call, untilProblem } = await startCorruptibleMembers(
    t,
    '-D',
    `rfs.store=${postgres.url}`,
  ).finally(() => t.after(() => postgres.stop()));
  const [sole] = members as [CorruptibleMember];
  await rfs('fs -mkdir /ledger');
  await sole.stop();
  postgres.execute("DELETE FROM rfs_namespace WHERE position('ledger' IN key) > 0");
  await sole.start().rpc();
  assert.match((await call('haadmin -verify')).out, /rows are missing or outdated/);
  await sole.stop();
  sole.start();
  await untilProblem(sole, /rows are missing or outdated/);
});

test('while a journal node leads because no namenode can, ok-to-stop says that none is active', async (t) => {
  const { rfs, call, byRole } = await startCorruptibleMembers(t, '--namenodes', '2+1');
  const [leader, follower, journalNode] = await byRole();
  await follower.stop();
  await rfs('fs -mkdir /newest');
  await leader.stop();
  truncateSync(follower.storeFile, 10_000);
  follower.start();
  await until('the journal node leads', async () =>
    (await call('haadmin -status')).out.includes(`leader ${journalNode.name}`),
  );
  assert.match((await call(`ok-to-stop --namenode ${journalNode.name}`)).out, /no namenode of \S+ is active/);
});
