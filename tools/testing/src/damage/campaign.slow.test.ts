import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pause, type Random } from '@rfs/base/env';
import { seededRandom, systemClock } from '@rfs/base/system';
import { checkLmdbFile } from '@rfs/namenode/store';
import { RFS_PROGRAM_PATH, resumeProcess, suspendProcess, until } from '../cluster/index.js';
import {
  type CorruptibleMember,
  flipBit,
  makeUnreadable,
  readErrorEnvironment,
  startCorruptibleMembers,
} from './members.fixture.js';

const ROUNDS = Number(process.env.DAMAGE_ROUNDS ?? 100);
const LIMIT_MS = 20 * 60_000;
const SEED = process.env.DAMAGE_SEED ?? '1';
/** Rows reach the disk soon, and the journal has several segments but does not begin with the first entry. */
const SETTINGS = [
  'namenode.store.flush-interval=500ms',
  'journal.compaction.interval=2s',
  'journal.segment.bytes=64k',
  'journal.retained.bytes=256k',
].flatMap((setting) => ['-D', `rfs.${setting}`]);
/** Checkpoints are frequent, and safe mode ends with the datanode's report. */
const SOLE_SETTINGS = ['-D', 'rfs.journal.retained.bytes=0', '-D', 'dfs.namenode.safemode.extension=0'];
/** The first that matches a member's log is the outcome of a round. */
const OUTCOMES = [
  ['joined with a new journal', /the journal is damaged/],
  ['dropped entries', /dropping damaged entries/],
  ['rebuilt its store', /rebuilt from the journal/],
  ['fetched a store', /store of \S+ is damaged|differs from that of/],
  ['settled its last write', /has lost a write/],
] as const;
const UNNOTICED = 'overwritten or unused';

const outcomeOf = (log: string): string => OUTCOMES.find(([, text]) => text.test(log))?.[0] ?? UNNOTICED;

/** A random position in a page that the newest transaction of a store uses, outside of the page's free space. */
function usedInStore(path: string, random: Random): number {
  const bytes = readFileSync(path);
  const ranges: [number, number][] = [];
  const readSync = (into: Uint8Array, position: number): number => {
    ranges.push([position, into.length]);
    return bytes.copy(into, 0, position);
  };
  Array.from(checkLmdbFile({ size: () => bytes.length, readSync }, bytes.length));
  for (;;) {
    const [page, length] = ranges[random.below(ranges.length)]!;
    const at = random.below(length);
    const [lower, upper] = [24 + bytes.readUInt16LE(page + 20), 24 + bytes.readUInt16LE(page + 22)];
    if (at < lower || at >= upper) return page + at;
  }
}

/** Returns the place, for messages. The newest entries of a sole namenode have no second copy, so its journal is spared. */
function damage(victim: CorruptibleMember, random: Random, isSole: boolean): string {
  const { segments, storeFile } = victim;
  const kind = random.below(isSole ? 2 : 4);
  const path = kind < 2 ? storeFile : segments.at(kind === 2 ? -1 : random.below(segments.length))!;
  const end = readFileSync(path).findLastIndex((byte) => byte !== 0) + 1;
  if (end === 0) return damage(victim, random, isSole);
  const position = kind < 2 ? usedInStore(path, random) : end - 1 - random.below(kind === 2 ? 100 : end);
  const isReadError = random.below(3) === 0;
  if (isReadError) makeUnreadable(path, position);
  else flipBit(path, position, random.below(8));
  return `${isReadError ? 'unreadable' : 'wrong'} byte ${position} of ${path}`;
}

for (const size of [3, 1])
  test(`random damage on one member of ${size} under load loses nothing (DAMAGE_SEED=${SEED})`, (t) =>
    campaign(t, size));

async function campaign(t: TestContext, size: number): Promise<void> {
  const isSole = size === 1;
  const { members, rfs, untilHealthy, replicaCount } = await startCorruptibleMembers(
    t,
    '--namenodes',
    `${size}`,
    ...SETTINGS,
    ...(isSole ? SOLE_SETTINGS : []),
  );
  const [random, loadRandom] = [seededRandom(SEED), seededRandom(SEED).fork('load')];
  const environment = readErrorEnvironment(t);
  const counts: Record<string, number> = {};
  const count = (outcome: string): void => {
    counts[outcome] = (counts[outcome] ?? 0) + 1;
  };
  const acknowledged: string[] = [];
  let serial = 0;
  /** A sole namenode fails the calls that need a damaged row, until it exits. */
  const allowDamage = (error: Error): void => assert.ok(isSole && /is damaged/.test(error.message), error);
  /** Writes and reads through all members, and restarts one that has exited, as a supervisor does. */
  const load = async (stop: AbortSignal, victim: CorruptibleMember): Promise<void> => {
    for (; !stop.aborted; await pause(systemClock, 10)) {
      const { caller, name } = members[loadRandom.below(members.length)]!;
      const entry = `${loadRandom.uint32()}-${serial++}`;
      const outcome = await caller
        .makeFile(`/load/${entry}`)
        .catch(
          (error) =>
            /^(Standby|ObserverRetryOnActive|Retriable|SafeMode)Exception/.test(error.message) || allowDamage(error),
        );
      if (outcome === 'done') acknowledged.push(entry);
      const known = acknowledged.length === 0 ? '/' : `/load/${acknowledged[loadRandom.below(acknowledged.length)]}`;
      assert.notEqual(await caller.exists(known).catch(allowDamage), false, `${name} denies ${known}`);
      if (!isSupervised || !victim.process?.isGone) continue;
      t.diagnostic(`${victim.name} has exited: ${victim.process.log.slice(-1500)}`);
      count('exits of a process');
      victim.start(environment);
    }
  };
  let isSupervised = false;
  for (const member of members) {
    await member.stop();
    member.start(environment);
    await untilHealthy();
  }
  const endMs = systemClock.monotonicMs() + LIMIT_MS;
  for (let round = 1; round <= ROUNDS && systemClock.monotonicMs() < endMs; round++) {
    const victim = members[random.below(members.length)]!;
    // A member that is killed three times in a row counts as unhealthy for ten minutes.
    const hasCrashed = !readFileSync(join(victim.nameDirectory, 'integrity'), 'utf8').includes('"crashesMs":[]');
    const signal = hasCrashed ? 'SIGTERM' : (['SIGSTOP', 'SIGSTOP', 'SIGKILL'] as const)[random.below(3)]!;
    const stop = new AbortController();
    isSupervised = false;
    const loading = load(stop.signal, victim);
    await rfs(`fs -put ${RFS_PROGRAM_PATH} /file${round}`);
    if (signal === 'SIGSTOP') suspendProcess(victim.pid);
    else await victim.stop(signal);
    const place = `round ${round}, ${signal}, ${damage(victim, random, isSole)}`;
    victim.process!.log = '';
    if (signal === 'SIGSTOP') resumeProcess(victim.pid);
    else victim.start(environment);
    isSupervised = true;
    await pause(systemClock, random.below(1000));
    await Promise.all([loading, untilHealthy().finally(() => stop.abort())]).catch((cause) =>
      assert.fail(`${place}: ${cause.message}`),
    );
    let { log } = victim.process!;
    if (signal === 'SIGSTOP' && outcomeOf(log) === UNNOTICED) {
      // A scrub verifies neither page headers nor the free list. Damage there would end the process in a later round.
      await victim.stop();
      await victim.start(environment).rpc();
      await untilHealthy();
      log += victim.process!.log;
    }
    if (isSole) await rfs('dfsadmin -safemode wait');
    for (const { caller, name } of members) {
      const names = new Set(await caller.names('/load'));
      assert.deepEqual(
        acknowledged.filter((entry) => !names.has(entry)),
        [],
        `${place}: missing on ${name}`,
      );
    }
    assert.equal(replicaCount(), round, place);
    assert.equal(await rfs('fs -cat /file*'), readFileSync(RFS_PROGRAM_PATH, 'utf8').repeat(round), place);
    const outcome = outcomeOf(log);
    count(outcome);
    process.stdout.write(`${place}: ${outcome}\n`);
  }
  t.diagnostic(`${JSON.stringify(counts)}; ${acknowledged.length} acknowledged files`);
}

test('damage in any other file of a member is harmless, or the start is refused with the name of the file', async (t) => {
  const { byRole, rfs, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', '3');
  const [, victim] = await byRole();
  await untilHealthy();
  await rfs(`haadmin -repair ${victim.name}`);
  await untilHealthy();
  await victim.stop();
  const paths = readdirSync(victim.nameDirectory, { recursive: true, encoding: 'utf8' })
    .filter((name) => !/^damaged|\.log$|data\.mdb$/.test(name))
    .map((name) => join(victim.nameDirectory, name))
    .filter((path) => statSync(path).isFile() && statSync(path).size > 0);
  assert.ok(paths.length >= 3, paths.join());
  for (const path of paths) {
    const intact = readFileSync(path);
    flipBit(path, Math.min(10, intact.length - 1));
    const started = victim.start();
    await until('it serves or exits', () => started.isGone || started.log.includes('namenode serves'));
    const isRefused = started.isGone;
    if (!isRefused) await untilHealthy();
    await victim.stop();
    if (isRefused) assert.ok(started.log.includes(`${path} is damaged`), started.log);
    t.diagnostic(`${basename(path)}: ${isRefused ? 'refused' : 'harmless'}`);
    writeFileSync(path, intact);
  }
});
