import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeToBytes } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import { VirtualClock } from '@rfs/base/system';
import { DatanodeReportTypeProto, DatanodeStorageReportProto } from '@rfs/protocol/messages';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../blocks/cluster.fixture.js';
import { testCallerOf } from '../namespace/harness.fixture.js';
import { KnownStorages } from '../namespace/index.js';
import { updateKnownStorages } from '../namespace/known-storages.js';
import type { TimeSlicedWork } from '../runtime/index.js';
import { MemoryStore } from '../store/index.js';
import { clusterCalls } from './cluster-calls.js';
import { lostStorageCalls } from './lost-storages.js';

/** More than two pages of the table of known storages. */
const DATANODES = 1100;
const CALLS = { ...clusterCalls, ...lostStorageCalls };

function setUp() {
  const cluster = new BlockManagerHarness().start(DATANODES).lead();
  const { blocks } = cluster;
  const store = new MemoryStore();
  const added = blocks
    .datanodeReport('ALL')
    .map(({ registration, uuid, storages }) => ({ ...registration, datanodeUuid: uuid, storageId: storages[0]!.id }));
  store.write((writer) => updateKnownStorages(writer, { added, removedIds: [] }));
  const knownStorages = new KnownStorages({ store });

  /** Returns the response, the refusal or the proposed command. Runs `meanwhile` after the first step. */
  function call<T>(method: keyof typeof CALLS, request: object, meanwhile = (): unknown => undefined): T {
    const results: unknown[] = [];
    const queue: TimeSlicedWork[] = [];
    const record = (result: unknown) => results.push(result);
    const deps = {
      blocks,
      knownStorages,
      clock: new VirtualClock(),
      scheduler: { addForClient: (work: TimeSlicedWork) => queue.push(work) },
      proposer: { propose: (_kind: unknown, command: unknown) => record(command) },
    };
    const sink = { reply: record, fail: record };
    (CALLS[method].handler as (...args: unknown[]) => void)(deps, request, {}, testCallerOf('root'), sink);
    assert.deepEqual([results.length, queue.length], [0, 1], `${method} pauses`);
    meanwhile();
    while (!queue[0]!.step());
    assert.equal(results.length, 1);
    return results[0] as T;
  }
  return { cluster, blocks, call };
}

test('the storage report is built and encoded in time slices', () => {
  const { datanodeStorageReports: reports } = setUp().call<{ datanodeStorageReports: DatanodeStorageReportProto[] }>(
    'getDatanodeStorageReport',
    { type: DatanodeReportTypeProto.LIVE },
  );
  assert.equal(reports.length, DATANODES);
  const { encoded, ...last } = reports.at(-1)!;
  assert.deepEqual(encoded, encodeToBytes(DatanodeStorageReportProto, last));
});

test('fsck and -declareLost search the known storages in time slices', () => {
  const { blocks, call } = setUp();
  assert.deepEqual(call('rfsCheckStorageReports', {}), {});
  blocks.expel(blocks.datanodes.get(testDatanodeUuid(999))!);
  assert.match(call<Failure>('rfsCheckStorageReports', {}).message, /are down .*: host999:9866\. /);
  for (const name of ['host999', testStorageId(999)])
    assert.deepEqual(call('rfsDeclareLost', { name }), { added: [], removedIds: [testStorageId(999)] });
});

test('fsck is refused if a storage changes after the check has visited it', () => {
  const { cluster, blocks, call } = setUp();
  const datanode = blocks.datanodes.get(testDatanodeUuid(0))!;
  const refusalAfter = (change: () => unknown) => call<Failure>('rfsCheckStorageReports', {}, change).message;
  assert.match(
    refusalAfter(() => (datanode.isShuttingDown = true)),
    /are down .*: host0:9866\. /,
  );
  cluster.heartbeat(0);
  const restart = () => [cluster.register(0), cluster.heartbeat(0), cluster.fullReport(0, []), cluster.settle()];
  assert.match(refusalAfter(restart), /has changed during the check/);
});
