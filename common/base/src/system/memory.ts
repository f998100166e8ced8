import { MessageChannel } from 'node:worker_threads';

/**
 * Gives `memory` back to the system now. All views of it are empty afterwards. The garbage collector may need a minute
 * until it looks at memory that has lived long.
 */
export function freeMemory(memory: ArrayBuffer): void {
  // A message for a closed port is dropped, with everything that it has taken along.
  const { port1 } = new MessageChannel();
  port1.close();
  port1.postMessage(null, [memory]);
}
