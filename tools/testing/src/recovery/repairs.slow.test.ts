import assert from 'node:assert/strict';
import { rmSync, truncateSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { seededRandom } from '@rfs/base/system';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import { isProcessAlive, killHard, resumeProcess, rpcClientOf, suspendProcess, until } from '../cluster/index.js';
import { BLOCK_BYTES, flipByte, startFsckRepairCluster } from './repairs.fixture.js';

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const ACTIONS = ['-move -delete', '-salvage', '-delete'];
const ROUNDS = 12;
const FILES = 8;
const FAULTS = 3;
const MIB = 1024 * 1024;

type Bed = Awaited<ReturnType<typeof startFsckRepairCluster>>;

/** A file with unique content, and the ranges that must survive: its readable prefix and its intact blocks. */
interface ModelFile {
  path: string;
  readonly bytes: Buffer;
  readonly ranges: (readonly [from: number, to: number])[];
  readonly hasLostBlock: boolean;
}

const pick = <T>(random: Random, items: readonly T[]): T => items[random.below(items.length)]!;

/** Writes a file of three blocks or block groups, and damages some of them, beyond repair or not. */
async function writeFile({ write, replicasAt, blockAt }: Bed, random: Random, path: string): Promise<ModelFile> {
  const isStriped = random.below(6) === 0;
  const [blockBytes, replication] = isStriped ? [2 * MIB, 3] : [BLOCK_BYTES, 1 + random.below(2)];
  const bytes = Buffer.from(random.bytes(3 * blockBytes));
  await write(path, bytes, isStriped ? { ecPolicyName: 'XOR-2-1-1024k', blockSizeBytes: MIB } : { replication });
  const ranges: ModelFile['ranges'] = [];
  let hasLostBlock = false;
  for (let from = 0; from < bytes.length; from += blockBytes) {
    await until('all replicas are reported', async () => (await blockAt(path, from)).locs.length === replication);
    const replicas = await replicasAt(path, from);
    const damagedCount = pick(random, [0, 0, 0, 1, replication]);
    const goodBytes = 512 * random.below(3) ** 4;
    const damage = pick(random, goodBytes === 0 ? [(file: string) => rmSync(file)] : [flipByte, truncateSync]);
    for (const file of replicas.slice(0, damagedCount)) damage(file, goodBytes);
    const isLost = damagedCount === replication;
    if (!isLost) ranges.push([from, from + blockBytes]);
    // An ordinary reader cannot read the prefix of a damaged block group.
    else if (!isStriped && goodBytes > 0) ranges.push([from, from + goodBytes]);
    hasLostBlock ||= isLost;
  }
  return { path, bytes, ranges, hasLostBlock };
}

/** A daemon has the pid 0 while `rfs up` restarts it. */
const isRunning = (pid: number): boolean => pid > 0 && isProcessAlive(pid);

/** One transient fault. `rfs up` restarts the daemons that it kills. */
async function injectFault({ cluster }: Bed, random: Random): Promise<void> {
  const { namenodes, datanodes } = cluster.now();
  const { pid } = pick(random, datanodes);
  const killed = pick(random, [[], [{ pid }], [pick(random, namenodes)], namenodes]);
  // Namenodes that restart while the datanode is paused have never heard from it.
  if (isRunning(pid)) suspendProcess(pid);
  for (const daemon of killed) if (isRunning(daemon.pid)) killHard(daemon.pid);
  await sleep(random.below(killed.length > 1 ? 12_000 : 3000));
  if (isRunning(pid)) resumeProcess(pid);
  await sleep(random.below(3000));
}

/** Moves a file away and a healthy one into its place, or reports intact replicas as corrupt. */
async function changeFile(
  { cluster, dfs, blockAt }: Bed,
  random: Random,
  file: ModelFile,
  spare: ModelFile,
): Promise<void> {
  const { path } = file;
  try {
    if (random.below(2) === 0) {
      const blocks = [await blockAt(spare.path, 0)];
      const rpc = rpcClientOf(cluster);
      await callAsync(rpc, protocols.client, 'reportBadBlocks', { blocks });
      rpc.close();
      return;
    }
    if (await dfs.rename(path, `${path}.old`)) file.path = `${path}.old`;
    if (await dfs.rename(spare.path, path)) spare.path = path;
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
  }
}

/** The ranges that can be read neither in a file of the directory nor in /lost+found. */
async function lostRanges({ rfs, read }: Bed, directory: string, files: readonly ModelFile[]): Promise<string[]> {
  const list = async (path: string) => (await rfs(`fs -ls -R -C ${path}`)).out.split('\n').filter(Boolean);
  const copyPaths = (await list(`/lost+found${directory}`)).filter((path) => !path.includes('_COPYING_'));
  const copies = await Promise.all(copyPaths.map((path) => read(path)));
  const paths = await list(directory);
  const lost: string[] = [];
  for (const { path, bytes, ranges, hasLostBlock } of files) {
    for (const [from, to] of ranges) {
      const wanted = bytes.subarray(from, to);
      let isFound = hasLostBlock && copies.some((copy) => copy?.includes(wanted));
      // A rename that has failed may still have been applied.
      for (const candidate of [path, ...paths]) isFound ||= (await read(candidate, from, to))?.equals(wanted) === true;
      if (!isFound) lost.push(`${path} ${from}-${to}`);
    }
  }
  return lost;
}

test('-move, -delete and -salvage lose no readable bytes during random faults and changes', async (t) => {
  const bed = await startFsckRepairCluster(t, '--namenodes', '3', '--datanodes', '4');
  const { dfs, rfs, read, write } = bed;
  assert.equal((await rfs('ec -enablePolicy -policy XOR-2-1-1024k')).code, 0);
  const counts = { runs: 0, refusals: 0, damagedFiles: 0 };
  const playRound = async (round: number): Promise<void> => {
    const random = seededRandom(`${SEED} ${round}`);
    const [directory, action] = [`/round${round}`, ACTIONS[round % ACTIONS.length]!];
    const [files, spares]: [ModelFile[], ModelFile[]] = [[], []];
    for (let i = 0; i < FILES; i++) {
      files.push(await writeFile(bed, random, `${directory}/file${i}`));
      const [path, bytes] = [`${directory}/spare${i}`, Buffer.from(random.bytes(BLOCK_BYTES))];
      await write(path, bytes);
      spares.push({ path, bytes, ranges: [[0, BLOCK_BYTES]], hasLostBlock: false });
    }
    counts.damagedFiles += files.filter(({ hasLostBlock }) => hasLostBlock).length;

    let areFaultsOver = false;
    const injectFaults = async (own: Random): Promise<void> => {
      for (let i = 0; i < FAULTS; i++) await injectFault(bed, own);
      areFaultsOver = true;
    };
    const changeFiles = async (own: Random): Promise<void> => {
      for (const [i, file] of files.entries()) {
        // The read reveals the damage, so the repairs are spread over the faults.
        await read(file.path);
        await sleep(own.below(1500));
        await changeFile(bed, own, file, spares[i]!);
      }
    };
    const repair = async (own: Random): Promise<void> => {
      for (; !areFaultsOver; counts.runs++) {
        const { code, out } = await rfs(`fsck ${directory} ${action}`);
        if (code === 255 || out.includes('Skipped')) counts.refusals++;
        await sleep(own.below(600));
      }
    };
    await Promise.all([injectFaults, changeFiles, repair, repair].map((task, i) => task(random.fork(`task ${i}`))));

    let output = '';
    await until('the remaining files are repaired', async () => {
      const paths = (await rfs(`fs -ls -C ${directory}`)).out.split('\n').filter(Boolean);
      const contents = await Promise.all(paths.map((path) => read(path)));
      const { code, out, err } = await rfs(`fsck ${directory} ${action}`);
      output = out + err;
      return code === 0 && contents.every(Boolean) && (await rfs('fsck / -salvage --dry-run')).code === 0;
    }).catch((error) => assert.fail(`round ${round}: ${error.message}\n${output}`));
    const kept = [...files.filter(({ hasLostBlock }) => !hasLostBlock || action !== '-delete'), ...spares];
    assert.deepEqual(await lostRanges(bed, directory, kept), [], `round ${round}, ${action}`);
    await dfs.delete(directory, true);
  };
  for (let round = 0; round < ROUNDS; round++) await t.test(`round ${round}`, () => playRound(round));
  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.damagedFiles > ROUNDS && counts.refusals > 0, JSON.stringify(counts));
});
