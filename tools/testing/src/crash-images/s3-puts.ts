import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '@rfs/base/system';
import { type ClusterDescription, DaemonProcess, dfsClientOf, ProcessCluster, until } from '../cluster/index.js';
import { curl, curlS3SigningArgs } from '../load/index.js';
import { diffRecordedDirectory, writeCrashImage } from './image-directory.js';
import type { PowerLossCheckOptions } from './power-loss.js';
import { LOSE_UNSYNCED_WRITES, randomPowerLossModel } from './power-loss-model.js';
import { RecordedDisk } from './recorded-disk.js';
import { diskRecorderEnvironment } from './recorder.js';
import { printCheckResult } from './report.js';

const KEYS = 20;
/** A directory of a datanode has 256 neighbouring blocks, so the last Puts are in a new one. */
const ROUNDS = 14;
/** The namenode computes the time of a report from a monotonic clock. */
const CLOCK_JITTER_MS = 100;
const SETTINGS = ['dfs.replication=1', 'dfs.client.retry.window.base=10', 'dfs.heartbeat.interval=1'];

/**
 * Replaces objects again and again, and cuts the power of the datanode when the last Put is acknowledged. The newest content of
 * each object must be on every image. The namenode keeps running: `power-loss.ts` shows that it loses nothing.
 */
export async function checkS3PutDurability({
  recorder,
  work,
  images,
  count,
  seed,
}: PowerLossCheckOptions): Promise<void> {
  const settings = SETTINGS.flatMap((setting) => ['-D', setting]);
  const cluster = await ProcessCluster.start('--datanodes', '0', '--s3', '--no-flight', ...settings);
  const store = new ObjectStore(cluster, seed);
  try {
    const [disk, recordPath] = [join(work, 'datanode'), join(work, 'datanode-record')];
    mkdirSync(disk);
    await store.withDatanode(disk, diskRecorderEnvironment({ recorder, disk, record: recordPath }), () => store.fill());
    const record = readFileSync(recordPath);
    const check = async (name: string, forgets?: (path: string) => boolean): Promise<string[]> => {
      const recorded = new RecordedDisk(record, disk, forgets);
      recorded.advance(record.length);
      const [path, random] = [join(images, `puts-${name}`), seededRandom(`${seed}/${name}`)];
      const isWorst = name === '1' || forgets !== undefined;
      writeCrashImage(path, recorded.root, random, isWorst ? LOSE_UNSYNCED_WRITES : randomPowerLossModel(random));
      const wrong = [
        ...diffRecordedDirectory(disk, recorded.root),
        ...(await store.withDatanode(path, {}, () => store.wrongObjects())),
      ];
      if (wrong.length === 0 || forgets !== undefined) rmSync(path, { recursive: true });
      return wrong.map((what) => `${path}: ${what}`);
    };
    const wrong: string[] = [];
    for (let image = 1; image <= count && wrong.length === 0; image++) wrong.push(...(await check(String(image))));
    printCheckResult(
      `${count} images of a datanode after ${KEYS * ROUNDS} Puts: each object has its newest content`,
      wrong,
    );
    // This comes last, because the namenode then knows the replicas as corrupt.
    const lost = await check('planted', (path) => path.includes('/blk_'));
    printCheckResult(
      `planted: syncs of replicas do nothing: ${lost.length} objects are lost`,
      lost.length > 0 ? [] : ['it was not found'],
    );
  } finally {
    await cluster.stop();
  }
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
    const words = ['--conf', this.cluster.description.conf, '--data-dir', join(disk, 'data'), ...ports];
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
      for (let key = 0; key < KEYS; key++)
        this.contents.set(`/${key}`, Buffer.from(random.bytes(1 + random.below(100_000))));
      await Promise.all([...this.contents].map(([key, bytes]) => this.send('PUT', key, bytes)));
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
