import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { protocols } from '@rfs/protocol/rpc';
import { type BlockReplicas, noReplicas } from '../clients/index.js';
import { AclChange } from '../generated/command.js';
import { setRangerPoliciesCommand } from '../namespace/access-policies/policies.fixture.js';
import { NamespaceHarness } from '../namespace/harness.fixture.js';
import { type BlockRow, CommandKind, InodeKind, listEntries, TablePrefix } from '../namespace/index.js';
import { type Directory, pathOf } from '../namespace/inodes/inode.js';
import { RandomHistory } from '../namespace/log/random-history.fixture.js';
import { TestNamenodeGroup } from '../node/group.fixture.js';
import { NamenodeWorker } from './namenode-worker.fixture.js';
import type { WorkerMethod } from './records.js';

const STEPS = 150;
const READS_PER_STEP = 12;
const USERS = ['root', 'alice', 'alice', 'carol'];

/** Replicas that depend on the whole block, and not on chance. */
function replicasOf({ id, stamp, lengthBytes }: BlockRow, dataBlocks: number | undefined): BlockReplicas {
  const name = `${id}-${stamp}-${lengthBytes}`;
  const datanode = { ipAddr: '10.0.0.1', hostName: name, datanodeUuid: name, xferPort: 1, infoPort: 2, ipcPort: 3 };
  const lists = { locs: [{ id: datanode }], isCached: [true], storageTypes: [1 as const], storageIDs: [name] };
  return { ...noReplicas(stamp), ...lists, blockIndices: dataBlocks === undefined ? undefined : [0] };
}

/** Each path that exists, also by its inode id and in its snapshots. */
function pathsOf({ machine: { tree } }: NamespaceHarness): { all: string[]; directories: string[] } {
  const all = ['/.reserved'];
  const directories = [tree.root()!];
  for (const directory of directories) {
    const path = pathOf(directory).replace(/\/$/, '');
    const snapshots = tree.snapshots.of(directory.id).map(({ name }) => `${path}/.snapshot/${name}`);
    all.push(path || '/', `/.reserved/raw${path}`, ...snapshots.flatMap((root) => [root, `${root}/a`, `${root}/a/b`]));
    for (const { id, name, kind } of listEntries(tree, directory, '').entries) {
      all.push(`${path}/${name}`, `/.reserved/.inodes/${id}`);
      if (kind === InodeKind.DIRECTORY) directories.push(tree.child(directory, name) as Directory);
    }
  }
  return { all, directories: directories.map(pathOf) };
}

function randomRead(random: Random, src: string): [WorkerMethod, object] {
  const needLocation = random.below(2) === 0;
  const startAfter = Buffer.from(['', '', 'a'][random.below(3)]!);
  const reads: [WorkerMethod, object][] = [
    ['getFileInfo', { src }],
    ['getFileLinkInfo', { src }],
    ['getLocatedFileInfo', { src, needBlockToken: true }],
    ['getBlockLocations', { src, offset: 0, length: 2 ** 40, rfsAllowsAppends: needLocation }],
    ['getListing', { src, startAfter, needLocation }],
    ['getListing', { src, startAfter, needLocation: false }],
    ['getBatchedListing', { paths: [src, '/a'], startAfter: new Uint8Array(0), needLocation }],
  ];
  return reads[random.below(reads.length)]!;
}

/**
 * Runs a random history, and compares a worker's responses with the main thread's. Some reads begin before a step and get
 * their grant after it. Returns the number of responses of the worker.
 * @param omittedTable plants a bug: the worker does not learn of changes to this table
 */
function compare(seed: number, omittedTable?: number): number {
  const random = seededRandom(seed);
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  for (const other of group.nodes.slice(1)) other.lags = true;
  Object.assign(node.services.clients, { replicas: { forReader: () => ({ replicasOf }) } });
  const threads = new NamenodeWorker(node, pick([2, 1000]));
  for (const watcher of [...node.machine.rowWatchers]) {
    node.machine.rowWatchers.delete(watcher);
    node.machine.rowWatchers.add((key, value) => key[0] !== omittedTable && watcher(key, value));
  }

  // The history is made on a namespace of its own, and its commands are then proposed to the namenode.
  const harness = NamespaceHarness.made();
  const history = new RandomHistory(harness, random);
  let proposed = 1;
  const paths = new Set<string>();
  const step = (): void => {
    history.step();
    const { all, directories } = pathsOf(harness);
    const path = pick(directories.slice(0, 4));
    const item = { users: [pick(USERS)], access: pick([1, 4, 7]) };
    const entries = [{ scope: 0, type: 0, access: pick([0, 7]), name: 'carol' }];
    if (random.below(4) === 0) harness.run('root', CommandKind.CHANGE_ACL, { path, change: AclChange.MODIFY, entries });
    if (seed % 2 === 0 && random.below(10) === 0)
      harness.run(
        'root',
        CommandKind.SET_POLICIES,
        setRangerPoliciesCommand([
          pick([
            { path, allow: item },
            { path, deny: item },
          ]),
        ]),
      );
    for (const { data } of harness.log.slice(proposed)) node.propose(data, { applied() {}, refused() {} });
    proposed = harness.log.length;
    for (const each of all) paths.add(each);
  };

  for (let count = 0; count < STEPS; count++) {
    const candidates = [...(random.below(3) === 0 ? paths : pathsOf(harness).all), '/'];
    const reads = Array.from({ length: READS_PER_STEP }, () => {
      const [method, request] = randomRead(random, pick(candidates));
      const user = pick(USERS);
      return { method, request, user, result: threads.call(method, request, { user }) };
    });
    const isOvertaken = random.below(2) === 0;
    if (isOvertaken) step();
    threads.exchangeMessages();
    for (const { method, request, user, result } of reads) {
      assert.ok(result.isRelayed || result.stateId !== undefined, 'a read has no outcome');
      const { response, refusal, stateId } = node.call(method, request as never, { user });
      if (result.isRelayed) continue;
      const codec = protocols.client.methods[method].response as Codec<unknown>;
      const bytes = response && encodeToBytes(codec, response);
      assert.deepEqual(
        [result.response, result.refusal?.code, result.refusal?.message, result.stateId],
        [bytes && codec.decode(new ByteReader(bytes), bytes.length), refusal?.code, refusal?.message, stateId],
        `seed ${seed}, step ${count}: ${method} ${JSON.stringify(request)} of ${user}`,
      );
    }
    if (!isOvertaken) step();
    if (random.below(20) === 0) threads.flushStore();
    if (random.below(5) === 0) group.clock.advance(300);
  }
  return threads.worker.servedCount;
}

for (const seed of [1, 2]) {
  test(`a worker responds as the main thread does, in the random history ${seed}`, () => {
    const served = compare(seed);
    assert.ok(served > 0.8 * STEPS * READS_PER_STEP, `the worker has served only ${served} reads`);
  });
}

for (const table of ['ACLS', 'SNAPSHOTS', 'ACCESS_POLICIES'] as const) {
  test(`the comparison finds a worker that does not learn of changes to ${table}`, () => {
    assert.throws(() => [2, 4, 6].map((seed) => compare(seed, TablePrefix[table])), /seed \d+, step \d+/);
  });
}
