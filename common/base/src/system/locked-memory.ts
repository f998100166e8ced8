import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { loadKoffi } from './koffi.js';

// The constants of Linux on x86-64 and arm64.
const PROT_READ = 1;
const MAP_SHARED = 1;
const CAP_IPC_LOCK = 1n << 14n;

/** Keeps files in the page cache. */
export interface MemoryLocker {
  readonly pageBytes: number;
  /** How much this process may lock: `ulimit -l`, or Infinity. */
  readonly limitBytes: number;
  /** How many files may be locked. Each takes a mapping, and the process crashes when its heap cannot get one. */
  readonly maxFiles: number;
  /**
   * Locks the first bytes of an open file, in another thread. They stay locked when the file is closed. Rejects when the
   * system refuses. Resolves to the function that unlocks them.
   */
  lock(descriptor: number, lengthBytes: number): Promise<() => Promise<void>>;
}

/**
 * mmap and mlock. The memory is never touched, so a file that shrinks cannot crash this process (SIGBUS). Linux only.
 */
export function systemMemoryLocker(): MemoryLocker {
  const koffi = loadKoffi();
  const libc = koffi.load(null);
  const mmap = libc.func('intptr_t mmap(void *, size_t, int, int, int, int64_t)');
  const mlock = promisify(libc.func('int mlock(intptr_t, size_t)').async);
  const munmap = promisify(libc.func('int munmap(intptr_t, size_t)').async);
  return {
    pageBytes: libc.func('int getpagesize()')() as number,
    limitBytes: lockableBytes(),
    maxFiles: Math.floor(Number(readFileSync('/proc/sys/vm/max_map_count', 'utf8')) / 2),
    async lock(descriptor, lengthBytes) {
      const address = mmap(null, lengthBytes, PROT_READ, MAP_SHARED, descriptor, 0) as number | bigint;
      if (address === -1) throw new Error(`mmap failed with error ${koffi.errno()}`);
      const unlock = async (): Promise<void> => void (await munmap(address, lengthBytes));
      if ((await mlock(address, lengthBytes)) === 0) return unlock;
      await unlock();
      throw new Error('mlock failed. The machine or the cgroup may lack memory, or the file cannot be read');
    },
  };
}

function lockableBytes(): number {
  const capabilities = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  const limit = /^Max locked memory\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
  const isPrivileged = (BigInt(`0x${capabilities}`) & CAP_IPC_LOCK) !== 0n;
  return isPrivileged || limit === undefined ? Number.POSITIVE_INFINITY : Number(limit);
}
