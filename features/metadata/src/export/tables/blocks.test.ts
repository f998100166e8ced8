import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { type AllocatedBlock, CommandKind } from '@rfs/namenode/namespace';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { ExportJob } from '../job.js';

test('a digest is exported only to those who may read the file, and only for the exported content', () => {
  const harness = NamespaceHarness.made();
  const file = { path: '/pin', fileId: 0, clientName: 'c' };
  const sizes = { replication: 1, blockSizeBytes: 100 };
  harness.run('alice', CommandKind.CREATE, { ...file, ...sizes, mode: 0o600, flags: 1, createParent: true });
  const targets = [{ datanodeUuid: 'u', storageId: 's' }];
  const { id, stamp } = harness.run('alice', CommandKind.ADD_BLOCK, {
    ...file,
    targets,
    minimal: [],
  }) as AllocatedBlock;
  const last = { blockId: id, stamp, lengthBytes: 6 };
  harness.run('alice', CommandKind.COMPLETE, { ...file, last, minimal: [last] });
  for (const table of ['blocks', 'replicas'] as const) {
    const digestFor = (user: string, stampNow: number) => {
      const who = { user, groups: [], superuser: false };
      const what = { path: '/', table, format: 'jsonl', columns: ['digest'], rows: true, defaultPolicy: 7 } as const;
      const job = ExportJob.begin(harness.store, { ...who, ...what });
      assert.ok(!isFailure(job) && job.read());
      assert.deepEqual(job.blockIdsToLocate, Float64Array.of(id), 'also when the column of the ids is not exported');
      const bytes = job.take({
        starts: Uint32Array.of(0, 1),
        volumes: Uint32Array.of(0),
        states: Uint8Array.of(0),
        blockIndices: Uint8Array.of(0),
        digests: Uint32Array.of(1, 2),
        stamps: Float64Array.of(stampNow),
        newVolumes: new Map([[0, { datanode: 'd', rack: '/r', storage: 's', type: 'DISK' }]]),
      });
      return JSON.parse(Buffer.from(bytes).toString()).digest;
    };
    assert.equal(digestFor('alice', stamp), '0000000100000002');
    assert.equal(digestFor('bob', stamp), null);
    assert.equal(digestFor('alice', stamp + 1), null);
  }
});

test('a block group is exported with its name, its different internal blocks and their lengths', () => {
  const harness = NamespaceHarness.made();
  const file = { path: '/coded', fileId: 0, clientName: 'c' };
  const layout = { replication: 1, blockSizeBytes: 1 << 20, ecPolicyName: 'RS-6-3-1024k' };
  harness.run('alice', CommandKind.CREATE, { ...file, ...layout, mode: 0o600, flags: 1, createParent: true });
  const targets = [{ datanodeUuid: 'u', storageId: 's' }];
  const { id, stamp } = harness.run('alice', CommandKind.ADD_BLOCK, {
    ...file,
    targets,
    minimal: [],
  }) as AllocatedBlock;
  const last = { blockId: id, stamp, lengthBytes: (1 << 20) + 6 };
  harness.run('alice', CommandKind.COMPLETE, { ...file, last, minimal: [last] });
  const exported = (table: 'blocks' | 'replicas', columns: string[]) => {
    const who = { user: 'alice', groups: [], superuser: false };
    const job = ExportJob.begin(harness.store, {
      ...who,
      path: '/',
      table,
      format: 'csv',
      columns,
      rows: true,
      defaultPolicy: 7,
    });
    assert.ok(!isFailure(job) && job.read());
    const bytes = job.take({
      starts: Uint32Array.of(0, 3),
      volumes: new Uint32Array(3),
      states: new Uint8Array(3),
      blockIndices: Uint8Array.of(1, 1, 8),
      digests: new Uint32Array(2),
      stamps: Float64Array.of(stamp),
      newVolumes: new Map([[0, { datanode: 'd', rack: '/r', storage: 's', type: 'DISK' }]]),
    });
    return Buffer.from(bytes).toString().trim().split('\n').slice(1);
  };
  assert.deepEqual(exported('blocks', ['replication', 'replicas', 'block_group']), ['5,2,blk_-9223372036854775792']);
  assert.deepEqual(exported('replicas', ['length', 'block_index']), ['6,1', '6,1', '1048576,8']);
});
