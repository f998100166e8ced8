import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { soleMember } from '../raft/index.js';
import { commitInstalled, type InstalledState, prepareInstalled, readInstalled } from './installed.js';

const FIRST: InstalledState = {
  mark: { index: 42 as LogIndex, term: 3 as Term, membership: soleMember(1) },
  name: 'state-42-7',
};

function written(disk: SimulatedDisk, installed: InstalledState): Error | null | undefined {
  let heard: Error | null | undefined;
  prepareInstalled(disk, '/name', installed, (error) => {
    heard = error;
    if (error !== null) return;
    commitInstalled(disk, '/name', (failed) => {
      heard = failed;
    });
  });
  disk.runAll();
  return heard;
}

test('the record of the installed snapshot is preserved when a full disk prevents writing a new one', () => {
  const disk = new SimulatedDisk();
  disk.makeDirectory('/name');
  assert.equal(written(disk, FIRST), null);
  disk.setFaults(({ kind }) => (kind === 'write' ? 'ENOSPC' : undefined));
  assert.match(String(written(disk, { ...FIRST, name: 'state-50-8' })), /ENOSPC/);
  assert.deepEqual(readInstalled(disk, '/name'), FIRST);
  disk.setFaults(undefined);
  assert.equal(written(disk, { ...FIRST, name: 'state-50-8' }), null);
  assert.equal(readInstalled(disk, '/name')?.name, 'state-50-8');
});

test('the record that 1.0 writes is read, and one of a newer version is refused', () => {
  const read = (version: string) => {
    const hex = `52465349 ${version} 000000000000002a 0000000000000003 00000007 01010100000000 0a73746174652d34322d37 1b7689f6`;
    const disk = new SimulatedDisk();
    disk.makeDirectory('/name');
    disk.open('/name/installed-state').write([Buffer.from(hex.replaceAll(' ', ''), 'hex')], 0, assert.ifError);
    disk.runAll();
    return readInstalled(disk, '/name');
  };
  assert.deepEqual(read('00000001'), FIRST);
  assert.throws(() => read('00000002'), { name: 'NewerRelease' });
});
