import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { clientConfigRules, clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  hadoopClassPath,
  RFS_PROGRAM_PATH,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withAllSystemsRunning,
  withScratchDirectory,
} from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * How long does a round of the mirror take, beside DistCp with `-diff`? Both get the same changes, and both are timed as commands,
 * with their start. DistCp runs as a local job, which spares it YARN's delays. Of the changed files, 70% are new, and 10% each
 * are appended to, renamed and deleted.
 */
const options = parseOptions({
  files: option.number(1000),
  kilobytes: option.number(16),
  rounds: option.number(3),
  directions: option.list('rfs-rfs,rfs-apache,apache-rfs', String),
});
const STREAMS = 16;
const CONTENT = systemRandom().bytes(options.kilobytes * 1024);
const DISTCP = 'org.apache.hadoop:hadoop-distcp:3.4.3';
const [DISTCP_TITLE, MIRROR_TITLE] = ['DistCp -diff', 'rfs mirror'];
const JARS = join(process.env.RFS_CLIENTS_CACHE ?? join(homedir(), '.cache/rfs-clients'), 'jars');

await runProgram('mvn', ['-q', '-B', 'dependency:copy', `-Dartifact=${DISTCP}`, `-DoutputDirectory=${JARS}`]);
const directions = options.directions.map((text) => text.split('-'));
const choice = {
  peers: [...new Set(directions.flat())],
  datanodes: 1,
  properties: { 'dfs.replication': '1' },
  cores: SERVER_AND_LOAD_CORES,
};
const comparison = new Comparison(`${options.files} changed files, s`, [DISTCP_TITLE, MIRROR_TITLE]);
await withScratchDirectory('mirror', (scratch) =>
  withAllSystemsRunning(choice, async (peers) => {
    for (const names of directions) {
      const [from, to] = names.map((name) => peers.find((peer) => peer.name === name)!);
      await measure(from!, to!, scratch);
    }
  }),
);
process.stdout.write(comparison.toMarkdown());

/** Records the rounds of one direction. */
async function measure(from: BenchmarkedSystem, to: BenchmarkedSystem, scratch: string): Promise<void> {
  const [source, target] = [clientOf(from), clientOf(to)];
  const root = `/${from.name}-${to.name}`;
  const original = `hdfs://${from.rpc}${root}/source`;
  const copyBy = (tool: string): string => `hdfs://${to.rpc}${root}/${tool}`;
  const classes = `${await hadoopClassPath(from.conf)}:${JARS}/hadoop-distcp-3.4.3.jar`;
  const mirror = (...words: string[]) =>
    runProgram(process.execPath, [RFS_PROGRAM_PATH, 'mirror', ...words, original, copyBy('mirror')]);
  const distCp = (...words: string[]) => {
    const settings = [`-Dhadoop.tmp.dir=${scratch}`, `-Dmapreduce.local.map.tasks.maximum=${STREAMS}`];
    const command = [
      'org.apache.hadoop.tools.DistCp',
      ...settings,
      '-m',
      String(STREAMS),
      '-prbugpt',
      '-update',
      ...words,
    ];
    return runProgram(
      'java',
      ['-Xmx1g', '-cp', classes, ...command, original, copyBy('distcp')],
      join(scratch, 'distcp.log'),
    );
  };
  try {
    await change(source, `${root}/source`, 0);
    await mirror('--once');
    await distCp();
    await target.snapshots.allow(`${root}/distcp`);
    await source.snapshots.create(`${root}/source`, 's0');
    const row = `${from.name} to ${to.name}`;
    for (let round = 1; round <= options.rounds; round++) {
      await target.snapshots.create(`${root}/distcp`, `s${round - 1}`);
      await change(source, `${root}/source`, round);
      await source.snapshots.create(`${root}/source`, `s${round}`);
      comparison.record(row, DISTCP_TITLE, [
        await timed(() => distCp('-append', '-diff', `s${round - 1}`, `s${round}`)),
      ]);
      comparison.record(row, MIRROR_TITLE, [await timed(() => mirror('--once'))]);
    }
    await mirror('verify');
    if ((await bytesBelow(target, `${root}/distcp`)) !== (await bytesBelow(target, `${root}/mirror`))) {
      throw new Error('the copies of DistCp and of the mirror differ');
    }
  } finally {
    source.close();
    target.close();
  }
}

/** Each round creates files, and changes some of those that the round before has created. */
async function change(client: DfsClient, root: string, round: number): Promise<void> {
  const pathOf = (ofRound: number, number: number): string => `${root}/${ofRound}/${number % 20}/${number}`;
  const changeOne = async (number: number): Promise<unknown> => {
    const kind = number % 10;
    const earlier = pathOf(round - 1, number - 3);
    if (kind >= 7 && round === 0) return;
    if (kind === 8) return client.rename2(earlier, `${earlier}-renamed`);
    if (kind === 9) return client.delete(earlier, false);
    const out = await (kind === 7 ? client.append(earlier) : client.create(pathOf(round, number)));
    await out.write(CONTENT);
    return out.close();
  };
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < options.files) await changeOne(next++);
  };
  await Promise.all(Array.from({ length: STREAMS }, work));
}

/** A content summary would also count what only snapshots have. */
async function bytesBelow(client: DfsClient, directory: string): Promise<number> {
  let bytes = 0;
  for await (const { kind, path, lengthBytes } of client.list(directory)) {
    bytes += kind === 'directory' ? await bytesBelow(client, path) : lengthBytes;
  }
  return bytes;
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = systemClock.monotonicMs();
  await work();
  return (systemClock.monotonicMs() - startMs) / 1000;
}

function clientOf({ rpc }: BenchmarkedSystem): DfsClient {
  const config = loadConfig(clientOptions, { properties: { 'dfs.replication': '1' } }, clientConfigRules);
  return new DfsClient({
    authority: rpc,
    config,
    user: userInfo().username,
    clock: systemClock,
    random: systemRandom(),
  });
}
