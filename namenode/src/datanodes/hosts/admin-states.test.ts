import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { DATANODE_ADMIN_STATE_TABLE } from '@rfs/protocol/attributes';
import type { ClientService } from '@rfs/protocol/service';
import { BlockManager, DEFAULT_BLOCK_MANAGER_CONFIG } from '../../blocks/index.js';
import { NamespaceHarness } from '../../namespace/harness.fixture.js';
import { CommandKind, rootXAttrs } from '../../namespace/index.js';
import { TestDatanode } from '../datanode.fixture.js';
import { checkNotExcluded, RequestedDatanodeAdminStates } from './admin-states.js';
import { HostManager } from './host-manager.js';
import { EMPTY_HOST_LISTS, HostSet } from './hosts.js';

/** A namenode with two datanodes. It shares its log with others. */
function node(harness: NamespaceHarness) {
  const clock = new VirtualClock();
  const blocks = new BlockManager(DEFAULT_BLOCK_MANAGER_CONFIG, seededRandom(1));
  const admission = new HostManager(blocks, clock, () => Promise.resolve(EMPTY_HOST_LISTS));
  const service = {
    stateId: 0,
    call: (method, request, { user }, sink) => {
      const { xAttr, flag } = request as {
        xAttr: { namespace: number; name: string; value: Uint8Array };
        flag: number;
      };
      const kind = method === 'setXAttr' ? CommandKind.SET_XATTR : CommandKind.REMOVE_XATTR;
      const reply = harness.run(user as 'root', kind, { path: '/', ...xAttr, flags: flag, limit: 32 });
      if (isFailure(reply)) sink.fail(reply);
      else sink.reply({} as never);
    },
  } as ClientService;
  const datanodes = [9866, 9867].map((port) => new TestDatanode(blocks, clock, `dn${port}`, port));
  const states = () => blocks.datanodeReport('ALL').map(({ adminState }) => adminState);
  return {
    clock,
    blocks,
    admission,
    datanodes,
    states,
    orders: new RequestedDatanodeAdminStates(harness.machine, blocks, admission, service),
  };
}

test("every namenode, even one that starts later, applies a datanode's admin state until it is withdrawn", async () => {
  const harness = NamespaceHarness.made();
  const [leader, follower] = [node(harness), node(harness)];
  const give = leader.orders.set.bind(leader.orders);
  await Promise.all([
    give(['10.0.0.1:9866'], { kind: 'decommission' }, { user: 'root' }),
    give(['10.0.0.1:9867'], { kind: 'maintenance', untilMs: leader.clock.nowMs() + 1000 }, { user: 'root' }),
  ]);
  const requested = ['DECOMMISSION_INPROGRESS', 'ENTERING_MAINTENANCE'];
  assert.deepEqual(leader.states(), requested);
  assert.deepEqual(follower.states(), ['NORMAL', 'NORMAL']);
  follower.orders.refresh();
  assert.deepEqual(follower.states(), requested);
  assert.equal(await give(['10.0.0.1:9866', '10.0.0.1:9867'], { kind: 'recommission' }, { user: 'root' }), undefined);
  assert.deepEqual(leader.states(), ['NORMAL', 'NORMAL']);
});

test('requests at different namenodes do not overwrite each other, and a repeated withdrawal succeeds', async () => {
  const harness = NamespaceHarness.made();
  const [one, other] = [node(harness), node(harness)];
  const root = { user: 'root' };
  await Promise.all([
    one.orders.set(['10.0.0.1:9866'], { kind: 'decommission' }, root),
    other.orders.set(['10.0.0.1:9867'], { kind: 'maintenance', untilMs: null }, root),
  ]);
  assert.deepEqual(other.states(), ['DECOMMISSION_INPROGRESS', 'ENTERING_MAINTENANCE']);
  for (const _ of [1, 2])
    assert.equal(await other.orders.set(['10.0.0.1:9866'], { kind: 'recommission' }, root), undefined);
  assert.deepEqual(other.states(), ['NORMAL', 'ENTERING_MAINTENANCE']);
});

test('only superusers may change admin states, and the host files take precedence', async () => {
  const { admission, orders, states } = node(NamespaceHarness.made());
  const refusal = await orders.set(['10.0.0.1:9866'], { kind: 'decommission' }, { user: 'alice' });
  assert.equal(refusal?.code, 'AccessControlException');
  assert.deepEqual(states(), ['NORMAL', 'NORMAL']);
  admission.apply({ ...EMPTY_HOST_LISTS, excluded: new HostSet(['10.0.0.1:9866']) });
  assert.match(checkNotExcluded(admission, '10.0.0.1:9866')?.message ?? '', /dfs.hosts.exclude/);
  assert.equal(checkNotExcluded(admission, '10.0.0.1:9867'), undefined);
});

test('an admin state stays with its datanode when two datanodes swap their addresses', async () => {
  const { clock, blocks, admission, orders } = node(NamespaceHarness.made());
  await orders.set(['10.0.0.1:9866'], { kind: 'decommission' }, { user: 'root' });
  clock.advance(10_000);
  new TestDatanode(blocks, clock, 'dn9866', 9867);
  new TestDatanode(blocks, clock, 'dn9867', 9866);
  await admission.refresh();
  const states = ['dn9866', 'dn9867'].map((uuid) => blocks.datanodes.get(uuid)?.adminState);
  assert.deepEqual(states, ['DECOMMISSION_INPROGRESS', 'NORMAL']);
});

test('a request is withdrawn once its datanode has been unknown for a day', async () => {
  const harness = NamespaceHarness.made();
  const { blocks, orders } = node(harness);
  const root = { user: 'root' };
  const requestsAfter = async (days: number, owner?: typeof root): Promise<string[]> => {
    await orders.withdrawForgotten(days * 86_400_000, owner);
    return [...DATANODE_ADMIN_STATE_TABLE.entriesIn(rootXAttrs(harness.machine.tree)).keys()];
  };
  const both = ['dn9866', 'dn9867'];
  await orders.set(['10.0.0.1:9866', '10.0.0.1:9867'], { kind: 'decommission' }, root);
  assert.deepEqual(await requestsAfter(0, root), both);
  blocks.datanodes.wipe(blocks.datanodes.get('dn9866')!);
  assert.deepEqual(
    [await requestsAfter(2, root), await requestsAfter(2.9, root), await requestsAfter(3)],
    [both, both, both],
  );
  assert.deepEqual(await requestsAfter(3, root), ['dn9867']);
});
