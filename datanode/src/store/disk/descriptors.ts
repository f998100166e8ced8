import { getSystemErrorName } from 'node:util';
import { addon } from '@rfs/base/system';

export const [OPEN, CLOSE, RENAME, WRITE, SYNC_DIRECTORY] = [0, 1, 2, 3, 4] as const;

/** One system call for {@link runSteps}. */
export type NativeStep =
  | readonly [typeof OPEN, path: string, flags: number]
  | readonly [typeof CLOSE, descriptor: number]
  | readonly [typeof RENAME, from: string, to: string]
  | readonly [typeof WRITE, descriptor: number, pieces: readonly Uint8Array[], position: number]
  | readonly [typeof SYNC_DIRECTORY, path: string];

/**
 * @param errno the negative error number of the step after the completed ones; 0 if there is none
 * @param opened the descriptor and the size in bytes of each file that was opened
 */
type StepsDone = (completed: number, errno: number, ...opened: number[]) => void;

/** Files longer than this are preallocated in increments of this size. A truncation releases the unused space. */
export const PREALLOCATION_BYTES = 8 * 1024 * 1024;

/**
 * Reads the data that is in the page cache. Returns the number of bytes, which is always 0 without the native module.
 */
export function readCached(descriptor: number, into: Uint8Array, position: number): number {
  return Math.max(0, addon?.readCached(descriptor, into, position) ?? 0);
}

/**
 * Runs the steps in one job of the thread pool, in order, until one fails. The caller must keep the buffers of writes
 * until `done` is called. Undefined without the native module.
 */
export const runSteps: ((steps: readonly NativeStep[], done: StepsDone) => void) | undefined =
  addon &&
  ((steps, done) => {
    const errno = addon!.runSteps(steps, done);
    if (errno !== 0) throw new Error(`the disk calls could not be submitted (${getSystemErrorName(errno)})`);
  });
