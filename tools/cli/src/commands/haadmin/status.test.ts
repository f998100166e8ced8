import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RaftGroupAdminClient, type RaftGroupDescription } from './connection.js';
import { fetchRaftGroupStatus, formatRaftGroupStatus } from './status.js';

/** The status of three members, of which the first leads. `differences` says what members answer, by their ids. */
function statusWith(differences: Readonly<Record<number, Partial<RaftGroupDescription>>>) {
  const listed = (id: number) => ({
    member: { id, name: `namenode${id}`, role: 1 as const, rpc: `host:${id}`, http: '' },
    voter: true,
    matchIndex: 9,
    reachable: true,
  });
  const descriptionOf = (self: number): RaftGroupDescription => ({
    ...{ clusterId: 'CID-1', leader: 1, term: 3, firstIndex: 1, lastIndex: 9, committedIndex: 9, appliedIndex: 9 },
    ...{ self, leading: self === 1, members: [1, 2, 3].map(listed), release: '1.9.0', datanodes: [] },
    ...differences[self],
  });
  const admin = {
    describe: async () => descriptionOf(1),
    group: async (rpc: string) => descriptionOf(Number(rpc.at(-1))),
  };
  return fetchRaftGroupStatus(admin as unknown as RaftGroupAdminClient);
}

test('a member counts as unreachable when a different node answers at its address', async () => {
  // The second member has lost its disk and does not belong to a group yet.
  const status = await statusWith({ 2: { self: 0 } });
  assert.deepEqual(formatRaftGroupStatus(status).match(/^The node at \S+ responds/gm), ['The node at host:2 responds']);
  assert.deepEqual(
    status.members.map(({ name, state, term }) => [name, state, term]),
    [
      ['namenode1', 'active', 3],
      ['namenode2', 'unreachable', undefined],
      ['namenode3', 'standby', 3],
    ],
  );
});

test('the table has the release of each member, and a summary only if the releases are mixed', async () => {
  const same = formatRaftGroupStatus(await statusWith({ 1: { datanodes: [{ release: '1.9.0', names: ['a:1'] }] } }));
  assert.match(same, /host:3 +1\.9\.0 +- +-\n$/);
  const datanodes = [
    { release: 'Apache 3.4.1', names: ['a:1'] },
    { release: '1.10.0', names: ['b:1', 'c:1', 'd:1', 'e:1'] },
  ];
  const mixed = formatRaftGroupStatus(await statusWith({ 1: { datanodes }, 2: { release: '1.10.0' } }));
  assert.deepEqual(mixed.split('\n').slice(-5, -1), [
    'The releases are mixed:',
    '  1.9.0: namenode1, namenode3',
    '  1.10.0: namenode2, 4 datanodes (b:1, c:1, d:1, ...)',
    '  Apache 3.4.1: 1 datanode (a:1)',
  ]);
});

test('the status of a Raft group is not taken from a node that has not joined it', async () => {
  const describe = (...memberCounts: number[]) =>
    RaftGroupAdminClient.prototype.describe.call({
      services: memberCounts.map((count) => ({ rpc: `${count}` })),
      group: async (rpc: string) => ({ leader: 0, members: Array(Number(rpc)).fill({ member: { id: 1 } }) }),
    });
  await assert.rejects(describe(0), /has not joined its Raft group/);
  assert.equal((await describe(0, 3)).members.length, 3);
});

test('a conflict with another Raft group is shown once', async () => {
  const conflict = 'Cluster CID-1 has two Raft groups';
  assert.match(
    formatRaftGroupStatus(await statusWith({ 2: { conflict }, 3: { conflict } })),
    /-\n\nCluster CID-1 has two Raft groups\n$/,
  );
});
