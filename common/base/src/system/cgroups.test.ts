import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cgroupCpuLimit } from './cores.js';

function limitOf(cgroups: string, files: Record<string, string>): number {
  return cgroupCpuLimit(
    (path) => (path === '/proc/self/cgroup' ? cgroups : files[path.replace('/sys/fs/cgroup/', '')]) ?? '',
  );
}

test('the CPU limit is the lowest quota of the cgroup and its ancestors', () => {
  assert.equal(limitOf('0::/\n', { 'cpu.max': '250000 100000\n' }), 2.5);
  assert.equal(limitOf('0::/a/b\n', { 'a/b/cpu.max': '800000 100000\n', 'a/cpu.max': '400000 100000\n' }), 4);
  const version1 = { 'cpu/cpu.cfs_quota_us': '50000\n', 'cpu/cpu.cfs_period_us': '100000\n' };
  assert.equal(limitOf('3:cpuset:/x\n2:cpu,cpuacct:/docker/1f\n', version1), 0.5);
});

test('without a quota or without cgroups there is no CPU limit', () => {
  assert.equal(limitOf('0::/\n', { 'cpu.max': 'max 100000\n' }), Infinity);
  assert.equal(limitOf('1:cpu:/\n', { 'cpu/cpu.cfs_quota_us': '-1\n', 'cpu/cpu.cfs_period_us': '100000\n' }), Infinity);
  assert.equal(limitOf('', {}), Infinity);
});
