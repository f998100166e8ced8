import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { userInfo } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import {
  type RfsFederationStatusResponseProto,
  RfsMoveKindProto,
  type RfsMoveProto,
  type RfsMoveResponseProto,
  RfsMoveStateProto,
} from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import { completeFileCall, createFileCall, expectFileStatusReply, expectTrueReply } from '../operations/index.js';
import { readClusterDescription, rfsUp, SERVER_AND_LOAD_CORES, sleep, withScratchDirectory } from '../peers/index.js';

/**
 * Does a large subtree move to another nameservice under load, while the leaders of both are killed? And how long do the
 * changes in it wait? Each nameservice has three namenodes. `--with-data` of the files have a block on real datanodes, and the
 * others are empty. It fails if anything differs afterwards, or if a replica outlives its file. All processes may use both cores.
 */
const { values } = parseArgs({
  options: { files: { type: 'string', default: '1000000' }, 'with-data': { type: 'string', default: '3000' } },
});
const FILES = Number(values.files);
const CHUNK = 20_000;
const WRITERS = 4;
const WRITER_PAUSE_MS = 20;
const { username: user } = userInfo();

/** Writes files in the subtree all the time. Each is renamed, and every other one is deleted again. */
class Writers {
  longestMs = 0;
  private readonly client: DfsClient;
  /** The digests of the files that must exist. */
  private readonly kept = new Map<string, string>();
  private readonly running: Promise<unknown>;
  private next = 0;
  private isStopping = false;

  constructor(client: DfsClient) {
    this.client = client;
    this.running = Promise.all(Array.from({ length: WRITERS }, () => this.lane()));
  }

  async stopAndCheck(): Promise<void> {
    this.isStopping = true;
    await this.running;
    const found = new Map<string, string>();
    for await (const { path } of this.client.list('/tree/busy')) found.set(path, await read(this.client, path));
    assert.deepEqual(found, this.kept);
  }

  private async lane(): Promise<void> {
    while (!this.isStopping) {
      const number = this.next++;
      const [path, bytes] = [`/tree/busy/f${number}`, randomBytes(1000)];
      const startMs = performance.now();
      await write(this.client, `${path}.new`, bytes);
      await this.client.rename2(`${path}.new`, path);
      this.longestMs = Math.max(this.longestMs, performance.now() - startMs);
      if (number % 2 === 0) assert.ok(await this.client.delete(path, false));
      else this.kept.set(path, createHash('sha256').update(bytes).digest('hex'));
      await sleep(WRITER_PAUSE_MS);
    }
  }
}

await withScratchDirectory('large-move', async (directory) => {
  const { description, stop } = await rfsUp(
    ['--nameservices', '2', '--namenodes', '3', '--datanodes', '2', '--dir', directory],
    SERVER_AND_LOAD_CORES,
  );
  const [leader, follower] = ['active', 'standby'].map((role) => namenodeOf(directory, 'ns1', role).rpc) as [
    string,
    string,
  ];
  const client = new DfsClient({
    authority: follower,
    config: loadConfig(clientOptions, {}),
    user,
    clock: systemClock,
    random: systemRandom(),
  });
  const operator = await LoadConnection.open(follower, protocols.client, user);
  try {
    await makeFiles(client, leader);
    const before = await digestOf(client, '/tree/still');
    const writers = new Writers(client);
    await timedMove(operator, writers, 'ns2', [
      { share: 0.25, kill: () => process.kill(namenodeOf(directory, 'ns2', 'active').pid, 'SIGKILL') },
      { share: 0.5, kill: () => process.kill(namenodeOf(directory, 'ns1', 'active').pid, 'SIGKILL') },
    ]);
    await timedMove(operator, writers, 'ns1', []);
    await writers.stopAndCheck();
    assert.equal(await digestOf(client, '/tree/still'), before);
    say('the digest of all paths, ids, times and bytes is the same, and so is every acknowledged change');
    await client.delete('/tree', true);
    const replicas = () => description.datanodes.flatMap(({ dir }) => replicasIn(dir)).length;
    for (let waitedS = 0; replicas() > 0; waitedS++, await sleep(1000))
      assert.ok(waitedS < 600, `${replicas()} replicas are left over`);
    say('no replica is left after the tree was deleted');
  } finally {
    operator.close();
    client.close();
    await stop();
  }
});

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

function namenodeOf(directory: string, nameservice: string, state: string) {
  const found = readClusterDescription(directory).namenodes.find(
    (each) => each.nameservice === nameservice && each.state === state,
  );
  assert.ok(found !== undefined, `no namenode of ${nameservice} is ${state}`);
  return found;
}

function replicasIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /(finalized|rbw)\/.*blk_\d+$/.test(path),
  );
}

async function makeFiles(client: DfsClient, rpc: string): Promise<void> {
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 8, clients: 32, user });
  const withData = Number(values['with-data']);
  // A tenth of them are in one directory.
  const pathOf = (index: number): string =>
    `/tree/still/d${index % 10 === 0 ? '' : Math.floor(index / 1000)}/f${index}`;
  for (let from = withData; from < FILES; from += CHUNK) {
    const count = Math.min(CHUNK, FILES - from);
    await load.run({ count, make: (index) => createFileCall(pathOf(from + index)), check: expectFileStatusReply });
    await load.run({ count, make: (index) => completeFileCall(pathOf(from + index)), check: expectTrueReply });
  }
  load.close();
  let next = 0;
  const lane = async (): Promise<void> => {
    while (next < withData) await write(client, pathOf(next++), randomBytes(1000));
  };
  await Promise.all(Array.from({ length: 16 }, lane));
  say(`${FILES} files`);
}

async function write(client: DfsClient, path: string, bytes: Uint8Array): Promise<void> {
  const output = await client.create(path);
  await output.write(bytes);
  await output.close();
}

async function read(client: DfsClient, path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const bytes of (await client.open(path)).stream()) hash.update(bytes);
  return hash.digest('hex');
}

async function digestOf(client: DfsClient, directory: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const { kind, path, fileId, modifiedMs, lengthBytes, mode, owner } of client.list(directory)) {
    hash.update(`${[path, fileId, modifiedMs, lengthBytes, mode, owner]}`);
    if (kind === 'directory') hash.update(await digestOf(client, path));
    else if (lengthBytes > 0) hash.update(await read(client, path));
  }
  return hash.digest('hex');
}

/** Each fault happens once, when the copy has reached its share of the files. */
async function timedMove(
  operator: LoadConnection,
  writers: Writers,
  nameservice: string,
  faults: { share: number; kill(): void }[],
): Promise<void> {
  const kills = faults.length;
  const startMs = performance.now();
  writers.longestMs = 0;
  const { id } = await operator.call<RfsMoveResponseProto>('rfsMove', {
    kind: RfsMoveKindProto.MOVE,
    path: '/tree',
    nameservice,
  });
  let move: RfsMoveProto;
  do {
    await sleep(100);
    move = (await operator.call<RfsFederationStatusResponseProto>('rfsFederationStatus', {})).moves.find(
      (each) => each.id === id,
    ) as RfsMoveProto;
    if (move.copiedEntries > FILES * (faults[0]?.share ?? Number.POSITIVE_INFINITY)) faults.shift()?.kill();
  } while (move.endedMs === undefined);
  assert.deepEqual([move.state, move.problem, faults.length], [RfsMoveStateProto.DONE, undefined, 0]);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  say(
    `to ${nameservice} with ${kills} leaders killed: ${move.movedEntries} entries in ${seconds} s, frozen for ${move.frozenMs} ms, ` +
      `longest wait for a file to be written ${writers.longestMs.toFixed(0)} ms`,
  );
}
