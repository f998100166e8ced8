import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import { S3 } from '@aws-sdk/client-s3';
import { orThrow } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { findClientConfig } from '@rfs/client/environment';
import { NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { type ClientSettings, clientSettings } from '@rfs/client/settings';
import { Credentials } from '@rfs/protocol/rpc';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { ProcessCluster, runRfs, WAIT_TIMEOUT_MS } from '../cluster/index.js';

/** Floods come from this address, and the requests of other users from 127.0.0.1. */
export const FLOOD_ADDRESS = '127.0.0.2';
/** A directory that only the superuser may enter. */
export const PRIVATE_DIRECTORY = '/private';

/** An ordinary user who owns the directory and bucket `/NAME`, with a file `f` in it. */
export interface FloodUser {
  readonly name: string;
  /** The user's delegation token, as text. */
  readonly bearer: string;
  readonly settings: ClientSettings;
  readonly namenodes: NamenodeGroup;
  readonly s3: S3;
}

/** One operation of a port. `user` is undefined for an unauthenticated client. All connections are left open. */
export interface FloodTarget {
  readonly name: string;
  /** Sends an oversized request without its last byte. Resolves when the request is refused. */
  sendOversized(user: FloodUser | undefined): Promise<unknown>;
  /** Sends many requests, some of them unfinished, and reads no response. */
  sendMany(user: FloodUser | undefined): Promise<unknown>;
}

/** A secure cluster with every port. */
export class FloodCluster {
  readonly cluster: ProcessCluster;
  readonly secureContext: SecureContext;
  private readonly closers: (() => void)[] = [];

  private constructor(cluster: ProcessCluster) {
    this.cluster = cluster;
    this.secureContext = createSecureContext({ ca: readFileSync(cluster.description.tls?.ca as string) });
  }

  static async start(): Promise<FloodCluster> {
    const words = ['--secure', '--s3', '--kms', '--datanodes', '1', '-D', 'rfs.s3.workers=1'];
    // Clients choose privacy. The flood of RPC calls writes its own bytes, without protection.
    words.push('-D', 'hadoop.rpc.protection=privacy,authentication');
    const started = new FloodCluster(await ProcessCluster.start(...words));
    await started.admin('fs', '-mkdir', PRIVATE_DIRECTORY);
    await started.admin('fs', '-chmod', '700', PRIVATE_DIRECTORY);
    return started;
  }

  async addUser(name: string): Promise<FloodUser> {
    const { conf, s3: gateway } = this.cluster.description;
    const file = join(dirname(conf), name);
    const [key] = await Promise.all([
      this.admin('s3', 'key', 'create', name, '--json'),
      this.admin('token', 'create', name, '--out', file),
      this.admin('fs', '-mkdir', `/${name}`).then(() => this.admin('fs', '-chown', name, `/${name}`)),
    ]);
    const bearer = (await this.admin('token', 'show', '--url', file)).trim();
    const { config } = findClientConfig({ environment: {}, confDirectory: conf });
    const credentials = new Credentials(config, { onlyToken: orThrow(tokenFromUrlString(bearer)) });
    const [settings, { rpc }] = [clientSettings(config), this.cluster];
    const namenodes = new NamenodeGroup({
      ...{ addresses: namenodesOf(rpc, config), name: rpc, user: name, credentials, settings },
      ...{ clock: systemClock, random: systemRandom() },
    });
    const { accessKey: accessKeyId, secretKey: secretAccessKey } = JSON.parse(key);
    const s3 = new S3({
      ...{ endpoint: gateway?.endpoint as string, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1 },
      credentials: { accessKeyId, secretAccessKey },
      requestHandler: { httpsAgent: { secureContext: this.secureContext } },
    });
    await s3.putObject({ Bucket: name, Key: 'f', Body: name });
    return { name, bearer, settings, namenodes, s3 };
  }

  /** Registers a function that closes a connection of the current flood. */
  closeAfterFlood(close: () => void): void {
    this.closers.push(close);
  }

  /**
   * Floods each target as an unauthenticated client and as `user`. Then calls `serveOther` while the connections are
   * open, and checks that no daemon has grown by more than `maxGrowthMiB`.
   */
  async flood(targets: readonly FloodTarget[], user: FloodUser, serveOther: () => Promise<void>, maxGrowthMiB: number) {
    await serveOther();
    const before = descendantsOf(this.cluster.pids[0] as number).map((pid) => ({ pid, mib: residentMiBOf(pid) }));
    try {
      for (const each of [undefined, user]) {
        const who = each?.name ?? 'an unauthenticated client';
        for (const { name, sendOversized } of targets)
          await within(REFUSAL_MS, sendOversized(each), `${name} waits for the end of an oversized request of ${who}`);
      }
      for (const { sendMany } of targets) await Promise.all([sendMany(undefined), sendMany(user)]);
      await within(WAIT_TIMEOUT_MS, serveOther(), 'another user is not served');
      for (const { pid, mib } of before) {
        const growthMiB = residentMiBOf(pid) - mib;
        if (growthMiB > maxGrowthMiB) assert.fail(`${procFile(pid, 'cmdline')} has grown by ${growthMiB} MiB`);
      }
    } finally {
      for (const close of this.closers.splice(0)) close();
    }
  }

  async stop(users: readonly FloodUser[]): Promise<void> {
    for (const { namenodes, s3 } of users) {
      namenodes.close();
      s3.destroy();
    }
    await this.cluster.stop();
  }

  private async admin(...words: string[]): Promise<string> {
    const { conf, tls } = this.cluster.description;
    const { code, out, err } = await runRfs(words, {
      HADOOP_CONF_DIR: conf,
      RFS_TLS_DIRECTORY: tls?.directory as string,
    });
    assert.equal(code, 0, err);
    return out;
  }
}

/** Less than the deadline of 30 s for a request, which would end an oversized one too. */
const REFUSAL_MS = 28_000;

function within(ms: number, work: Promise<unknown>, complaint: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = systemClock.setTimer(ms, () => reject(new Error(complaint)));
    work.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** Empty if the process has exited. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

function descendantsOf(pid: number): number[] {
  const children = procFile(pid, `task/${pid}/children`).split(' ').filter(Boolean).map(Number);
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

function residentMiBOf(pid: number): number {
  return Math.round(Number(/VmRSS:\s*(\d+)/.exec(procFile(pid, 'status'))?.[1] ?? 0) / 1024);
}
