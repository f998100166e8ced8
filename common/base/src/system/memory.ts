import { totalmem } from 'node:os';
import { MessageChannel } from 'node:worker_threads';
import { cgroupMemoryLimit } from './cgroups.js';

/** A message for a closed port is dropped, together with the memory that it transfers. */
let closedPort: InstanceType<typeof MessageChannel>['port1'] | undefined;

/**
 * Frees `memory` immediately. All views of it are empty afterwards. The garbage collector may take a minute to collect
 * long-lived memory.
 */
export function freeArrayBuffer(memory: ArrayBuffer): void {
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1;
    closedPort.close();
  }
  closedPort.postMessage(null, [memory]);
}

/** The memory of the machine, or the lowest limit of this process's container or systemd unit and all above it, in bytes. */
export function usableMemory(): number {
  // Node.js reads the resource limits of the process, but only its own cgroup.
  return Math.min(totalmem(), cgroupMemoryLimit(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/** A share of {@link usableMemory} in bytes, but at least `minBytes` and at most `maxBytes`. For the default of a setting. */
export function fractionOfUsableMemory(share: number, minBytes: number, maxBytes: number): number {
  return Math.max(minBytes, Math.min(Math.floor(usableMemory() * share), maxBytes));
}

/** How many workers of `bytesEach` fit into {@link usableMemory}; at least one. */
export function maxWorkersForMemory(bytesEach: number): number {
  return Math.max(1, Math.floor(usableMemory() / bytesEach));
}
