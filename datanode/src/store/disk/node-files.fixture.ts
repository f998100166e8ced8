import { VirtualClock } from '@rfs/base/system';
import { DiskSet } from './disk-set.js';
import type { FileSystem } from './file-system.js';
import type { SystemCalls } from './system-calls.js';

/** The whole file system of this machine as one disk, whose timers never fire. */
export function createTestFileSystem(calls?: SystemCalls): FileSystem {
  const disks = new DiskSet({
    ...{ thread: 0, threads: 64, workers: 0, clock: new VirtualClock() },
    timeouts: { stallMs: 30_000, failureMs: 600_000 },
    ...(calls && { calls }),
  });
  disks.add('');
  return disks.files;
}

const { inOrder: _inOrder, addDisk: _addDisk, ...separateCalls } = createTestFileSystem();

/** The files of this machine. Each step is a separate call, so that a test can replace single operations. */
export const realFileSystem: FileSystem = separateCalls;
