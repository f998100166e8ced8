import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { clientOptions, loadConfig, namenodeOptions } from '@rfs/base/config';
import { nodeDisk } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { systemClock, systemRandom } from '@rfs/base/system';
import type { NamenodeEnv } from '@rfs/namenode/environment';
import { startNamenode } from '@rfs/namenode/node';
import { type NamespaceInfoProto, SafeModeActionProto } from '@rfs/protocol/messages';
import {
  callAsync,
  type Protocol,
  protocols,
  ReconnectingRpcClient,
  type RpcCaller,
  RpcClientIdentity,
  type RpcMethodSet,
} from '@rfs/protocol/rpc';
import { openApacheStorage } from '../apache/storage/index.js';
import { migrationNamenodeFeature as migration } from '../server/namenode.js';
import { abortCutover } from './abort.js';
import { prepareAdoption, runCutover } from './adopt.js';
import { checkMigration } from './check.js';
import { exportToApache } from './rollback.js';

/** The name directory of a real cluster; see its README. */
export const SAMPLE_APACHE_NAME_DIRECTORY = join(import.meta.dirname, '../../testdata/apache/current');
export const SAMPLE_LAST_TXID = 831;
export const SAMPLE_LAST_IMAGE_FILE = 'fsimage_0000000000000000831';
export const SAMPLE_LAST_EDITS_FILE = 'edits_0000000000000000491-0000000000000000831';
const nothing = (): void => undefined;

/** The name directories `a` and `b` of a stopped namenode. By default, Apache has left an image and edits behind it there. */
export class StoppedNamenodeFixture {
  readonly top = mkdtempSync(join(tmpdir(), 'rfs-adopt-'));
  settings: Record<string, string> = { 'dfs.namenode.name.dir': `${this.path('a')},${this.path('b')}` };
  disk: Disk = nodeDisk;
  private readonly t: TestContext;

  constructor(t: TestContext, original?: StoppedNamenodeFixture) {
    this.t = t;
    t.after(() => rmSync(this.top, { recursive: true }));
    // Reading a lock file would release its lock.
    const filter = (path: string) => !path.endsWith('.lock') && !path.endsWith('lock.mdb');
    if (original !== undefined) cpSync(original.top, this.top, { recursive: true, filter });
    else this.copyFromApache((name) => !name.startsWith(SAMPLE_LAST_IMAGE_FILE));
  }

  path(...names: readonly string[]): string {
    return join(this.top, ...names);
  }

  copyFromApache(isWanted: (name: string) => boolean): void {
    for (const name of ['a', 'b']) {
      rmSync(this.path(name, 'current'), { recursive: true, force: true });
      cpSync(SAMPLE_APACHE_NAME_DIRECTORY, this.path(name, 'current'), {
        recursive: true,
        filter: (path) => isWanted(basename(path)),
      });
    }
  }

  get config() {
    const flags = { 'rpc-address': '127.0.0.1:0', 'http-address': '127.0.0.1:0' };
    return loadConfig({ ...clientOptions, ...namenodeOptions }, { flags, properties: this.settings });
  }

  get env(): NamenodeEnv {
    return {
      ...{ clock: systemClock, random: systemRandom(), disk: this.disk, log: silentLogger, user: 'hdfs' },
      defer: (action) => setImmediate(action),
      reread: () => this.config,
      fatal: assert.ifError,
    };
  }

  prepare = () => prepareAdoption(this.config, this.env, nothing);
  adopt = () => runCutover(this.config, this.env, nothing);
  export = () => exportToApache(this.config, this.env, { force: true }, nothing);
  abort = () => abortCutover(this.config, this.env);
  check = () => checkMigration(this.config, this.env, nothing);
  isFenced = async () => (await openApacheStorage(this.config)).version.isFenced;

  /** Runs the namenode, creates a directory if one is given, and returns how many entries there are. */
  serve(directory?: string): Promise<number> {
    const protocol = protocols.client;
    return this.whileServing(protocol, async (client) => {
      if (directory !== undefined) {
        await callAsync(client, protocol, 'setSafeMode', { action: SafeModeActionProto.SAFEMODE_LEAVE });
        await callAsync(client, protocol, 'mkdirs', { src: directory, masked: { perm: 0o755 }, createParent: true });
      }
      const answer = await callAsync(client, protocol, 'getContentSummary', { path: '/' });
      assert.ok(!isFailure(answer));
      return answer.summary.fileCount + answer.summary.directoryCount;
    });
  }

  /** Runs the namenode, and returns what it tells a datanode about the namespace. */
  handshake(): Promise<NamespaceInfoProto> {
    return this.whileServing(protocols.datanode, async (client) => {
      const answer = await callAsync(client, protocols.datanode, 'versionRequest', {});
      assert.ok(!isFailure(answer));
      return answer.info;
    });
  }

  private async whileServing<Result>(
    protocol: Protocol<RpcMethodSet>,
    use: (client: RpcCaller) => Promise<Result>,
  ): Promise<Result> {
    const namenode = await startNamenode(this.config, this.env, [migration]);
    const { clock, random, user } = this.env;
    const caller = { user, protocol, identity: new RpcClientIdentity(random), clock };
    const client = new ReconnectingRpcClient({ ...namenode.rpc, ...caller });
    try {
      return await use(client);
    } finally {
      client.close();
      await namenode.close();
    }
  }

  /** What a `kill -9` would leave at each use of the disk during `work`, if the names of the files differ from the one before. */
  async crashesOf(work: () => Promise<unknown>): Promise<StoppedNamenodeFixture[]> {
    const crashes = new Map<string, StoppedNamenodeFixture>();
    const get = (disk: Disk, name: keyof Disk) => {
      const files = readdirSync(this.top, { recursive: true }).join();
      if (!crashes.has(files)) crashes.set(files, new StoppedNamenodeFixture(this.t, this));
      return disk[name];
    };
    this.disk = new Proxy(nodeDisk, { get });
    await work();
    this.disk = nodeDisk;
    return [...crashes.values()];
  }

  /** What the guide asks for before the cluster moves in again. */
  removeStateOfRfs(): void {
    for (const name of ['a', 'b'])
      for (const entry of readdirSync(this.path(name)))
        if (entry !== 'current') rmSync(this.path(name, entry), { recursive: true });
  }
}

/** A machine that has moved in and has made a change, and the number of its entries. */
export async function createMigratedFixture(t: TestContext): Promise<[StoppedNamenodeFixture, number]> {
  const machine = new StoppedNamenodeFixture(t);
  await machine.adopt();
  return [machine, await machine.serve('/under-rfs')];
}
