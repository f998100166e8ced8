import { mkdirSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, RpcLoadGenerator, type RpcWorkload } from '../load/index.js';
import {
  acceptAnyReply,
  completeFileCall,
  createFileCall,
  deleteCall,
  expectFileStatusReply,
  expectTrueReply,
  getFileInfoCall,
  mkdirsCall,
  renameCall,
} from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  cpuMs,
  pinToCores,
  type QuorumDaemon,
  RFS_PROGRAM_PATH,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sleep,
  startApache,
  startApacheRouter,
  withScratchDirectory,
} from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * What does a federation cost? First two nameservices, each on a core and each with its own clients, take turns with a single
 * one. Then calls that reach the wrong nameservice, a rename between the two and a move are compared with Apache's Router
 * in front of two Apache clusters. The CPU time is that of all namenodes and the Router.
 */
const options = parseOptions({ count: option.number(100_000), 'no-apache': option.flag() });
const COUNT = options.count;
const TURNS = 5;
const RENAMES = 1000;
/** Apache copies the files, which takes much longer than a move. */
const COPIED_FILES = 3000;
const MOUNTS = ['/near', '/far'] as const;
const { username: user } = userInfo();

const fileIn = (top: string, name: string) => (index: number) => `${top}/${name}/d${Math.floor(index / 100)}/f${index}`;
const OPERATIONS: Readonly<Record<string, (top: string) => Omit<RpcWorkload, 'count'>>> = {
  mkdirs: (top) => ({ make: (index) => mkdirsCall(fileIn(top, 'made')(index)), check: expectTrueReply }),
  create: (top) => ({ make: (index) => createFileCall(fileIn(top, 'files')(index)), check: expectFileStatusReply }),
  complete: (top) => ({ make: (index) => completeFileCall(fileIn(top, 'files')(index)), check: expectTrueReply }),
  getFileInfo: (top) => ({
    make: (index) => getFileInfoCall(fileIn(top, 'files')(index)),
    check: expectFileStatusReply,
  }),
  rename: (top) => ({
    make: (index) => renameCall(fileIn(top, 'files')(index), `${fileIn(top, 'files')(index)}.done`),
    check: acceptAnyReply,
  }),
  delete: (top) => ({ make: (index) => deleteCall(`${fileIn(top, 'files')(index)}.done`), check: expectTrueReply }),
};

/** Clients, the directories that they work in, and the processes that work for them. */
interface Side {
  readonly clients: readonly (readonly [RpcLoadGenerator, string])[];
  readonly daemons: readonly QuorumDaemon[];
}

await withScratchDirectory('federation', async (scratch) => {
  const stops: (() => Promise<void>)[] = [];
  const up = async (name: string, nameservices: number) => {
    const { description, stop } = await rfsUp(
      ['--dir', join(scratch, name), '--nameservices', `${nameservices}`, '--datanodes', '0'],
      SERVER_AND_LOAD_CORES,
    );
    stops.push(stop);
    for (const [core, { pid }] of description.namenodes.entries()) pinToCores(pid, core);
    return description.namenodes as readonly QuorumDaemon[];
  };
  try {
    const [single] = (await up('one', 1)) as readonly [QuorumDaemon];
    const both = (await up('two', 2)) as readonly [QuorumDaemon, QuorumDaemon];
    const [near, far] = both;
    await makeMounts(near);
    await move(near, '/far', 'ns2');
    const one = { clients: [[await open(single), '/near'] as const], daemons: [single] };
    const two = { clients: [[await open(near), '/near'] as const, [await open(far), '/far'] as const], daemons: both };
    await compare(['one group', 'two groups'], [one, two], COUNT);

    const forwarded = { clients: [[await open(near), '/far/forwarded'] as const], daemons: both };
    if (options['no-apache'])
      await compare(
        ['one group', 'forwarded'],
        [{ ...one, clients: [[await open(single), '/again']] }, forwarded],
        COUNT / 4,
      );
    else await besideRouter(scratch, forwarded, stops);
    await renamesAndMove(near, both);
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
});
process.exit(0);

function open({ rpc }: QuorumDaemon, connections = 8, clients = 32): Promise<RpcLoadGenerator> {
  return RpcLoadGenerator.open(rpc, protocols.client, { connections, clients, user });
}

async function makeMounts(daemon: QuorumDaemon): Promise<void> {
  await (await open(daemon, 1, 1)).run({
    count: MOUNTS.length,
    make: (index) => mkdirsCall(MOUNTS[index] as string),
    check: expectTrueReply,
  });
}

function move({ rpc }: QuorumDaemon, path: string, nameservice: string): Promise<string> {
  return runProgram(process.execPath, [
    RFS_PROGRAM_PATH,
    'federation',
    '-fs',
    `hdfs://${rpc}`,
    'move',
    path,
    nameservice,
    '--json',
  ]);
}

function usedMs(daemons: readonly QuorumDaemon[]): number {
  return daemons.reduce((sum, { pid }) => sum + cpuMs(pid), 0);
}

/** The sides take turns, so that other work on the machine disturbs both alike. The first turn only warms up. */
async function compare(names: readonly [string, string], sides: readonly [Side, Side], count: number): Promise<void> {
  const [rates, costs] = [new Comparison('ops/s', names), new Comparison('CPU time per operation, µs', names)];
  const perTurn = Math.floor(count / TURNS);
  for (const [name, operation] of Object.entries(OPERATIONS)) {
    for (let turn = 0; turn <= TURNS; turn++) {
      for (const [at, { clients, daemons }] of sides.entries()) {
        const beforeMs = usedMs(daemons);
        const runs = clients.map(([load, top]) => {
          const { make, check } = operation(top);
          return load.run({ count: perTurn, make: (index) => make(turn * perTurn + index), check });
        });
        const slowestRate = Math.min(...(await Promise.all(runs)).map(({ perSecond }) => perSecond));
        // What the store writes later belongs to this side.
        await sleep(300);
        if (turn === 0) continue;
        rates.record(name, names[at]!, [slowestRate * clients.length]);
        costs.record(name, names[at]!, [(1000 * (usedMs(daemons) - beforeMs)) / (perTurn * clients.length)]);
      }
    }
  }
  process.stdout.write(rates.toMarkdown() + costs.toMarkdown());
}

async function makeFiles(load: RpcLoadGenerator, path: (index: number) => string, count: number): Promise<void> {
  await load.run({ count, make: (index) => createFileCall(path(index)), check: expectFileStatusReply });
  await load.run({ count, make: (index) => completeFileCall(path(index)), check: expectTrueReply });
}

async function besideRouter(scratch: string, forwarded: Side, stops: (() => Promise<void>)[]): Promise<void> {
  const start = async (name: string) => {
    mkdirSync(join(scratch, name));
    const peer = await startApache({
      directory: join(scratch, name),
      datanodes: 1,
      properties: {},
      cores: SERVER_AND_LOAD_CORES,
    });
    stops.push(peer.stop);
    const namenode = { pid: peer.namenodePid, rpc: peer.rpc };
    await makeMounts(namenode);
    return { peer, namenode };
  };
  const [near, far] = [await start('near'), await start('far')];
  const router = await startApacheRouter(join(scratch, 'router'), [near.peer, far.peer], MOUNTS);
  stops.push(router.stop);
  const load = await open(router);
  await compare(
    ['Router', 'forwarded'],
    [{ clients: [[load, '/far/forwarded']], daemons: [router, far.namenode] }, forwarded],
    COUNT / 4,
  );

  await makeFiles(load, fileIn('/near', 'tree'), COPIED_FILES);
  const connection = await LoadConnection.open(router.rpc, protocols.client, user);
  const { method, message } = renameCall(fileIn('/near', 'tree')(0), '/far/renamed');
  const outcome = await connection.call(method, message).then(
    () => 'done',
    (error: Error) => `refused (${error.message.split('\n')[0]})`,
  );
  const shell = async (...args: string[]): Promise<number> => {
    const startMs = performance.now();
    await runProgram('java', ['-cp', router.classes, 'org.apache.hadoop.fs.FsShell', ...args]);
    return performance.now() - startMs;
  };
  const copyMs =
    (await shell('-cp', '-p', '-t', '16', '/near/tree', '/far/tree')) - (await shell('-test', '-d', '/near'));
  process.stdout.write(`- Router: a rename between nameservices is ${outcome}\n`);
  process.stdout.write(
    `- Router: ${((1000 * COPIED_FILES) / copyMs).toFixed(0)} empty files/s are copied, by 16 threads\n`,
  );
}

async function renamesAndMove(near: QuorumDaemon, daemons: readonly QuorumDaemon[]): Promise<void> {
  const timed = async (what: string, count: number, work: () => Promise<unknown>): Promise<void> => {
    const [startMs, beforeMs] = [performance.now(), usedMs(daemons)];
    await work();
    const tookMs = performance.now() - startMs;
    // The former owner evicts the rows afterwards.
    await sleep(tookMs);
    const cpuUs = (1000 * (usedMs(daemons) - beforeMs)) / count;
    process.stdout.write(
      `- rfs: ${what}: ${((1000 * count) / tookMs).toFixed(0)} files/s, ${cpuUs.toFixed(0)} us of CPU each\n`,
    );
  };
  const load = await open(near, 1, 8);
  const file = fileIn('/near', 'tree');
  const files = Math.min(COUNT, 99_000);
  await makeFiles(await open(near), file, files);
  const renameFile = (index: number) => renameCall(file(index), `/far/renamed${index}`);
  await timed('renames between nameservices', RENAMES, () =>
    load.run({ count: RENAMES, make: renameFile, check: acceptAnyReply }),
  );
  const renameTree = () => renameCall('/near/tree', '/far/tree');
  await timed('the rename of a directory', files - RENAMES, () =>
    load.run({ count: 1, make: renameTree, check: acceptAnyReply }),
  );
  await timed('a move', files - RENAMES, () => move(near, '/far/tree', 'ns1'));
}
