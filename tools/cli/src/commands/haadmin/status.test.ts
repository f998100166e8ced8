import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupAdmin, GroupDescription } from './connection.js';
import { readStatus } from './status.js';

test('a member counts as unreachable when a different node answers at its address', async () => {
  const listed = (id: number) => ({
    member: { id, name: `namenode${id}`, role: 1 as const, rpc: `host:${id}`, http: '' },
    voter: true,
    matchIndex: 9,
    reachable: true,
  });
  const said = (self: number, leading = false): GroupDescription => ({
    ...{ clusterId: 'CID-1', leader: 1, term: 3, firstIndex: 1, lastIndex: 9, committedIndex: 9, appliedIndex: 9 },
    ...{ self, leading, members: [1, 2, 3].map(listed), fetchedPercent: undefined },
  });
  // The second member has lost its disk and does not belong to a group yet.
  const own: Record<string, GroupDescription> = { 'host:1': said(1, true), 'host:2': said(0), 'host:3': said(3) };
  const admin = { describe: async () => own['host:1'], group: async (rpc: string) => own[rpc] };
  const { members } = await readStatus(admin as unknown as GroupAdmin);
  assert.deepEqual(
    members.map(({ name, state, term }) => [name, state, term]),
    [
      ['namenode1', 'active', 3],
      ['namenode2', 'unreachable', undefined],
      ['namenode3', 'standby', 3],
    ],
  );
});
