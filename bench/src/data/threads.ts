import { randomFillSync } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { clientOptions, loadConfig, readConfigDirectory } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { HttpClient } from '@rfs/client/http';
import { Credentials } from '@rfs/protocol/rpc';
import { killHard, ProcessCluster, runRfs, until } from '@rfs/testing/cluster';
import { S3Client, WebHdfsClient } from '../http/index.js';
import { FAST_DELETION_SETTINGS } from '../operations/index.js';
import { oneOf, option, parseOptions } from '../options/index.js';
import { cpuSecondsByThread } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How evenly do the threads of a datanode, and of an S3 gateway, share its work? If no thread has more than 15 % of the
 * CPU time, the process can keep almost seven cores busy. Two cores are enough to see that. Each load runs twice, and
 * the first run warms up.
 */
const options = parseOptions({
  workers: option.number(8, 0),
  streams: option.number(16),
  /** Of each stream. */
  megabytes: option.number(24),
  loads: option.list('plain,secure,reconstruction', oneOf(['plain', 'secure', 'reconstruction'])),
});
const MB = 1024 * 1024;
const POLICY = 'XOR-2-1-1024k';
/** Reading is cheap, so each file is read this often. */
const READS = 3;
const { streams, megabytes } = options;
const piece = randomFillSync(Buffer.allocUnsafeSlow(MB));
const user = userInfo().username;
const rows = [
  [`${options.workers} workers, ${streams} streams`, 'MB/s', 'CPU s/GB', 'busiest thread %', 'main thread %'],
];

/** One way to write and read a file. `read` returns the number of bytes. */
interface Files {
  write(path: string): Promise<unknown>;
  read(path: string): Promise<number>;
}

const LOADS: Readonly<Record<(typeof options.loads)[number], () => Promise<void>>> = {
  plain: () =>
    onCluster(['--s3'], async (cluster, client) => {
      const { datanodes, s3 } = cluster.description;
      await writeAndRead('', cluster, client, datanodes[0]?.pid as number, filesOf(client));
      if (s3 === undefined) throw new Error('rfs up has no S3 gateway');
      const objects = new S3Client(s3);
      await writeAndRead('S3 gateway: ', cluster, client, s3.pid, {
        write: (path) => objects.send('PUT', path, Array<Buffer>(megabytes).fill(piece)),
        read: (path) => objects.send('GET', path),
      });
      objects.close();
    }),
  secure: () =>
    onCluster(['--secure'], async (cluster, client, http) => {
      const { datanodes, webhdfs } = cluster.description;
      const pid = datanodes[0]?.pid as number;
      await writeAndRead('AES: ', cluster, client, pid, filesOf(client));
      const response = await http.fetch(new URL('/webhdfs/v1/?op=GETDELEGATIONTOKEN', webhdfs));
      const { Token } = (await response.json()) as { Token: { urlString: string } };
      const overWeb = <T>(work: (web: WebHdfsClient) => Promise<T>): Promise<T> => {
        const web = new WebHdfsClient(webhdfs, user, Token.urlString);
        return work(web).finally(() => web.close());
      };
      await writeAndRead('WebHDFS over TLS: ', cluster, client, pid, {
        write: (path) => overWeb((web) => web.create(path, piece, megabytes)),
        read: (path) => overWeb((web) => web.open(path)),
      });
    }),
  reconstruction: () => onCluster(['--datanodes', '3'], reconstruct),
};

for (const load of options.loads) await LOADS[load]();
process.stdout.write(markdownTable(rows));

async function onCluster(
  words: readonly string[],
  work: (cluster: ProcessCluster, client: DfsClient, http: HttpClient) => Promise<void>,
): Promise<void> {
  const properties = {
    ...FAST_DELETION_SETTINGS,
    'rfs.datanode.workers': String(options.workers),
    'rfs.s3.workers': String(options.workers),
    'dfs.namenode.ec.system.default.policy': POLICY,
    // All streams of a reconstruction run at the same time.
    'dfs.datanode.ec.reconstruction.threads': streams,
    'dfs.namenode.replication.max-streams': 4 * streams,
    'dfs.namenode.replication.max-streams-hard-limit': 4 * streams,
    'dfs.namenode.replication.work.multiplier.per.iteration': streams,
  };
  const settings = Object.entries(properties).flatMap(([key, value]) => ['-D', `${key}=${value}`]);
  const cluster = await ProcessCluster.start('--no-flight', ...words, ...settings);
  const { conf, tls } = cluster.description;
  const environment = tls && { RFS_AUTHENTICATION: 'token', RFS_TLS_DIRECTORY: tls.directory };
  const config = loadConfig(clientOptions, { xml: readConfigDirectory(conf), environment: { ...environment } });
  const login = { authority: cluster.rpc, config, user, credentials: Credentials.ofClient(config) };
  const client = new DfsClient({ ...login, clock: systemClock, random: systemRandom() });
  try {
    await work(cluster, client, new HttpClient(login));
  } finally {
    client.close();
    await cluster.stop();
  }
}

function filesOf(client: DfsClient): Files {
  return {
    async write(path) {
      const stream = await client.create(path);
      for (let count = 0; count < megabytes; count++) await stream.write(piece);
      await stream.close();
    },
    async read(path) {
      let bytes = 0;
      for await (const { length } of (await client.open(path)).stream()) bytes += length;
      return bytes;
    },
  };
}

function inAllStreams(work: (path: string) => Promise<unknown>): Promise<unknown> {
  return Promise.all(Array.from({ length: streams }, (_, stream) => work(`/files/${stream}`)));
}

async function writeAndRead(
  prefix: string,
  cluster: ProcessCluster,
  client: DfsClient,
  pid: number,
  files: Files,
): Promise<void> {
  const read = async (path: string): Promise<void> => {
    for (let count = 0; count < READS; count++) {
      if ((await files.read(path)) !== megabytes * MB) throw new Error(`${path} has the wrong length`);
    }
  };
  for (const counts of [false, true]) {
    await client.mkdirs('/files');
    const written = await measure(`${prefix}write`, pid, streams * megabytes, () => inAllStreams(files.write));
    const wasRead = await measure(`${prefix}read`, pid, READS * streams * megabytes, () => inAllStreams(read));
    if (counts) rows.push(written, wasRead);
    await client.delete('/files', true);
    await until('the blocks are deleted', () => blockFiles(cluster).length === 0);
  }
}

/** The first datanode loses its internal blocks. No other one may take them, so it reconstructs them all. */
async function reconstruct(cluster: ProcessCluster, client: DfsClient): Promise<void> {
  const rfs = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runRfs(words, { HADOOP_CONF_DIR: cluster.description.conf });
    if (code !== 0) throw new Error(`rfs ${words.join(' ')}: ${err}`);
    return out;
  };
  await rfs('ec', '-setPolicy', '-path', '/', '-policy', POLICY);
  await inAllStreams(filesOf(client).write);
  await rfs('dfsadmin', '-safemode', 'enter');
  for (const path of blockFiles(cluster)) rmSync(path);
  const killed = cluster.now().datanodes[0]?.pid as number;
  killHard(killed);
  await until('the datanode has restarted', () => (cluster.now().datanodes[0]?.pid || killed) !== killed);
  await until(
    'the namenode misses the internal blocks',
    async () => (await client.fsStats()).underReplicatedBlocks === streams,
  );
  const work = async (): Promise<void> => {
    await rfs('dfsadmin', '-safemode', 'leave');
    // The namenode's count drops when it gives the orders. Each internal block has two files.
    const finalized = () => blockFiles(cluster).filter((path) => path.includes('/finalized/'));
    await until('the internal blocks are back', () => finalized().length === 2 * streams);
  };
  // The rate includes the time until the namenode gives its orders, and there is no run to warm up.
  rows.push(
    await measure('reconstruction', cluster.now().datanodes[0]?.pid as number, (streams * megabytes) / 2, work),
  );
}

/** The blocks of the first datanode, and their checksums. */
function blockFiles({ description }: ProcessCluster): string[] {
  const directory = description.datanodes[0]?.dir as string;
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.includes('/blk_')).map((name) => join(directory, name));
}

/** One row of the table. */
async function measure(name: string, pid: number, totalMb: number, work: () => Promise<unknown>): Promise<string[]> {
  const [before, startMs] = [cpuSecondsByThread(pid), performance.now()];
  await work();
  const tookMs = performance.now() - startMs;
  const used = new Map([...cpuSecondsByThread(pid)].map(([id, seconds]) => [id, seconds - (before.get(id) ?? 0)]));
  const sorted = [...used.values()].sort((a, b) => b - a);
  const total = sorted.reduce((sum, seconds) => sum + seconds, 0);
  const shares = [sorted[0], used.get(pid)].map((seconds = 0) => ((100 * seconds) / total).toFixed(1));
  const row = [name, ((1000 * totalMb) / tookMs).toFixed(0), ((1024 * total) / totalMb).toFixed(2), ...shares];
  process.stderr.write(`${row.join('  ')}\n`);
  return row;
}
