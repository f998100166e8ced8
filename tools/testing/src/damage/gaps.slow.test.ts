import assert from 'node:assert/strict';
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { until } from '../cluster/index.js';
import { TestPostgresServer } from '../formats/postgres.js';
import {
  type CorruptibleMember,
  corruptSegmentHeader,
  corruptTextInFile,
  rootEntryKeySuffix,
  startCorruptibleMembers,
} from './members.fixture.js';

const PATHS = ['/first', '/second', '/third', '/fourth', '/fifth', '/sixth'];

/** Starts a group, makes changes that no store has flushed, and kills all members. */
async function crashedGroup(t: TestContext, namenodes: '3' | '2+1' | '1+2', ...words: string[]) {
  const size = namenodes === '3' ? '3' : '2+1';
  const group = await startCorruptibleMembers(
    t,
    '--namenodes',
    size,
    '-Drfs.namenode.store.flush-interval=1h',
    ...words,
  );
  const members = group.members as [CorruptibleMember, CorruptibleMember, CorruptibleMember];
  // The clients' configuration may name a journal node.
  const fs = (line: string) => group.rfs(`fs -fs hdfs://${members[0].described.rpc} ${line}`);
  await group.untilHealthy();
  if (namenodes === '1+2') {
    await group.rfs(`haadmin -remove ${members[1].name}`);
    await members[1].becomeJournalNode();
    await until('it has joined', async () => (await group.rfs('haadmin -status')).includes(members[1].name));
    await group.untilHealthy();
  }
  for (const path of PATHS) {
    await fs(`-mkdir ${path}`);
    await until(`all journals have ${path}`, () => members.every((member) => member.hasInJournal(path)));
  }
  await Promise.all(members.map((member) => member.stop('SIGKILL')));
  const untilRepaired = async (): Promise<void> => {
    await group.untilHealthy();
    await fs(`-ls ${PATHS.join(' ')}`);
  };
  return { ...group, members, fs, untilRepaired };
}

test('the only namenode waits for a journal node that has its damaged entry, and gets a new checkpoint', async (t) => {
  const { members, fs, untilRepaired } = await crashedGroup(t, '1+2');
  const [namenode, damaged, intact] = members;
  for (const { segments } of [namenode, damaged]) corruptTextInFile(segments.at(-1)!, '/second');
  damaged.start();
  const waiting = namenode.start();
  await until('it waits', () => waiting.log.includes(`It waits for ${intact.name},`));
  await namenode.stop('SIGKILL');
  intact.start();
  namenode.start();
  await untilRepaired();
  assert.ok(namenode.checkpointFile);

  await fs('-mkdir /newest');
  await namenode.stop();
  corruptTextInFile(namenode.storeFile, rootEntryKeySuffix('second'));
  namenode.start();
  await untilRepaired();
  await fs('-ls /newest');
});

test('the only namenode continues a journal whose damage hides its vote and the membership', async (t) => {
  const { members, untilRepaired } = await crashedGroup(t, '1+2');
  const [namenode, ...journalNodes] = members;
  const damaged = namenode.segments.at(-1)!;
  corruptSegmentHeader(damaged);
  const waiting = namenode.start();
  await until('it waits', () => waiting.log.includes('waiting for a leader'));
  for (const member of journalNodes) member.start();
  await untilRepaired();
  assert.match(waiting.log, /continuing the damaged journal/);
  assert.ok(!existsSync(damaged));
});

test('a namenode with the only intact store continues its damaged journal, and repairs the other', async (t) => {
  const { members, fs, untilRepaired } = await crashedGroup(t, '2+1');
  const [intact, other] = members;
  for (const member of members) member.start();
  await untilRepaired();
  await Promise.all([intact.stop(), other.stop()]);
  corruptSegmentHeader(intact.segments.at(-1)!);
  corruptTextInFile(other.storeFile, rootEntryKeySuffix('fifth'));
  const continued = intact.start();
  other.start();
  await untilRepaired();
  await fs('-mkdir /newest');
  assert.match(continued.log, /continuing the damaged journal/);
});

for (const [size, count] of [
  ['1+2', 1],
  ['2+1', 2],
] as const) {
  test(`the namenodes of a group of ${size} fetch the entries of their deleted oldest segments`, async (t) => {
    const { members, fs, untilRepaired } = await crashedGroup(t, size, '-Drfs.journal.segment.bytes=65536');
    const namenodes = members.slice(0, count);
    for (const member of members) member.start();
    const padding = `/${'x'.repeat(250)}`.repeat(20);
    for (let i = 0; namenodes.some(({ segments }) => segments.length < 3); i++) await fs(`-mkdir -p /${i}${padding}`);
    await Promise.all(namenodes.map((member) => member.stop('SIGKILL')));
    for (const { segments } of namenodes) rmSync(segments[0]!);
    const restarted = namenodes.map((member) => member.start());
    await untilRepaired();
    for (const { log } of restarted) assert.match(log, /fetching entries/);
  });
}

test('the only namenode continues a journal that has lost all its files', async (t) => {
  const { members, fs, untilRepaired } = await crashedGroup(t, '1+2');
  const [namenode] = members;
  for (const member of members) member.start();
  await untilRepaired();
  // This flushes the store. With a store that was never flushed, the name directory would be as good as empty.
  await namenode.stop();
  namenode.start();
  await untilRepaired();
  await fs('-mkdir /newest');
  await namenode.stop('SIGKILL');
  rmSync(join(namenode.nameDirectory, 'journal'), { recursive: true });
  namenode.start();
  await untilRepaired();
  await fs('-ls /newest');
});

test('the only namenode rebuilds a damaged store across a gap in its journal', async (t) => {
  const { members, untilRepaired } = await crashedGroup(t, '1+2');
  const [namenode] = members;
  for (const member of members) member.start();
  await untilRepaired();
  await namenode.stop();
  corruptTextInFile(namenode.storeFile, rootEntryKeySuffix('fifth'));
  corruptTextInFile(namenode.segments.at(-1)!, '/second');
  const rebuilt = namenode.start();
  await untilRepaired();
  assert.match(rebuilt.log, /rebuilt from the journal/);
});

test("without a majority of journals, a namenode is restored with a copy of the journal node's", async (t) => {
  const { members, rfs, fs } = await crashedGroup(t, '2+1');
  const [namenode, , journalNode] = members;
  const journal = join(namenode.nameDirectory, 'journal');
  rmSync(journal, { recursive: true });
  cpSync(join(journalNode.nameDirectory, 'journal'), journal, { recursive: true });
  await rfs(`restore --in-place --conf ${namenode.described.dir}/conf`);
  namenode.start();
  await until('it serves', async () => (await namenode.caller.exists('/')) === true);
  await fs(`-ls ${PATHS.join(' ')}`);
});

test('if all stores are damaged, one that is removed is rebuilt from the journals', async (t) => {
  const { members, untilProblem, untilRepaired } = await crashedGroup(t, '2+1');
  const [first, second] = members;
  for (const member of members) member.start();
  await untilRepaired();
  for (const namenode of [first, second]) {
    await namenode.stop();
    corruptTextInFile(namenode.storeFile, rootEntryKeySuffix('fifth'));
  }
  for (const namenode of [first, second]) namenode.start();
  await untilProblem(first, /No running namenode has an undisputed copy/);
  await first.stop();
  rmSync(first.storeDirectory, { recursive: true });
  first.start();
  await untilRepaired();
});

test('three namenodes whose journals are damaged in different entries lose nothing', async (t) => {
  const { members, untilRepaired } = await crashedGroup(t, '3');
  for (const [at, { segments }] of members.entries()) corruptTextInFile(segments.at(-1)!, PATHS[at]!);
  for (const member of members) member.start();
  await untilRepaired();
  for (const { caller, nameDirectory } of members) {
    for (const path of PATHS) assert.equal(await caller.exists(path), true);
    assert.ok(!existsSync(join(nameDirectory, 'damaged')));
  }
});

test('three namenodes with a remote store fill the gaps in their journals', async (t) => {
  const postgres = new TestPostgresServer();
  const { members, untilRepaired } = await crashedGroup(t, '3', `-Drfs.store=${postgres.url}`).finally(() =>
    t.after(() => postgres.stop()),
  );
  for (const [at, { segments }] of members.entries()) corruptTextInFile(segments.at(-1)!, PATHS[at]!);
  const processes = members.map((member) => member.start());
  await untilRepaired();
  assert.ok(processes.some(({ log }) => log.includes('fetching entries that the journal lacks')));
});
