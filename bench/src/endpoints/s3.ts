import { randomFillSync } from 'node:crypto';
import { join } from 'node:path';
import process from 'node:process';
import { S3Client } from '../http/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedS3Server,
  cpuMs,
  peakMemoryMb,
  pinToLoadCore,
  startRfsS3,
  startSeaweed,
  withScratchDirectory,
} from '../peers/index.js';
import { type RoundResults, resultsTable, resultsToJson } from '../report/index.js';

/**
 * How fast is the S3 gateway? rfs (gateway, namenode, datanode) and SeaweedFS each have one replica, and take turns on
 * one core. The client has the other. Each figure is the median of the rounds after the first. The second table counts
 * the CPU time of the servers instead of the time on the clock, so other load on the machine changes it less.
 */
const options = parseOptions({
  weed: option.text('weed'),
  megabytes: option.number(512),
  /** The duration of a round of small requests. */
  seconds: option.number(10),
  /** Only the rows that contain this text. */
  only: option.text(''),
  rounds: option.number(3),
  json: option.flag(),
});
const MB = 1 << 20;
const SMALL_BYTES = 4096;
const CONNECTIONS = 16;
/** Reads and listings use this many objects, which are stored at the start. */
const OBJECTS = 1000;
/** An entry of a listing is longer than this. */
const MIN_ENTRY_BYTES = 100;
const { megabytes } = options;
const piece = randomFillSync(Buffer.allocUnsafeSlow(MB));

/** Each does some work in the directory `at`, and returns how much. */
const FIGURES: Readonly<Record<string, (client: S3Client, at: string) => Promise<number>>> = {
  'Put of one object, MB/s': async (client, at) => {
    await client.send('PUT', `/bench/${at}-large`, Array<Buffer>(megabytes).fill(piece));
    return megabytes;
  },
  'Get of it, MB/s': async (client, at) => {
    expect((await client.send('GET', `/bench/${at}-large`)) === megabytes * MB);
    return megabytes;
  },
  'Put of 4 KB, objects/s': (client, at) => repeat((index) => putSmall(client, `${at}/${index}`)),
  'Get of 4 KB, objects/s': (client) =>
    repeat(async (index) => expect((await client.send('GET', `/bench/stored/${index % OBJECTS}`)) === SMALL_BYTES)),
  'Head, objects/s': (client) => repeat((index) => client.send('HEAD', `/bench/stored/${index % OBJECTS}`)),
  'ListObjectsV2, keys/s': async (client) => {
    const target = '/bench?delimiter=%2F&list-type=2&prefix=stored%2F';
    return OBJECTS * (await repeat(async () => expect((await client.send('GET', target)) > OBJECTS * MIN_ENTRY_BYTES)));
  },
};
const chosen = Object.entries(FIGURES).filter(([figure]) => figure.includes(options.only));

pinToLoadCore();
await withScratchDirectory('s3', async (directory) => {
  const peers: BenchmarkedS3Server[] = [];
  try {
    peers.push(await startSeaweed(join(directory, 'seaweed'), options.weed));
    peers.push(await startRfsS3(join(directory, 'rfs')));
    await compare(peers);
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
});

async function compare(peers: readonly BenchmarkedS3Server[]): Promise<void> {
  const sides = peers.map((peer) => ({ peer, client: new S3Client(peer) }));
  const samples: { peer: BenchmarkedS3Server; figure: string; byClock: number; byCpu: number }[] = [];
  for (const { client } of sides) {
    await client.send('PUT', '/bench');
    // SeaweedFS makes its volumes now. In its first large Put it may lose the connection to its own master.
    const warmUp = () => client.send('PUT', '/bench/first', Array<Buffer>(megabytes).fill(piece));
    await warmUp().catch(warmUp);
    await share(
      (index) => index < OBJECTS,
      (index) => putSmall(client, `stored/${index}`),
    );
  }
  for (let round = 0; round <= options.rounds; round++) {
    for (const [figure, work] of chosen) {
      for (const { peer, client } of sides) {
        const usedMs = (): number => peer.pids.reduce((sum, pid) => sum + cpuMs(pid), 0);
        const [startMs, usedBeforeMs] = [performance.now(), usedMs()];
        const amount = 1000 * (await work(client, `round${round}`));
        const rates = { byClock: amount / (performance.now() - startMs), byCpu: amount / (usedMs() - usedBeforeMs) };
        if (round > 0) samples.push({ peer, figure, ...rates });
      }
    }
  }
  for (const { client } of sides) client.close();
  const roundsOf = (peer: BenchmarkedS3Server, kind: 'byClock' | 'byCpu'): RoundResults =>
    new Map(
      chosen.map(([figure]) => [
        figure,
        samples.filter((each) => each.peer === peer && each.figure === figure).map((each) => each[kind]),
      ]),
    );
  const results = (kind: 'byClock' | 'byCpu') => new Map(peers.map((peer) => [peer.name, roundsOf(peer, kind)]));
  const memory = peers.map((peer) => `${peer.name} ${peakMemoryMb(peer.pids[0] as number).toFixed(0)} MB`).join(', ');
  const tables = [resultsTable('over S3', results('byClock')), resultsTable('by CPU time', results('byCpu'))];
  const text = `${tables.join('')}The most memory of the process that serves S3: ${memory}\n`;
  process.stdout.write(options.json ? resultsToJson(results('byClock')) : text);
}

function putSmall(client: S3Client, key: string): Promise<unknown> {
  return client.send('PUT', `/bench/${key}`, [piece.subarray(0, SMALL_BYTES)]);
}

/** Repeats the work for one round, and returns how often. */
function repeat(work: (index: number) => Promise<unknown>): Promise<number> {
  const endMs = performance.now() + 1000 * options.seconds;
  return share(() => performance.now() < endMs, work);
}

/** Repeats the work on all connections while `continues` is true, and returns how often. */
async function share(
  continues: (index: number) => boolean,
  work: (index: number) => Promise<unknown>,
): Promise<number> {
  let next = 0;
  const connection = async (): Promise<void> => {
    while (continues(next)) await work(next++);
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, connection));
  return next;
}

function expect(isRight: boolean): void {
  if (!isRight) throw new Error('a response has the wrong length');
}
