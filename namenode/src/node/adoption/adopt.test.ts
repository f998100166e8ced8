import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openApacheStorage } from '@rfs/apache/storage';
import { clientOptions, loadConfig, namenodeOptions } from '@rfs/base/config';
import { nodeDisk } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { systemClock, systemRandom } from '@rfs/base/system';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { ClientIdentity, callAsync, protocols, ReconnectingRpcClient } from '@rfs/protocol/rpc';
import type { NamenodeEnv } from '../env.js';
import { exportToApache } from '../export.js';
import { startNamenode } from '../node.js';
import { adopt, prepareAdoption } from './adopt.js';

/** The name directory of a real cluster; see its README. */
const APACHE = join(import.meta.dirname, '../../../testdata/apache/current');
const LAST_TXID = 831;
const LAST_IMAGE = 'fsimage_0000000000000000831';
const LAST_EDITS = 'edits_0000000000000000491-0000000000000000831';
const nothing = (): void => undefined;

/** The name directories `a` and `b` of a stopped namenode. By default, Apache has left an image and edits behind it there. */
class Machine {
  readonly top = mkdtempSync(join(tmpdir(), 'rfs-adopt-'));
  settings: Record<string, string> = { 'dfs.namenode.name.dir': `${this.path('a')},${this.path('b')}` };
  disk: Disk = nodeDisk;
  private readonly t: TestContext;

  constructor(t: TestContext, original?: Machine) {
    this.t = t;
    t.after(() => rmSync(this.top, { recursive: true }));
    // Reading a lock file would release its lock.
    const filter = (path: string) => !path.endsWith('.lock') && !path.endsWith('lock.mdb');
    if (original !== undefined) cpSync(original.top, this.top, { recursive: true, filter });
    else this.copyFromApache((name) => !name.startsWith(LAST_IMAGE));
  }

  path(...names: readonly string[]): string {
    return join(this.top, ...names);
  }

  copyFromApache(isWanted: (name: string) => boolean): void {
    for (const name of ['a', 'b']) {
      rmSync(this.path(name, 'current'), { recursive: true, force: true });
      cpSync(APACHE, this.path(name, 'current'), { recursive: true, filter: (path) => isWanted(basename(path)) });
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
      runBalancer: () => nothing,
    };
  }

  prepare = () => prepareAdoption(this.config, this.env, nothing);
  adopt = () => adopt(this.config, this.env, nothing);
  export = () => exportToApache(this.config, this.env, true, nothing);
  isFenced = async () => (await openApacheStorage(this.config)).version.isFenced;

  /** Runs the namenode, creates a directory if one is given, and returns how many entries there are. */
  async serve(directory?: string): Promise<number> {
    const namenode = await startNamenode(this.config, this.env);
    const { clock, random, user } = this.env;
    const protocol = protocols.client;
    const caller = { user, protocol, identity: new ClientIdentity(random), clock };
    const client = new ReconnectingRpcClient({ ...namenode.rpc, ...caller });
    try {
      if (directory !== undefined) {
        await callAsync(client, protocol, 'setSafeMode', { action: SafeModeActionProto.SAFEMODE_LEAVE });
        await callAsync(client, protocol, 'mkdirs', { src: directory, masked: { perm: 0o755 }, createParent: true });
      }
      const answer = await callAsync(client, protocol, 'getContentSummary', { path: '/' });
      assert.ok(!isFailure(answer));
      return answer.summary.fileCount + answer.summary.directoryCount;
    } finally {
      client.close();
      await namenode.close();
    }
  }

  /** What a `kill -9` would leave at each use of the disk during `work`, if the names of the files differ from the one before. */
  async crashesOf(work: () => Promise<unknown>): Promise<Machine[]> {
    const crashes = new Map<string, Machine>();
    const get = (disk: Disk, name: keyof Disk) => {
      const files = readdirSync(this.top, { recursive: true }).join();
      if (!crashes.has(files)) crashes.set(files, new Machine(this.t, this));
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
async function movedIn(t: TestContext): Promise<[Machine, number]> {
  const machine = new Machine(t);
  await machine.adopt();
  return [machine, await machine.serve('/under-rfs')];
}

test('a preparation catches up with the edits, and after the switch nothing is imported again', async (t) => {
  const machine = new Machine(t);
  machine.copyFromApache((name) => !name.startsWith(LAST_IMAGE) && name !== LAST_EDITS);
  assert.match((await machine.prepare()).image ?? '', /fsimage_0+490$/);
  machine.copyFromApache(() => true);
  assert.deepEqual(await machine.prepare(), { image: undefined, edits: 341, txid: LAST_TXID });
  assert.deepEqual(await machine.prepare(), { image: undefined, edits: 0, txid: LAST_TXID });
  assert.equal(await machine.isFenced(), false);
  await assert.rejects(machine.serve(), /rfs namenode --adopt/);

  await machine.adopt();
  assert.equal(await machine.isFenced(), true);
  const entries = await machine.serve();
  assert.equal(await machine.serve('/under-rfs'), entries + 1);
  await machine.adopt();
  assert.equal(await machine.serve(), entries + 1);
  await assert.rejects(machine.prepare(), /has moved to rfs already/);

  machine.removeStateOfRfs();
  await machine.adopt();
  await assert.rejects(machine.serve(), /holds a file system of Apache/);
});

test('a prepared store is not used when Apache was set back', async (t) => {
  const machine = new Machine(t);
  await machine.prepare();
  machine.copyFromApache((name) => !name.startsWith(LAST_IMAGE) && name !== LAST_EDITS);
  assert.equal((await machine.prepare()).txid, 490);
});

test('a switch that is killed at any step can be repeated, and no namenode serves before', async (t) => {
  const machine = new Machine(t);
  const crashes = await machine.crashesOf(machine.adopt);
  const entries = await machine.serve();
  assert.ok(crashes.length > 8, `${crashes.length} crashes`);
  for (const crash of crashes) {
    if (existsSync(crash.path('a', 'adopting'))) await assert.rejects(crash.export(), /has not ended/);
    await crash.adopt();
    assert.deepEqual([await crash.isFenced(), await crash.serve()], [true, entries]);
  }
});

for (const name of ['a', 'b']) {
  test(`the directory ${name} comes back with the mark of an unfinished switch, and no change is lost`, async (t) => {
    const [machine, entries] = await movedIn(t);
    writeFileSync(machine.path(name, 'adopting'), '');
    await machine.adopt();
    assert.equal(await machine.serve(), entries);
  });
}

test('only the first namenode imports, and not if the shared edits show that another one has', async (t) => {
  const [first, second] = [new Machine(t), new Machine(t)];
  cpSync(APACHE, first.path('shared', 'current'), { recursive: true });
  const configure = (machine: Machine, id: string, ids: string) =>
    Object.assign(machine.settings, {
      ...{ 'dfs.nameservices': 'ns', 'dfs.ha.namenodes.ns': ids, 'dfs.ha.namenode.id': id },
      ...{ 'dfs.namenode.rpc-address.ns.nn1': '127.0.0.1:1', 'dfs.namenode.rpc-address.ns.nn2': '127.0.0.1:3' },
      'dfs.namenode.shared.edits.dir': first.path('shared'),
    });
  configure(first, 'nn1', 'nn1,nn2');
  configure(second, 'nn2', 'nn1,nn2');
  await assert.rejects(second.prepare(), /Run this on nn1/);
  for (const machine of [second, first]) await machine.adopt();
  configure(second, 'nn2', 'nn2,nn1');
  await assert.rejects(second.adopt(), /another namenode has adopted/);
  configure(second, 'nn2', 'nn1,nn2');
  writeFileSync(second.path('a', 'adopting'), '');
  await assert.rejects(second.adopt(), /nn1 is now the first/);
  assert.deepEqual([existsSync(first.path('a', 'journal')), existsSync(second.path('a', 'journal'))], [true, false]);
});

test('an export that is killed never lets both programs start, and the cluster can move in again', async (t) => {
  const [machine, entries] = await movedIn(t);
  const crashes = await machine.crashesOf(machine.export);
  await assert.rejects(machine.prepare(), /Moving in again/);
  for (const crash of [...crashes, machine]) {
    if (!(await crash.isFenced())) await assert.rejects(crash.serve(), /was exported/);
    await crash.export();
    crash.removeStateOfRfs();
    await crash.adopt();
    assert.equal(await crash.serve(), entries);
  }
});

test('rfs does not start once Apache has gone on in its directory, although its own log is longer', async (t) => {
  const [machine, entries] = await movedIn(t);
  machine.copyFromApache(() => true);
  writeFileSync(machine.path('b', 'current', 'seen_txid'), `${LAST_TXID + 1}\n`);
  await assert.rejects(machine.serve(), /has gone back to Apache HDFS/);
  const copy = new Machine(t, machine);
  for (const name of ['a', 'b']) renameSync(copy.path(name, 'current'), copy.path(`${name}-of-apache`));
  assert.equal(await copy.serve(), entries);
});
