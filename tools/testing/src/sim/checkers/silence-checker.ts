import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimNamenodeServices } from '../world/types.js';

/** Called after a heartbeat of `node`. It must not be silent, and a client must be offered a datanode that is not. */
export function checkSilence({ name, blocks }: SimNamenodeServices, node: SimDatanode): void {
  const sender = blocks.datanodes.get(node.id.datanodeUuid);
  if (sender?.inService !== true || sender.isShuttingDown) return;
  assertInvariant(!sender.isSilent, 'silence', () => `${name} hears ${sender.uuid} and takes it for silent`);
  for (const { uuid, registration } of blocks.topology.silent) {
    const proxy = blocks.clients.proxyFor(registration.ipAddr, [uuid], () => true);
    assertInvariant(proxy?.isSilent === false, 'silence', () => `${name} sends a reader to the silent ${proxy?.uuid}`);
  }
}
