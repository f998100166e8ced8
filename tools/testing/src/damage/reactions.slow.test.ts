import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fetchRaftMembers, requestProcessStop, until } from '../cluster/index.js';
import {
  CorruptibleMember,
  corruptSegmentHeader,
  corruptTextInFile,
  makeUnreadable,
  readErrorEnvironment,
  rootEntryKeySuffix,
  startCorruptibleMembers,
} from './members.fixture.js';

for (const namenodes of ['1', '3', '2+1']) {
  test(`all of ${namenodes} members drop an unreadable sector of their journals at once, and keep running`, async (t) => {
    const { members, rfs, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', namenodes);
    const environment = readErrorEnvironment(t);
    const restartAll = async (signal?: 'SIGKILL'): Promise<void> => {
      await Promise.all(members.map((member) => member.stop(signal)));
      for (const member of members) member.start(environment);
      await untilHealthy();
    };
    await restartAll();
    await rfs('fs -mkdir /ledger');
    const paths = members.map(({ segments }) => segments.at(-1)!);
    await until('all have the entry', () => paths.every((path) => readFileSync(path).includes('/ledger')));
    for (const path of paths) makeUnreadable(path, readFileSync(path).indexOf('/ledger'));
    await untilHealthy();
    await until('the segments are removed', () => !paths.some(existsSync));
    if (namenodes === '1') assert.match(readdirSync(members[0]!.nameDirectory).join(), /checkpoint-\d/);
    await restartAll('SIGKILL');
    await rfs('fs -mv /ledger /renamed');
    assert.ok(!members.some(({ nameDirectory }) => existsSync(join(nameDirectory, 'damaged'))));
  });

  test(`all of ${namenodes} members start from journals with damage in entries that their stores have`, async (t) => {
    const { members, rfs, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', namenodes);
    await untilHealthy();
    for (const path of ['/ledger', '/later', '/last']) await rfs(`fs -mkdir ${path}`);
    await untilHealthy();
    await Promise.all(members.map((member) => member.stop()));
    const paths = members.map(({ segments }) => segments.at(-1)!);
    for (const path of paths) corruptTextInFile(path, '/ledger');
    for (const member of members) member.start();
    await untilHealthy();
    await until('the segments are removed', () => !paths.some(existsSync));
    await rfs('fs -mv /ledger /later /last');
    assert.ok(!members.some(({ nameDirectory }) => existsSync(join(nameDirectory, 'damaged'))));
  });
}

test('a backup, an export and fsck that are the first to meet damage continue on another namenode', async (t) => {
  const { rfs, byRole, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', '3');
  await rfs('fs -touchz /ledger');
  for (const command of ['backup FILE', 'meta export / -o FILE.csv', 'fsck /']) {
    await untilHealthy();
    await rfs('dfsadmin -safemode wait');
    const [leader, follower] = await byRole();
    const victim = command.startsWith('fsck') ? leader : follower;
    await flushStore(victim);
    const { storeFile } = victim;
    corruptTextInFile(storeFile, rootEntryKeySuffix('ledger'));
    await rfs(command.replace('FILE', `${victim.nameDirectory}-output`));
    await until(`the store is replaced after ${command}`, () => victim.storeFile !== storeFile);
  }
});

test('/jmx works with a damaged row, and a namenode that cannot roll back a change is repaired without a restart', async (t) => {
  const { rfs, byRole, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', '3');
  await rfs('fs -mkdir /ledger');
  await untilHealthy();
  const [, first, second] = await byRole();
  await flushStore(first);
  // The row of the change feed borders on the empty table of the encryption zones.
  corruptTextInFile(first.storeFile, 'ledger');
  assert.match(await (await fetch(`http://${first.described.http}/jmx`)).text(), /"NumEncryptionZones" : -1/);
  await untilHealthy();
  await rfs('fs -touchz /journal');
  await flushStore(second);
  for (const text of [rootEntryKeySuffix('journal'), 'supergroup']) corruptTextInFile(second.storeFile, text);
  await rfs('fs -mv /journal /renamed');
  await untilHealthy();
  assert.equal(await second.caller.exists('/renamed'), true);
});

test('a majority starts from journals with damage in entries that their stores lack', async (t) => {
  const { members, rfs, untilHealthy } = await startCorruptibleMembers(
    t,
    '--namenodes',
    '3',
    '-Drfs.namenode.store.flush-interval=1h',
  );
  await untilHealthy();
  for (const path of ['/ledger', '/later', '/last']) {
    await rfs(`fs -mkdir ${path}`);
    await until(`all journals have ${path}`, () => members.every((member) => member.hasInJournal(path)));
  }
  await Promise.all(members.map((member) => member.stop('SIGKILL')));
  for (const { segments } of members.slice(1)) corruptTextInFile(segments.at(-1)!, '/ledger');
  for (const member of members) member.start();
  await untilHealthy();
  for (const { caller } of members) assert.equal(await caller.exists('/ledger'), true);
  for (const { process } of members.slice(1)) assert.match(process!.log, /fetching entries that the journal lacks/);
});

test('a member whose configuration names no other members replaces its journal', async (t) => {
  const { members, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', '3');
  const [victim] = members as [CorruptibleMember];
  await untilHealthy();
  await restartWithDamagedJournal(victim, '-D', `rfs.raft.peers=${victim.described.rpc}`);
  await untilHealthy();
  assert.ok(existsSync(join(victim.nameDirectory, 'damaged/journal')));
});

test('a member that waits for a leader to replace its journal obeys SIGTERM', async (t) => {
  const { members } = await startCorruptibleMembers(t, '--namenodes', '3');
  const [victim] = members as [CorruptibleMember];
  await members[1]!.stop();
  await restartWithDamagedJournal(victim);
  await until('it waits', () => victim.process!.log.includes('waiting for a leader'));
  requestProcessStop(victim.pid);
  await until('it has exited', () => victim.process!.isGone);
});

test('a spare replaces its journal', async (t) => {
  const settings = ['acts=always', 'stabilization-window=2s', 'dead-member=4s'].map(
    (each) => `-Drfs.federation.controller.${each}`,
  );
  const { cluster, members, byRole } = await startCorruptibleMembers(
    t,
    '--namenodes',
    '3',
    '--spares',
    '1',
    ...settings,
  );
  const [, lost] = await byRole();
  const spare = new CorruptibleMember({ ...lost.described, ...cluster.description.spares![0]! });
  members.push(spare);
  const votingId = async () =>
    (await fetchRaftMembers(cluster)).find(({ name, votes }) => votes && name === 'spare1')?.id;
  await lost.stop();
  await until('the spare votes', async () => (await votingId()) !== undefined);
  const before = await votingId();
  await restartWithDamagedJournal(spare);
  await until('it votes under a new id', async () => ((await votingId()) ?? before) !== before);
});

async function restartWithDamagedJournal(victim: CorruptibleMember, ...words: string[]): Promise<void> {
  await victim.stop();
  corruptSegmentHeader(victim.segments.at(-1)!);
  victim.start({}, ...words);
}

/** An export begins with a flush. */
async function flushStore({ described }: CorruptibleMember): Promise<void> {
  await (await fetch(`http://${described.http}/api/v1/export?user.name=nobody`)).arrayBuffer();
}
