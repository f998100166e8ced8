import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../../fake-datanodes/index.js';
import { RpcLoadGenerator } from '../../load/index.js';
import { createBenchDirectory } from '../../operations/index.js';
import { type OptionValues, option } from '../../options/index.js';
import { cpuMs, sleep } from '../../peers/index.js';
import { Comparison, markdownTable, median } from '../../report/index.js';
import { type BenchmarkClient, hadoopClient, pipelinedClient, type TargetNamenode } from './clients.js';
import { BENCH_USER, prepareTrees, type RepeatableOperation } from './operations.js';

/** The options that `compareInRounds` needs. */
export const ROUND_CLI_OPTIONS = {
  peers: option.list('apache,rfs', String),
  /** Names of operations, separated by commas. */
  only: option.optional(),
  rounds: option.number(3),
  seconds: option.number(10),
  threads: option.number(16),
  /** Measures with the load generator, which keeps 256 calls in flight, instead of Hadoop's client. */
  pipelined: option.flag(),
};
type RoundOptions = OptionValues<typeof ROUND_CLI_OPTIONS>;

/** The namenode that serves the calls, and the other members of its group. */
interface Subject {
  readonly name: string;
  readonly rpc: string;
  readonly pid: number;
  readonly otherPids: readonly number[];
}

/** CPU times are in µs per operation. */
type Round = Record<'perSecond' | 'p50Ms' | 'p99Ms' | 'namenodeUs' | 'othersUs', number>;
/** The rounds of one operation, for each subject. */
type Result = readonly [title: string, rounds: readonly Round[][]];

/** The load generator warms a server up sooner than Hadoop's client can. The client of the rounds then warms itself up. */
const WARM_UP_SECONDS = { pipelined: 2, client: 5 };
/** A pause after each round, so that the round includes the CPU time of the store's last flush. */
const SETTLE_MS = 400;

/** Measures each operation in rounds, in which the subjects take turns. Returns the tables. */
export async function compareInRounds(
  subjects: readonly Subject[],
  operations: readonly RepeatableOperation[],
  fakeDatanodes: number,
  options: RoundOptions,
): Promise<string> {
  const chosen = choose(operations, options);
  const pipelined = pipelinedClient();
  const client = options.pipelined ? pipelined : await hadoopClient(options.threads);
  const closers = [client.close];
  try {
    const targets: (Subject & TargetNamenode)[] = [];
    for (const subject of subjects) {
      await createBenchDirectory(subject.rpc, BENCH_USER);
      const load = await RpcLoadGenerator.open(subject.rpc, protocols.client, {
        connections: 8,
        clients: 32,
        user: BENCH_USER,
      });
      const datanodes = await startFakeDatanodes(subject.rpc, fakeDatanodes);
      closers.push(() => load.close(), ...datanodes.map((datanode) => () => datanode.stop()));
      await prepareTrees(load, datanodes);
      targets.push({ ...subject, load });
    }
    const results: Result[] = [];
    for (const operation of chosen) {
      for (const target of targets) {
        await pipelined.run(target, operation, WARM_UP_SECONDS.pipelined);
        await client.run(target, operation, WARM_UP_SECONDS.client);
      }
      const rounds = targets.map((): Round[] => []);
      for (let round = 0; round < options.rounds; round++) {
        for (const [at, target] of targets.entries())
          rounds[at]!.push(await measure(client, target, operation, options.seconds));
      }
      results.push([operation.title ?? operation.name, rounds]);
    }
    return tablesOf(subjects, results);
  } finally {
    for (const close of closers) close();
  }
}

function choose(operations: readonly RepeatableOperation[], { only, pipelined }: RoundOptions): RepeatableOperation[] {
  const possible = operations.filter(({ periodMs }) => !pipelined || periodMs === undefined);
  const names = possible.map(({ name }) => name);
  const wanted = only?.split(',') ?? names;
  if (wanted.some((name) => !names.includes(name))) throw new Error(`--only must be some of ${names}`);
  return possible.filter(({ name }) => wanted.includes(name));
}

async function measure(
  client: BenchmarkClient,
  target: Subject & TargetNamenode,
  operation: RepeatableOperation,
  seconds: number,
): Promise<Round> {
  const othersMs = (): number => target.otherPids.reduce((sum, pid) => sum + cpuMs(pid), 0);
  const [namenodeBeforeMs, othersBeforeMs] = [cpuMs(target.pid), othersMs()];
  const { count, perSecond, p50Ms, p99Ms } = await client.run(target, operation, seconds);
  await sleep(SETTLE_MS);
  process.stderr.write(`${target.name} ${operation.name} ${Math.round(perSecond)}/s\n`);
  const namenodeUs = (1000 * (cpuMs(target.pid) - namenodeBeforeMs)) / count;
  return { perSecond, p50Ms, p99Ms, namenodeUs, othersUs: (1000 * (othersMs() - othersBeforeMs)) / count };
}

function tablesOf(subjects: readonly Subject[], results: readonly Result[]): string {
  const names = subjects.map(({ name }) => name);
  const [rates, costs] = [new Comparison('ops/s', names), new Comparison('CPU time per operation, µs', names)];
  const record = (table: Comparison, key: keyof Round, suffix = ''): void => {
    for (const [title, rounds] of results) {
      for (const [at, name] of names.entries())
        table.record(
          title + suffix,
          name,
          rounds[at]!.map((round) => round[key]),
        );
    }
  };
  const isGroup = subjects.some(({ otherPids }) => otherPids.length > 0);
  record(rates, 'perSecond');
  record(costs, 'namenodeUs', isGroup ? ': active namenode' : '');
  if (isGroup) record(costs, 'othersUs', ': other members');
  const latencies = results.map(([title, rounds]) => [
    title,
    ...rounds.map((all) =>
      (['p50Ms', 'p99Ms'] as const).map((key) => median(all.map((round) => round[key])).toFixed(2)).join('; '),
    ),
  ]);
  return rates.toMarkdown() + costs.toMarkdown() + markdownTable([['latency, ms: p50; p99', ...names], ...latencies]);
}
