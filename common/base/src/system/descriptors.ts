import { compiledFunctions } from './compiled.js';

interface Native {
  readonly duplicate: (descriptor: number) => number;
  readonly sendFile: typeof sendFile;
}

const native = compiledFunctions<Native>('common/base/native/descriptors.node');

/** True when connections can continue on other threads. */
export const canDuplicate: boolean = native.duplicate !== undefined;

/** Returns a second descriptor of a socket. Throws when the process has no descriptors left. */
export function duplicate(descriptor: number): number {
  const copy = native.duplicate?.(descriptor) ?? -1;
  if (copy < 0) throw new Error(`a connection could not be passed to another thread (error ${-copy})`);
  return copy;
}

/**
 * Sends `head` and then `length` bytes of a file, as far as the socket takes them at once. Returns how many bytes of both
 * it took. That is 0 without a compiler, and after an error. An ordinary write of the rest then finds the error again.
 */
export function sendFile(socket: number, head: Uint8Array, file: number, position: number, length: number): number {
  return Math.max(0, native.sendFile?.(socket, head, file, position, length) ?? 0);
}
