import { addon } from './addon.js';

/** The level and the name of socket options, as Linux numbers them on x64 and arm64. */
export const SOCKET_OPTIONS = {
  error: [1, 4],
  keepAlive: [1, 9],
  receiveLowWatermark: [1, 18],
  noDelay: [6, 1],
  keepAliveIdleSeconds: [6, 4],
  keepAliveIntervalSeconds: [6, 5],
  tcpInfo: [6, 11],
} as const;

/**
 * Lets received data wait in the kernel until there are this many bytes (SO_RCVLOWAT). Does nothing without the native
 * addon.
 */
export function setReceiveLowWatermark(descriptor: number, bytes: number): void {
  addon?.setOption(descriptor, ...SOCKET_OPTIONS.receiveLowWatermark, bytes);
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
