// FUSE does not tell for which system call the kernel looks a name up. /proc does, because the thread waits in it.
import { readFileSync, readlinkSync } from 'node:fs';
import { release } from 'node:os';
import type { Clock } from '@rfs/base/env';

/**
 * The system calls that only report on a path, and leave no descriptor or working directory behind: getxattr, lgetxattr,
 * listxattr, llistxattr, readlinkat, newfstatat and statx, and on x64 also stat, lstat and readlink.
 * From <asm/unistd_64.h> and <asm-generic/unistd.h>.
 */
const INSPECTING_CALLS: Partial<Record<NodeJS.Architecture, readonly number[]>> = {
  x64: [191, 192, 194, 195, 267, 262, 332, 4, 6, 89],
  arm64: [8, 9, 11, 12, 78, 79, 291],
};

/** How often to wait a millisecond for a thread that has sent its request, but does not sleep yet. */
const MAX_WAITS = 3;

/** Whether a thread that waits for the mount only inspects a path, as stat(2) does. False when that is not known. */
export type InspectionTest = (threadId: number) => Promise<boolean>;

/** Whether a line of proc_pid_syscall(5) shows a call that only inspects a path. */
export function isInspectingCall(line: string, architecture: NodeJS.Architecture): boolean {
  const fields = line.split(' ');
  // 32-bit programs number their calls differently. Their stack pointer gives them away.
  return Number(fields.at(-2)) >= 2 ** 32 && (INSPECTING_CALLS[architecture]?.includes(Number(fields[0])) ?? false);
}

/** The test for this machine. It recognizes only threads that this process would be allowed to trace. */
export function createInspectionTest(clock: Clock): InspectionTest {
  // Older kernels block the read while the thread looks up a program for execve(2), which would be a deadlock.
  const isReadSafe = release().localeCompare('5.11', 'en', { numeric: true }) >= 0;
  // The /proc of another PID namespace shows other threads under the same ids.
  const isOwnProc = orEmpty(() => readlinkSync('/proc/self')) === `${process.pid}`;
  if (!isReadSafe || !isOwnProc) return async () => false;
  return async (threadId) => {
    for (let waits = 0; ; waits++) {
      // Synchronous, because a read through the thread pool takes about as long as the call that it saves.
      const line = orEmpty(() => readFileSync(`/proc/${threadId}/syscall`, 'latin1'));
      if (line !== 'running\n' || waits === MAX_WAITS) return isInspectingCall(line, process.arch);
      await new Promise<void>((resolve) => clock.setTimer(1, resolve));
    }
  };
}

function orEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
