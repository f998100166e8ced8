import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { singleNodeMembership } from '../raft/index.js';
import {
  commitInstalledSnapshotRecord,
  type InstalledSnapshotRecord,
  prepareInstalledSnapshotRecord,
  readInstalledSnapshotRecord,
} from './installed-snapshot.js';

const FIRST: InstalledSnapshotRecord = {
  mark: { index: 42 as LogIndex, term: 3 as Term, membership: singleNodeMembership(1) },
  name: 'state-42-7',
};

function written(disk: SimulatedDisk, installed: InstalledSnapshotRecord): Error | null | undefined {
  let outcome: Error | null | undefined;
  prepareInstalledSnapshotRecord(disk, '/name', installed, (error) => {
    outcome = error;
    if (error !== null) return;
    commitInstalledSnapshotRecord(disk, '/name', (failed) => {
      outcome = failed;
    });
  });
  disk.runAll();
  return outcome;
}

test('the record of the installed snapshot is preserved when a full disk prevents writing a new one', () => {
  const disk = new SimulatedDisk();
  disk.makeDirectory('/name');
  assert.equal(written(disk, FIRST), null);
  disk.setFaults(({ kind }) => (kind === 'write' ? 'ENOSPC' : undefined));
  assert.match(String(written(disk, { ...FIRST, name: 'state-50-8' })), /ENOSPC/);
  assert.deepEqual(readInstalledSnapshotRecord(disk, '/name'), FIRST);
  disk.setFaults(undefined);
  assert.equal(written(disk, { ...FIRST, name: 'state-50-8' }), null);
  assert.equal(readInstalledSnapshotRecord(disk, '/name')?.name, 'state-50-8');
});

test('the record that 1.0 writes is read, and one of a newer version is refused', () => {
  const read = (version: string) => {
    const hex = `52465349 ${version} 000000000000002a 0000000000000003 00000007 01010100000000 0a73746174652d34322d37 1b7689f6`;
    const disk = new SimulatedDisk();
    disk.makeDirectory('/name');
    disk.open('/name/installed-state').write([Buffer.from(hex.replaceAll(' ', ''), 'hex')], 0, assert.ifError);
    disk.runAll();
    return readInstalledSnapshotRecord(disk, '/name');
  };
  assert.deepEqual(read('00000001'), FIRST);
  assert.throws(() => read('00000002'), { name: 'NewerRelease' });
});
