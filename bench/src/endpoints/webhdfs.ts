import { randomFillSync } from 'node:crypto';
import { userInfo } from 'node:os';
import { resolve } from 'node:path';
import process from 'node:process';
import { WebHdfsClient } from '../http/index.js';
import { oneOf, option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  hadoopClassPath,
  measureEachSystem,
  pinToLoadCore,
  runProgram,
} from '../peers/index.js';
import { median, resultsTable, resultsToJson } from '../report/index.js';

/**
 * How fast is WebHDFS? One namenode and one datanode run on one core, the client on the other. Measured are:
 * GETFILESTATUS over 32 connections; writing and reading one file of a gigabyte; writing and reading 10,000 files of 10
 * KB over 32 connections; and Hadoop's own webhdfs:// client that seeks back and forth in a file, as a reader of
 * Parquet does. With --secure, both peers have Kerberos, block tokens and HTTPS, the client has a delegation token, and
 * the seeks are left out.
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  megabytes: option.number(1024),
  rounds: option.number(3),
  files: option.number(10_000),
  statuses: option.number(40_000),
  seeks: option.number(3000),
  connections: option.number(32),
  only: option.list('status,stream,small,seek', oneOf(['status', 'stream', 'small', 'seek'])),
  secure: option.flag(),
  json: option.flag(),
});
const MB = 1 << 20;
const SMALL_BYTES = 10_000;
const SEEKS = resolve(import.meta.dirname, '../../java/WebHdfsSeeks.java');
const USER = userInfo().username;
const { megabytes, connections } = options;
const piece = randomFillSync(Buffer.allocUnsafeSlow(MB));

const questions: readonly (readonly [string, (peer: BenchmarkedSystem) => Promise<ReadonlyMap<string, number>>])[] = [
  ['status', statuses],
  ['stream', streams],
  ['small', smallFiles],
  ...(options.secure ? [] : [['seek', seeks] as const]),
];

pinToLoadCore();
const results = await measureEachSystem(
  { peers: options.peers, datanodes: 1, properties: { 'dfs.replication': '1' }, isSecured: options.secure },
  async (peer) => {
    const figures = new Map<string, number>();
    for (const [name, measure] of questions) {
      if (!options.only.some((each) => each === name)) continue;
      for (const [what, rate] of await measure(peer)) {
        figures.set(what, rate);
        process.stderr.write(`${peer.name} ${what} ${rate.toFixed(0)}\n`);
      }
    }
    return figures;
  },
);
process.stdout.write(
  options.json
    ? resultsToJson(results)
    : resultsTable(options.secure ? 'over WebHDFS with TLS' : 'over WebHDFS', results),
);

async function statuses(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const count = options.statuses;
  const clients = await warmClients(peer);
  const getStatus = async (client: WebHdfsClient): Promise<void> => {
    let seen = '';
    await client.request('GET', '/warm', 'op=GETFILESTATUS', 200, (bytes) => {
      seen += bytes.toString('latin1');
    });
    if (!seen.includes('"type":"FILE"')) throw new Error(`no status of a file: ${seen}`);
  };
  await share(clients, count / 4, getStatus);
  const perSecond = await share(clients, count, getStatus);
  for (const client of clients) client.close();
  return new Map([['GETFILESTATUS, ops/s', perSecond]]);
}

async function streams(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const client = new WebHdfsClient(peer.http, USER, peer.token);
  const writes: number[] = [];
  const reads: number[] = [];
  for (let round = 0; round <= options.rounds; round++) {
    const startMs = performance.now();
    await client.create(`/stream-${round}`, piece, megabytes);
    const wroteMs = performance.now();
    await checkedRead(client, `/stream-${round}`);
    const readMs = performance.now();
    await client.request('DELETE', `/stream-${round}`, 'op=DELETE');
    if (round === 0) continue; // the first warms both sides up
    writes.push(megabytes / ((wroteMs - startMs) / 1000));
    reads.push(megabytes / ((readMs - wroteMs) / 1000));
  }
  client.close();
  return new Map([
    ['CREATE 1 file, MB/s', median(writes)],
    ['OPEN 1 file, MB/s', median(reads)],
  ]);
}

/**
 * Reads a file of `megabytes` times `piece` and compares only the first bytes of each part: comparing all bytes would
 * measure the client.
 */
async function checkedRead(client: WebHdfsClient, path: string): Promise<void> {
  let at = 0;
  let wrong = false;
  const length = await client.open(path, (bytes) => {
    const start = at % MB;
    const count = Math.min(64, bytes.length, MB - start);
    wrong ||= piece.compare(bytes, 0, count, start, start + count) !== 0;
    at += bytes.length;
  });
  if (wrong || length !== megabytes * MB) throw new Error(`${path}: what was read is not what was written`);
}

async function smallFiles(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const count = options.files;
  const clients = await warmClients(peer);
  const content = piece.subarray(0, SMALL_BYTES);
  const path = (index: number): string => `/small/d${index % 100}/f${index}`;
  const wrote = await share(clients, count, (client, index) => client.create(path(index), content, 1));
  const read = await share(clients, count, async (client, index) => {
    let same = true;
    let at = 0;
    const length = await client.open(path(index), (bytes) => {
      same &&= content.compare(bytes, 0, bytes.length, at, at + bytes.length) === 0;
      at += bytes.length;
    });
    if (!same || length !== SMALL_BYTES) throw new Error(`${path(index)}: what was read is not what was written`);
  });
  for (const client of clients) client.close();
  return new Map([
    ['CREATE 10 KB files, files/s', wrote],
    ['OPEN 10 KB files, files/s', read],
  ]);
}

async function seeks(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const classes = await hadoopClassPath(peer.conf);
  const url = peer.http.replace('http:', 'webhdfs:');
  const output = await runProgram('java', ['-Xmx1g', '-cp', classes, SEEKS, url, `${options.seeks}`]);
  return new Map([['seek and read 16 KB, reads/s', Number(output)]]);
}

/** Clients that have made one request each, and a file to getStatus for. */
async function warmClients(peer: BenchmarkedSystem): Promise<WebHdfsClient[]> {
  const clients = Array.from({ length: connections }, () => new WebHdfsClient(peer.http, USER, peer.token));
  await clients[0]?.create('/warm', piece.subarray(0, SMALL_BYTES), 1);
  await Promise.all(clients.map((client) => client.open('/warm')));
  return clients;
}

/** Has the clients share `count` pieces of work. Returns how many they do per second. */
async function share(
  clients: readonly WebHdfsClient[],
  count: number,
  work: (client: WebHdfsClient, index: number) => Promise<void>,
): Promise<number> {
  let next = 0;
  const startMs = performance.now();
  await Promise.all(
    clients.map(async (client) => {
      while (next < count) await work(client, next++);
    }),
  );
  return count / ((performance.now() - startMs) / 1000);
}
