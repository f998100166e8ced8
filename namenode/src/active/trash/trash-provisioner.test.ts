import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { TrashProvisioner } from './trash-provisioner.js';

const ROOT = { user: 'root' };
const turn = () => new Promise(setImmediate);

test('a new leader creates the missing trash directories of snapshottable directories after safe mode', async () => {
  const group = new TestNamenodeGroup();
  const [first, second] = [group.node(1), group.node(2)];
  for (const path of ['/a', '/b/.Trash', '/c']) {
    first.call('mkdirs', { src: path, masked: { perm: 0o755 }, createParent: true }, ROOT);
  }
  for (const snapshotRoot of ['/a', '/b']) first.call('allowSnapshot', { snapshotRoot }, ROOT);
  const modeOf = (src: string) => second.call('getFileInfo', { src }, ROOT).response?.fs?.permission.perm;
  const { clock } = group;
  const deps = { service: second.service, group: second, clock, log: silentLogger, user: 'root' };
  const maker = new TrashProvisioner(deps);
  maker.start();
  await turn();
  assert.equal(modeOf('/a/.Trash'), undefined, 'another node leads');

  first.call('setSafeMode', { action: 2, checked: false }, ROOT);
  group.elect(second);
  await turn();
  assert.equal(modeOf('/a/.Trash'), undefined, 'nothing changes in safe mode');
  second.call('setSafeMode', { action: 1, checked: false }, ROOT);
  clock.advance(1000);
  await turn();
  assert.deepEqual(
    ['/a', '/b', '/c'].map((path) => modeOf(`${path}/.Trash`)),
    [0o1777, 0o755, undefined],
  );
  maker.close();
});
