import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { BlockManager, type Datanode, DEFAULT_BLOCK_MANAGER_CONFIG } from '../../blocks/index.js';
import { manualBlockMapLoader } from '../../datanodes/block-map-loader.fixture.js';
import { MoveState } from '../../generated/mounts.js';
import type { TestGroupNamenode, TestNamenodeGroup } from '../group.fixture.js';
import { FederatedTestCluster, FederatedTestDatanode } from './datanodes.fixture.js';
import { TestFederation } from './federation.fixture.js';

test('readers and writers find the replicas at once after a move between nameservices, and a delete leaves none', () => {
  const cluster = new FederatedTestCluster();
  const closed = cluster.write('/d/closed');
  const [open, close] = cluster.open('/d/open');
  cluster.move('/d', 'ns2');
  close();
  cluster.must('rename', { src: '/d/closed', dst: '/closed' });
  cluster.settle();
  for (const [group, { id }] of [
    [cluster.root, closed],
    [cluster.second, open],
  ] as const) {
    for (const { blocks } of group.nodes)
      assert.deepEqual([blocks.blockCount, blocks.locations(id, undefined)?.storages.length], [1, 1]);
  }
  for (const _ of ['first', 'cached']) {
    const [{ numBlocks, encoded } = {}] = cluster.must('getDatanodeReport', { type: 1 }).di;
    assert.deepEqual([numBlocks, encoded], [2, undefined]);
  }
  for (const src of ['/closed', '/d']) cluster.must('delete', { src, recursive: true });
  cluster.until(() => cluster.datanode.replicas.size === 0);
});

test('a source nameservice with an outdated mount table does not tell a writer that its new file is missing', () => {
  const cluster = new FederatedTestCluster();
  cluster.move('/d', 'ns2');
  cluster.settle();
  const { participant } = (cluster.second.leader as TestGroupNamenode).services.federation;
  const call = participant.call.bind(participant);
  const held: (() => void)[] = [];
  participant.call = (method, request, sink) => {
    const isDecision = method === 'installTable' && cluster.table.ownerOf(['d', 'f']) === 0;
    if (isDecision && held.length === 0) held.push(() => call(method, request, sink));
    else call(method, request, sink);
  };
  cluster.request('/d', 'ns1');
  cluster.until(() => held.length > 0);
  const file = { src: '/d/f', clientName: 'c' };
  const layout = {
    masked: { perm: 0o644 },
    createFlag: 1,
    replication: 1,
    blockSize: 1 << 20,
    cryptoProtocolVersion: [],
  };
  const { fs } = cluster.must('create', { ...file, ...layout, createParent: false }, cluster.root);
  cluster.clock.setTimer(100, held[0] as () => void);
  const repeated = cluster.call('complete', { ...file, fileId: fs?.fileId }, { retryCount: 1 }, cluster.second);
  assert.deepEqual([repeated.refusal?.message, repeated.response], [undefined, { result: true }]);
});

test('an orphan replica is deleted when no nameservice owns its block, and a moved block is never deleted', () => {
  const cluster = new FederatedTestCluster();
  const moved = cluster.write('/d/f');
  cluster.move('/d', 'ns2');
  cluster.settle();
  cluster.down.add(cluster.second);
  cluster.datanode.store({ ...moved, id: (moved.id + 1) as BlockId });
  cluster.report();
  assert.equal(cluster.datanode.replicas.size, 2);
  cluster.down.clear();
  cluster.report();
  assert.deepEqual([...cluster.datanode.replicas.keys()], [moved.id]);
});

test('a block that moves between nameservices during an ownership query is not treated as an orphan', () => {
  const cluster = new FederatedTestCluster();
  const block = cluster.write('/d/f');
  cluster.move('/d', 'ns2');
  cluster.settle();
  const { participant } = (cluster.second.leader as TestGroupNamenode).services.federation;
  const call = participant.call.bind(participant);
  const held: (() => void)[] = [];
  participant.call = (method, request, sink) => {
    if (method !== 'findBlocks' || held.length > 0) return call(method, request, sink);
    const reply = (response: unknown): void => void held.push(() => sink.reply(response as never));
    held.push(() => call(method, request, { reply, fail: (refusal) => sink.fail(refusal) }));
  };
  // Each group denies the block while the other one has it.
  cluster.report();
  cluster.must('rename', { src: '/d/f', dst: '/f' });
  cluster.settle();
  held[0]?.();
  cluster.must('rename', { src: '/f', dst: '/d/f' });
  cluster.settle();
  held[1]?.();
  cluster.clock.advance(5000);
  assert.deepEqual([held.length, [...cluster.datanode.replicas.keys()]], [2, [block.id]]);
});

test('a namenode that starts during a subtree copy or eviction loads the blocks that it owns or may come to own', () => {
  const cluster = new FederatedTestCluster();
  cluster.write('/stays');
  for (let i = 0; i < 12; i++) cluster.write(`/d/${i % 2 === 0 ? '' : 'below/'}f${i}`);
  const loaded = ({ leader }: TestNamenodeGroup): number[] => {
    const blocks = new BlockManager(DEFAULT_BLOCK_MANAGER_CONFIG, seededRandom(1));
    for (
      const loader = manualBlockMapLoader((leader as TestGroupNamenode).machine, blocks, 3);
      loader.step() !== true;
    );
    return [blocks.blockCount, blocks.stats(0).completeBlocks];
  };
  const seen: number[][] = [];
  cluster.onMessage = (method, target) => {
    if (method === 'prepare' && target === cluster.second) seen.push(loaded(target));
    return true;
  };
  cluster.move('/d', 'ns2');
  assert.deepEqual(
    [seen.at(-1), loaded(cluster.second), loaded(cluster.root)],
    [
      [12, 0],
      [12, 12],
      [1, 1],
    ],
  );
});

test('a balancer gets the blocks of all nameservices that are up', () => {
  const cluster = new FederatedTestCluster();
  cluster.move('/d', 'ns2');
  const ids = ['/f', '/d/f'].map((path) => cluster.write(path).id);
  const datanode = cluster.must('getDatanodeReport', { type: 1 }).di[0]?.id as never;
  const listed = (): unknown => {
    const responses: unknown[] = [];
    cluster.root.node(2).services.federation.blockListings.getBlocks(
      { datanode, size: 1000, minBlockSize: 0 },
      {
        reply: ({ blocks }) => responses.push(blocks.blocks.map(({ block }) => block.blockId)),
        fail: (refusal) => responses.push(refusal),
      },
    );
    cluster.until(() => responses.length > 0);
    return responses[0];
  };
  assert.deepEqual(listed(), ids);
  cluster.down.add(cluster.second);
  assert.deepEqual(listed(), ids.slice(0, 1));
});

test("a search for misplaced replicas does not wait for an Apache datanode's regular report", () => {
  const cluster = new FederatedTestCluster();
  cluster.write('/f');
  const datanode = cluster.must('getDatanodeReport', { type: 1 }).di[0]?.id as never;
  const { blocks, services } = cluster.root.leader as TestGroupNamenode;
  for (const isLeader of [false, true]) blocks.setLeader(isLeader, cluster.clock.monotonicMs());
  const known = blocks.datanodes.get(cluster.datanode.uuid) as Datanode;
  assert.equal(known.mustRegister, false);
  const refusals: Failure[] = [];
  services.federation.blockListings.getBlocks(
    { datanode, size: 1000, minBlockSize: 0, rfsMisplaced: true },
    { reply: () => assert.fail('stale storages were listed'), fail: (refusal) => refusals.push(refusal) },
  );
  cluster.until(() => refusals.length > 0);
  assert.match(refusals[0]!.message, /has not confirmed its blocks/);
  assert.equal(known.mustRegister, true);
});

test('a subtree move waits until the destination nameservice knows the datanodes', () => {
  const cluster = new FederatedTestCluster(false);
  cluster.write('/d/f');
  assert.ok(!isFailure(cluster.request('/d', 'ns2')));
  cluster.clock.advance(20_000);
  assert.equal(cluster.table.table.moves[0]?.state, MoveState.PENDING);
  cluster.datanode.join(cluster.second);
  cluster.until(() => cluster.table.table.moves[0]?.state === MoveState.DONE);
});

test('a datanode is decommissioned only when no nameservice needs it', () => {
  const cluster = new FederatedTestCluster();
  cluster.move('/d', 'ns2');
  const block = cluster.write('/d/f');
  const leaders = cluster.groups.map(({ leader }) => (leader as TestGroupNamenode).blocks);
  const leaving = leaders.map(({ datanodes }) => datanodes.get(cluster.datanode.uuid) as Datanode);
  for (const [at, blocks] of leaders.entries())
    blocks.setDecommissioning(leaving[at] as Datanode, true, cluster.clock.monotonicMs());
  cluster.clock.advance(40_000);
  assert.deepEqual(
    leaving.map(({ adminState }) => adminState),
    ['DECOMMISSION_INPROGRESS', 'DECOMMISSION_INPROGRESS'],
  );
  assert.equal(cluster.must('getFsReplicatedBlockStats', {}).low_redundancy, 1);
  new FederatedTestDatanode(cluster, 2).store(block);
  cluster.until(() => leaving.every(({ adminState }) => adminState === 'DECOMMISSIONED'));
});

test("a federation and Apache's datanodes exclude each other", () => {
  const federation = new TestFederation(1);
  const { blocks, services } = federation.root.node(1);
  const datanodeID = { ipAddr: '', hostName: 'h', datanodeUuid: 'u', xferPort: 1, infoPort: 2, ipcPort: 3 };
  const storageInfo = { layoutVersion: 0, namespceID: 7, clusterID: 'CID-1', cTime: 0 };
  const register = () =>
    services.datanodes.register({ datanodeID, storageInfo, softwareVersion: '3.4.1' } as never, '10.0.0.9');
  assert.ok(!isFailure(register()));
  const refusal = federation.coordinate((coordinator) =>
    coordinator.add({ name: '', rpc: '', http: '', peer: '' }, 'root'),
  );
  assert.match((refusal as Failure).message, /such as 10.0.0.9:1, are Apache's/);
  blocks.expel(blocks.datanodes.get('u') as Datanode);
  federation.add();
  assert.match((register() as Failure).message, /Apache's datanodes cannot serve it/);
});
