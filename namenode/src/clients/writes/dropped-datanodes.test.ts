import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';

const FILE = { src: '/f', clientName: 'w' };
const uuidsOf = ({ locs }: LocatedBlockProto): string[] => locs.map(({ id }) => id.datanodeUuid);

/** A writer whose first pipeline has lost its first datanode. */
function afterRecovery(count: number) {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  const datanodes = Array.from(
    { length: count },
    (_, at) => new TestDatanode(leader.blocks, group.clock, `dn${at}`, 9001 + at),
  );
  const layout = { replication: 3, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  leader.call('create', { ...FILE, ...layout, masked: { perm: 0o644 }, createFlag: 1, createParent: true });
  const addBlock = () =>
    leader.call('addBlock', { ...FILE, excludeNodes: [], favoredNodes: [], flags: [] }).response!.block;
  const first = addBlock();
  const { b: newBlock } = leader.call('updateBlockForPipeline', { block: first.b, ...FILE }).response!.block;
  const rest = { newNodes: first.locs.slice(1).map(({ id }) => id), storageIDs: first.storageIDs.slice(1) };
  assert.ok(leader.call('updatePipeline', { ...FILE, oldBlock: first.b, newBlock, ...rest }).response);
  let last = newBlock;
  const dropped = uuidsOf(first)[0]!;
  return {
    dropped,
    nextPipeline: (): string[] => {
      leader.call('abandonBlock', { b: last, src: FILE.src, holder: FILE.clientName });
      const next = addBlock();
      last = next.b;
      return uuidsOf(next);
    },
    /** Time passes, and all datanodes except the silent one send heartbeats. */
    advance: (seconds: number, silent?: string): void => {
      for (let second = 0; second < seconds; second++) {
        group.clock.advance(1000);
        for (const [at, datanode] of datanodes.entries()) if (`dn${at}` !== silent) datanode.beat();
      }
    },
  };
}

test('for ten minutes, the new blocks of a file avoid a datanode that its pipeline has dropped', () => {
  const { dropped, nextPipeline, advance } = afterRecovery(4);
  const chosen = (): string[] => Array.from({ length: 20 }, nextPipeline).flat();
  assert.equal(chosen().includes(dropped), false);
  advance(601);
  assert.equal(chosen().includes(dropped), true);
});

test('without other datanodes, a dropped one is taken again unless it is silent', () => {
  const { dropped, nextPipeline, advance } = afterRecovery(3);
  assert.equal(nextPipeline().length, 3);
  advance(8, dropped);
  const pipeline = nextPipeline();
  assert.deepEqual([pipeline.length, pipeline.includes(dropped)], [2, false]);
});
