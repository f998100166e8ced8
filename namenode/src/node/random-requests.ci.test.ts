import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { RandomRequestGenerator } from '@rfs/protocol/fuzzing';
import type {
  BlockReceivedAndDeletedRequestProto,
  BlockReportRequestProto,
  CommitBlockSynchronizationRequestProto,
  HeartbeatRequestProto,
  RegisterDatanodeRequestProto,
} from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import * as fc from 'fast-check';
import { allCallDeclarations } from '../routing/index.js';
import { type TestCallResponse, TestNamenodeGroup } from './group.fixture.js';

/** metaSave is left out, because it writes a file for operators on the real disk. */
const methods = (Object.keys(allCallDeclarations) as ClientMethod[]).filter((method) => method !== 'metaSave');
const REQUESTS = 400;
/** A call that has no response after this time will never get one. */
const TIMEOUT_MS = 60_000;
/** A datanode with other ports may be refused. */
const PORTS = { xferPort: 9866, infoPort: 9864, ipcPort: 9867, infoSecurePort: 0 };

test('every random request of a client gets a response without internal errors, and later calls work', async () => {
  await fc.assert(
    fc.property(fc.integer(), async (seed) => {
      const random = seededRandom(seed);
      const requests = new RandomRequestGenerator(protocols.client, random);
      const group = new TestNamenodeGroup();
      const node = group.node(1 + random.below(3));
      const waiting: { method: string; outcome: TestCallResponse<unknown> }[] = [];
      for (let i = 0; i < REQUESTS; i++) {
        const method = methods[random.below(methods.length)] as (typeof methods)[number];
        const user = random.below(3) === 0 ? 'alice' : 'root';
        const outcome = node.call(method, requests.next(method) as RequestOf<typeof method>, { user });
        waiting.push({ method, outcome });
        if (random.below(20) === 0) group.clock.advance(random.below(5000));
      }
      group.clock.advance(TIMEOUT_MS);
      // The lists of hosts are read at the same time.
      await new Promise(setImmediate);
      const silent = waiting.filter(({ outcome }) => outcome.response === undefined && outcome.refusal === undefined);
      assert.deepEqual([...new Set(silent.map(({ method }) => method))], []);
      node.call('setSafeMode', { action: 1, checked: false }, { user: 'root' });
      const listed = node.call(
        'getListing',
        { src: '/', startAfter: new Uint8Array(0), needLocation: false },
        { user: 'root' },
      );
      assert.ok(listed.response?.dirList !== undefined, listed.refusal?.message);
    }),
    { numRuns: 20 },
  );
});

test('random requests of a datanode in the cluster cause no internal error either', async () => {
  const callbacks = { reply: () => undefined, fail: () => undefined };
  const storageInfo = { layoutVersion: 1, namespceID: 7, clusterID: 'CID-1', cTime: 0 };
  await fc.assert(
    fc.property(fc.integer(), (seed) => {
      const random = seededRandom(seed);
      const requests = new RandomRequestGenerator(protocols.datanode, random);
      const group = new TestNamenodeGroup();
      const node = group.node(1);
      const { datanodes, blockChanges } = node.services;
      const next = (method: string): unknown =>
        requests.next(method, (values) => {
          const { registration } = values;
          if (registration === undefined) return;
          const ports = random.below(3) === 0 ? {} : PORTS;
          const datanodeID = { ...registration.datanodeID, ...ports, datanodeUuid: `dn${random.below(3)}` };
          values.registration = { ...registration, storageInfo, datanodeID };
        });
      const calls = [
        () => datanodes.register((next('registerDatanode') as RegisterDatanodeRequestProto).registration, '10.0.0.1'),
        () => datanodes.heartbeat(next('sendHeartbeat') as HeartbeatRequestProto, '10.0.0.1'),
        () => datanodes.blockReport(next('blockReport') as BlockReportRequestProto, '10.0.0.1', callbacks),
        () =>
          datanodes.incrementalReport(
            next('blockReceivedAndDeleted') as BlockReceivedAndDeletedRequestProto,
            '10.0.0.1',
            callbacks,
          ),
        () => {
          const request = next('commitBlockSynchronization') as CommitBlockSynchronizationRequestProto;
          blockChanges.commitBlockSynchronization(request, callbacks);
        },
      ];
      for (let i = 0; i < REQUESTS; i++) {
        calls[random.below(calls.length)]?.();
        if (random.below(20) === 0) group.clock.advance(random.below(5000));
      }
      const report = node.call('getDatanodeReport', { type: 1 }, { user: 'root' });
      const registered = report.response?.di ?? [];
      assert.ok(registered.length > 0);
      for (const { id } of registered) {
        for (const port of [id.xferPort, id.infoPort, id.ipcPort]) assert.ok(port < 65_536, `port ${port}`);
      }
    }),
    { numRuns: 20 },
  );
});
