import { readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

/** The id that Linux has for the calling thread; 0 on other systems. */
export function systemThreadId(): number {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')));
  } catch {
    return 0;
  }
}

/** How long a thread of this process has waited for a core so far; 0 where that is not known. */
export function runQueueWaitMs(threadId: number): number {
  try {
    return Number(readFileSync(`/proc/self/task/${threadId}/schedstat`, 'latin1').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}
