/** An operation that a simulated disk is about to do. `number` counts all operations of the disk, from 1. */
export interface SimulatedDiskOperation {
  readonly number: number;
  readonly kind:
    | 'create'
    | 'makeDirectory'
    | 'remove'
    | 'rename'
    | 'syncDirectory'
    | 'write'
    | 'syncedWrite'
    | 'sync'
    | 'truncate';
  readonly path: string;
}

/**
 * A fault in a disk operation. `stop` is a power loss in the middle of the operation: the operation may reach the disk
 * or not, its callback is never called, and the disk does nothing after it. With the other faults the operation fails
 * with that error code; a failed write has written half of its data.
 */
export type DiskFault = 'stop' | 'EIO' | 'ENOSPC';

/** Called before each operation. Undefined means that the operation succeeds. */
export type DiskFaultInjector = (operation: SimulatedDiskOperation) => DiskFault | undefined;

/** Thrown by the synchronous methods of a simulated disk after a power loss. */
export class PowerLost extends Error {
  override readonly name = 'PowerLost';
}

/** An error like one from the operating system. */
export function diskError(code: string, operation: string, path: string): NodeJS.ErrnoException {
  const error: NodeJS.ErrnoException = new Error(`${code}: simulated, ${operation} '${path}'`);
  error.code = code;
  return error;
}
