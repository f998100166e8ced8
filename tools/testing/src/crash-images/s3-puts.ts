import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { type ClusterDescription, DaemonProcess, dfsClientOf, ProcessCluster, until } from '../cluster/index.js';
import { curl, curlS3SigningArgs } from '../load/index.js';
import { diffRecordedDirectory, loadDurableImage, writeCrashImage } from './image-directory.js';
import type { PowerLossCheckOptions } from './power-loss.js';
import { LOSE_UNSYNCED_WRITES, randomPowerLossModel } from './power-loss-model.js';
import { RecordedDisk, WHOLE_FILE_SYSTEM } from './recorded-disk.js';
import { diskRecorderEnvironment } from './recorder.js';
import { printCheckResult } from './report.js';

const KEYS = 20;
/** A directory of a datanode has 256 neighbouring blocks, so the last Puts are in a new one. */
const ROUNDS = 14;
/** The namenode computes the time of a report from a monotonic clock. */
const CLOCK_JITTER_MS = 100;
const SETTINGS = ['dfs.replication=1', 'dfs.client.retry.window.base=10', 'dfs.heartbeat.interval=1'];
/** Two thirds of the objects go through the write-ahead log, whose only checkpoint comes well before the last round. */
const DATANODE_SETTINGS = [
  'rfs.datanode.write-ahead-log.replica-size=64k',
  'rfs.datanode.write-ahead-log.segment-size=4m',
];

/** The record of a datanode, from its start until it was killed. */
interface Recording {
  readonly disk: string;
  readonly record: Buffer;
  /** A copy of the directory before the start. */
  readonly before: string;
}

/** How an image is made of a recording. */
interface PowerCut {
  /** The position in the record. The default is its end. */
  readonly at?: number;
  /** True to lose everything that is not synced. */
  readonly isWorst?: boolean;
  /** Plants a bug, as in {@link RecordedDisk}. */
  readonly forgets?: (path: string) => boolean;
}

/**
 * Replaces objects again and again, and cuts the power of the datanode when the last Put is acknowledged. Then cuts it again
 * while the datanode replays its write-ahead log. The newest content of each object must be on every image. The namenode
 * keeps running: `power-loss.ts` shows that it loses nothing.
 */
export async function checkS3PutDurability({
  recorder,
  work,
  images,
  count,
  seed,
}: PowerLossCheckOptions): Promise<void> {
  const cluster = await ProcessCluster.start('--datanodes', '0', '--s3', '--no-flight', ...asFlags(SETTINGS));
  const store = new ObjectStore(cluster, seed);
  const random = seededRandom(`${seed}/cuts`);
  const record = async (disk: string, steps: () => Promise<unknown>): Promise<Recording> => {
    cpSync(disk, `${disk}-before`, { recursive: true });
    await store.withDatanode(disk, diskRecorderEnvironment({ recorder, disk, record: `${disk}-record` }), steps);
    return { disk, record: readFileSync(`${disk}-record`), before: `${disk}-before` };
  };
  let made = 0;
  const check = async (recording: Recording, cut: PowerCut): Promise<string[]> => {
    const path = join(images, `puts-${++made}`);
    const wrong = [
      ...writeImage(path, recording, cut, random),
      ...(await store.withDatanode(path, {}, () => store.wrongObjects())),
    ];
    if (wrong.length === 0 || cut.forgets !== undefined) rmSync(path, { recursive: true });
    return wrong.map((what) => `${path}: ${what}`);
  };
  const checkAll = async (title: string, recording: Recording, cuts: readonly PowerCut[]): Promise<void> => {
    const wrong: string[] = [];
    for (const cut of cuts) if (wrong.length === 0) wrong.push(...(await check(recording, cut)));
    printCheckResult(`${cuts.length} images of a datanode ${title}: each object has its newest content`, wrong);
  };
  try {
    const [disk, torn] = [join(work, 'datanode'), join(work, 'torn')];
    mkdirSync(disk);
    const puts = await record(disk, () => store.fill());
    const afterPuts = Array.from({ length: count }, (_, at) => ({ isWorst: at === 0 }));
    await checkAll(`after ${KEYS * ROUNDS} Puts`, puts, afterPuts);
    writeImage(torn, puts, { isWorst: true }, random);
    const replay = await record(torn, () => store.wrongObjects());
    const ends = Array.from(RecordedDisk.boundaries(replay.record), ({ end }) => end);
    const duringReplay = Array.from({ length: count }, () => ({ at: ends[random.below(ends.length)]! }));
    await checkAll('during the replay of its log', replay, [...duringReplay, { isWorst: true }]);
    const planted = [
      ['syncs of the log do nothing', puts, (path: string) => path.includes('/rfs-log-')],
      ['the sync of a checkpoint does nothing', puts, (path: string) => path === WHOLE_FILE_SYSTEM],
      ['the syncs of a replay do nothing', replay, (path: string) => path.includes('/blk_')],
      ['syncs of replicas do nothing', puts, (path: string) => path.includes('/blk_')],
    ] as const;
    for (const [at, [bug, recording, forgets]] of planted.entries()) {
      // An earlier bug's loss must not count for this one.
      const remains = at === 0 ? [] : await check(puts, { isWorst: true });
      const lost = await check(recording, { isWorst: true, forgets });
      printCheckResult(
        `planted: ${bug}: ${lost.length} objects are lost`,
        lost.length > 0 ? remains : ['it was not found'],
      );
    }
  } finally {
    await cluster.stop();
  }
}

/** Writes what a power cut leaves to the new directory `path`. Returns the faults of the recording itself. */
function writeImage(path: string, { disk, record, before }: Recording, cut: PowerCut, random: Random): string[] {
  const recorded = new RecordedDisk(record, disk, cut.forgets);
  loadDurableImage(before, recorded.root);
  recorded.advance(cut.at ?? record.length);
  writeCrashImage(path, recorded.root, random, cut.isWorst ? LOSE_UNSYNCED_WRITES : randomPowerLossModel(random));
  return cut.at === undefined ? diffRecordedDirectory(disk, recorded.root) : [];
}

function asFlags(settings: readonly string[]): string[] {
  return settings.flatMap((setting) => ['-D', setting]);
}

class ObjectStore {
  private readonly cluster: ProcessCluster;
  private readonly seed: string;
  private readonly contents = new Map<string, Buffer>();

  constructor(cluster: ProcessCluster, seed: string) {
    this.cluster = cluster;
    this.seed = seed;
  }

  /** Runs `steps` while a datanode serves the directory, and kills it then. */
  async withDatanode<T>(disk: string, environment: Record<string, string>, steps: () => Promise<T>): Promise<T> {
    const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);
    const words = [
      '--conf',
      this.cluster.description.conf,
      '--data-dir',
      join(disk, 'data'),
      ...ports,
      ...asFlags(DATANODE_SETTINGS),
    ];
    const client = dfsClientOf(this.cluster);
    const reportedMs = async () => (await client.datanodeReport())[0]?.lastBlockReportTime ?? 0;
    const beforeMs = await reportedMs();
    const datanode = new DaemonProcess('datanode', words, environment);
    try {
      await until('the datanode has reported its blocks', async () => {
        if (datanode.isGone) throw new Error(`the datanode has ended: ${datanode.log}`);
        return (await reportedMs()) > beforeMs + CLOCK_JITTER_MS;
      });
      return await steps();
    } finally {
      await datanode.end('SIGKILL');
      client.close();
    }
  }

  async fill(): Promise<void> {
    const random = seededRandom(this.seed);
    await this.send('PUT', '');
    for (let round = 0; round < ROUNDS; round++) {
      // One object of each round is never replaced.
      const keys = Array.from({ length: KEYS }, (_, at) => (at === 0 ? `/round${round}` : `/${at}`));
      for (const key of keys) this.contents.set(key, Buffer.from(random.bytes(1 + random.below(100_000))));
      await Promise.all(keys.map((key) => this.send('PUT', key, this.contents.get(key))));
    }
  }

  async wrongObjects(): Promise<string[]> {
    const found = [...this.contents].map(([key, bytes]) =>
      this.send('GET', key).then(
        (got) => (got.equals(bytes) ? [] : [`${key} has other bytes`]),
        (error: Error) => [`${key}: ${error.message}`],
      ),
    );
    return (await Promise.all(found)).flat();
  }

  private send(method: string, key: string, body?: Buffer): Promise<Buffer> {
    const { endpoint, accessKey, secretKey } = this.cluster.description.s3 as NonNullable<ClusterDescription['s3']>;
    return curl(
      [...curlS3SigningArgs(`${accessKey}:${secretKey}`), '--request', method, `${endpoint}/bucket${key}`],
      body,
    );
  }
}
