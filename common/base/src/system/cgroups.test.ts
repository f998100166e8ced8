import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cgroupCpuLimit, cgroupMemoryLimit, memoryHeadroom, type ReadKernelFile } from './cgroups.js';

function kernel(cgroups: string, files: Record<string, string>): ReadKernelFile {
  return (path) => (path === '/proc/self/cgroup' ? cgroups : files[path.replace('/sys/fs/cgroup/', '')]) ?? '';
}

const limitOf = (cgroups: string, files: Record<string, string>): number => cgroupCpuLimit(kernel(cgroups, files));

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

test('the memory limit is the lowest of the cgroup and its ancestors', () => {
  const slice = { 'a/b/memory.max': 'max\n', 'a/b/memory.high': 'max\n', 'a/memory.max': '4000\n' };
  assert.equal(cgroupMemoryLimit(kernel('0::/a/b\n', slice)), 4000);
  assert.equal(cgroupMemoryLimit(kernel('0::/a/b\n', { ...slice, 'a/memory.high': '3000\n' })), 3000);
  const version1 = {
    'memory/a/b/memory.limit_in_bytes': '9223372036854771712\n',
    'memory/a/memory.limit_in_bytes': '2000\n',
  };
  assert.equal(cgroupMemoryLimit(kernel('4:memory:/a/b\n0::/\n', version1)), 2000);
  assert.equal(cgroupMemoryLimit(kernel('0::/a\n', { 'a/memory.max': 'max\n' })), Infinity);
});

test('the headroom is that of the fullest cgroup or of the machine, and caches count as free', () => {
  const version2 = {
    '/proc/meminfo': 'MemFree:  1 kB\nMemAvailable:      8 kB\n',
    'a/b/memory.max': '3000\n',
    'a/b/memory.current': '1000\n',
    'a/memory.max': '4000\n',
    'a/memory.current': '3900\n',
    'a/memory.stat': 'file 2000\nshmem 1500\ninactive_file 300\nactive_file 200\nslab_reclaimable 50\n',
  };
  assert.equal(memoryHeadroom(kernel('0::/a/b\n', version2)), 650);
  assert.equal(memoryHeadroom(kernel('0::/other\n', version2)), 8192);
  const version1 = {
    'memory/memory.limit_in_bytes': '2000\n',
    'memory/memory.usage_in_bytes': '1900\n',
    'memory/memory.stat': 'inactive_file 1\ntotal_inactive_file 300\ntotal_active_file 200\n',
  };
  assert.equal(memoryHeadroom(kernel('4:memory:/docker/1f\n', version1)), 600);
  assert.equal(memoryHeadroom(kernel('', {})), Infinity);
});
