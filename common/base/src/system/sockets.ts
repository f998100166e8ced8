import { addon } from './addon.js';

/**
 * Lets received data wait in the kernel until there are this many bytes (SO_RCVLOWAT). Does nothing without the native
 * addon.
 */
export function setReceiveLowWatermark(descriptor: number, bytes: number): void {
  addon?.wakeAfter(descriptor, bytes);
}

/**
 * Sends as many bytes as the socket accepts without blocking, and returns their number. Returns 0 without the native
 * addon or after an error. An ordinary write of the rest then encounters the error again.
 */
export function sendNonBlocking(socket: number, bytes: Uint8Array): number {
  return Math.max(0, addon?.send(socket, bytes) ?? 0);
}

/** Like {@link sendNonBlocking}, with `head` followed by `length` bytes of a file. The result counts both. */
export function sendFile(socket: number, head: Uint8Array, file: number, position: number, length: number): number {
  return Math.max(0, addon?.sendFile(socket, head, file, position, length) ?? 0);
}
