import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { OPERATOR } from '../members/server.js';
import { SimCluster } from '../world/cluster.js';

test('the operator declares the lost disks of a pipeline, so that its lease recovery ends', () => {
  const members = { voters: 1, journalNodes: 0, beginsAlone: false, workers: 0 };
  const cluster = new SimCluster({ seed: 1, real: false, datanodes: 3, racks: 1, clients: 0, ...members }, {});
  const { scheduler } = cluster;
  const runFor = (ms: number): void => {
    const untilMs = scheduler.nowMs + ms;
    while (scheduler.nowMs < untilMs && scheduler.step());
  };
  const call = <M extends ClientMethod>(method: M, request: RequestOf<M>): ResponseOf<M> => {
    const { process, server } = cluster.leader()!.running!;
    let response: ResponseOf<M> | undefined;
    process.run(() =>
      server!.services.calls.rpc.call(method, request, OPERATOR, {
        reply: (value) => {
          response = value;
        },
        fail: ({ message }) => assert.fail(message),
      }),
    );
    runFor(1000);
    return response!;
  };
  const file = { src: '/log', clientName: 'writer' };
  runFor(10_000);
  const layout = { replication: 3, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  call('create', { ...file, ...layout, masked: { perm: 0o644 }, createFlag: 1, createParent: true });
  call('addBlock', { ...file, excludeNodes: [], favoredNodes: [], flags: [] });
  for (const node of cluster.datanodes.slice(1)) node.loseDisk();
  call('recoverLease', { ...file, clientName: 'other' });
  runFor(300_000);
  const { server, process } = cluster.leader()!.running!;
  assert.equal(server!.blocks.stats(process.monotonicMs()).awaitedDeadDatanodes.length, 2);
  assert.equal(call('isFileClosed', file).result, false);
  cluster.converge();
  assert.equal(call('isFileClosed', file).result, true);
});
