import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import type { ProtocolTable } from '@rfs/protocol/rpc';
import type { RaftReplicator } from '../replicator/index.js';
import type { RaftSnapshotSource } from '../state-transfer/index.js';
import { addRaftSnapshotProtocol } from './snapshot-handlers.js';

type Handlers = Record<'offer', (call: object, request: { index: number; knownVersion?: number }) => void>;

test('a member whose release cannot read the state gets no snapshot of it', () => {
  let handlers: Handlers | undefined;
  const table = { add: (_protocol: unknown, added: Handlers) => (handlers = added) } as unknown as ProtocolTable;
  let copies = 0;
  const source = { offer: () => copies++ } as unknown as RaftSnapshotSource;
  addRaftSnapshotProtocol(table, {} as RaftReplicator, source, { known: 7, valid: 6 });
  const refusals: string[] = [];
  const call = { clientAddress: '10.0.0.2', fail: ({ message }: Failure) => refusals.push(message) };
  for (const knownVersion of [5, 0, 6, 7]) handlers!.offer(call, { index: 1, knownVersion });
  assert.equal(copies, 2);
  assert.match(refusals[0]!, /^The log has version 6, .* on 10\.0\.0\.2 supports only version 5/);
  assert.equal(refusals.length, 2);
});
