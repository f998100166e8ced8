import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { ErasureCoder } from '@rfs/client/erasure-coder';
import { type ErasureCodingPolicy, requiredDatanodeCount, SYSTEM_EC_POLICIES } from '@rfs/protocol/erasure-coding';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  hadoopClassPath,
  measureEachSystem,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sleep,
} from '../peers/index.js';
import { median, resultsTable, resultsToJson } from '../report/index.js';

/**
 * How fast is erasure coding? Hadoop's client writes and reads one file. Then datanodes are killed, and the CPU time of
 * all others counts until the lost internal blocks are back. There, Apache and Hadoop's client have ISA-L (Debian's
 * libisal2). The coder alone is compared with Hadoop's Java coder, because neither needs a C compiler.
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  policy: option.text('RS-6-3-1024k'),
  megabytes: option.number(1024),
  rounds: option.number(3),
  json: option.flag(),
});
const MB = 1024 * 1024;
const CODER_STRIPES = 50;
/** The first one warms up. */
const KILLS = 2;
const java = (name: string) => resolve(import.meta.dirname, `../../java/${name}.java`);
const policy = SYSTEM_EC_POLICIES.find(({ name, codec }) => name === options.policy && codec === 'rs');
if (policy === undefined) throw new Error(`--policy: ${options.policy} is no built-in Reed-Solomon policy`);

const results = await measureEachSystem(
  {
    peers: options.peers,
    datanodes: requiredDatanodeCount(policy) + KILLS,
    cores: SERVER_AND_LOAD_CORES,
    properties: {
      'dfs.namenode.ec.system.default.policy': policy.name,
      'dfs.heartbeat.interval': '1',
      'dfs.namenode.heartbeat.recheck-interval': '1000',
      'dfs.namenode.redundancy.interval.seconds': '1',
      'dfs.namenode.redundancy.considerLoad': 'false',
      'dfs.namenode.replication.max-streams': '8',
      'dfs.namenode.replication.max-streams-hard-limit': '8',
    },
  },
  async (peer) => {
    const figures = await writeAndRead(peer);
    for (let kill = 0; kill < KILLS; kill++) figures.set('reconstruction, by CPU time', await reconstruction(peer));
    figures.set('coder, by CPU time', peer.name === 'apache' ? await javaCoder(peer, policy) : ownCoder(policy));
    return figures;
  },
);
process.stdout.write(options.json ? resultsToJson(results) : resultsTable(`${policy.name}, MB/s`, results));

/** The medians of the rounds. One more round warms up. Each leaves its file in a directory of its own. */
async function writeAndRead(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const namenode = await LoadConnection.open(peer.rpc, protocols.client, userInfo().username);
  await namenode.call('setErasureCodingPolicy', { src: '/' });
  namenode.close();
  const args = ['-Xmx1g', '-cp', await hadoopClassPath(peer.conf), java('Streams')];
  const { stdin, stdout } = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const responses = createInterface(stdout)[Symbol.asyncIterator]();
  const rates = { write: [] as number[], read: [] as number[] };
  for (let round = 0; round <= options.rounds; round++) {
    for (const operation of ['write', 'read'] as const) {
      const startMs = performance.now();
      stdin.write(`hdfs://${peer.rpc}/${round} ${operation} 1 ${options.megabytes}\n`);
      if ((await responses.next()).done) throw new Error(`Hadoop's client could not ${operation} at ${peer.name}`);
      if (round > 0) rates[operation].push((1000 * options.megabytes) / (performance.now() - startMs));
    }
  }
  stdin.end();
  return new Map(Object.entries(rates).map(([operation, all]) => [operation, median(all)]));
}

/** Kills a datanode. Returns the megabytes that the others have reconstructed for each second of their CPU time. */
async function reconstruction(peer: BenchmarkedSystem): Promise<number> {
  const { NumDeadDataNodes: dead } = await stateOf(peer);
  const [victim, ...others] = peer.datanodePids.slice(dead) as [number, ...number[]];
  const spentMs = () => others.reduce((sum, pid) => sum + cpuMs(pid), 0);
  const beforeBytes = finalizedBytes(peer);
  process.kill(victim, 'SIGKILL');
  let beforeMs = spentMs();
  for (; (await stateOf(peer)).NumDeadDataNodes === dead; await sleep(100)) beforeMs = spentMs();
  for (let isDone = false; !isDone;) {
    await sleep(500);
    const { UnderReplicatedBlocks, PendingReplicationBlocks } = await stateOf(peer);
    // Apache counts a datanode as dead some time before it misses its internal blocks.
    isDone = UnderReplicatedBlocks + PendingReplicationBlocks === 0 && finalizedBytes(peer) > beforeBytes;
  }
  const tookMs = spentMs() - beforeMs;
  if (peer.name === 'apache' && !others.some((pid) => readFileSync(`/proc/${pid}/maps`, 'utf8').includes('libisal'))) {
    throw new Error('Apache runs without ISA-L: install libisal2');
  }
  return (finalizedBytes(peer) - beforeBytes) / MB / (tookMs / 1000);
}

type State = Record<'NumDeadDataNodes' | 'UnderReplicatedBlocks' | 'PendingReplicationBlocks', number>;

async function stateOf({ http }: BenchmarkedSystem): Promise<State> {
  const response = await fetch(`${http}/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState`);
  return ((await response.json()) as { beans: [State] }).beans[0];
}

function finalizedBytes({ conf }: BenchmarkedSystem): number {
  return readdirSync(dirname(conf), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\/finalized\/.*blk_-\d+$/.test(name))
    .reduce((sum, name) => sum + statSync(join(dirname(conf), name)).size, 0);
}

async function javaCoder(
  { conf }: BenchmarkedSystem,
  { dataUnits, parityUnits }: ErasureCodingPolicy,
): Promise<number> {
  const numbers = [dataUnits, parityUnits, CODER_STRIPES].map(String);
  return Number(await runProgram('java', ['-cp', await hadoopClassPath(conf), java('Encoding'), ...numbers]));
}

function ownCoder(of: ErasureCodingPolicy): number {
  const coder = new ErasureCoder(of);
  const data = new Map(Array.from({ length: of.dataUnits }, (_, index) => [index, [randomBytes(MB)]]));
  const parity = Array.from({ length: of.parityUnits }, (_, at) => of.dataUnits + at);
  let start = process.cpuUsage();
  // The first half warms up.
  for (let stripe = -CODER_STRIPES; stripe < CODER_STRIPES; stripe++) {
    if (stripe === 0) start = process.cpuUsage();
    coder.compute(data, parity, MB);
  }
  const { user, system } = process.cpuUsage(start);
  return (1e6 * CODER_STRIPES * of.dataUnits) / (user + system);
}
