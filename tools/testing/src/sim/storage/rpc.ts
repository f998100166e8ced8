import type { SimProcess } from '../world/process.js';
import type { SimWorld } from '../world/types.js';

/**
 * A call over its own connection. `deliver` carries it out at the other end and sends the answer back. `done` gets
 * undefined when the other end is down or does not answer in time. In that case the call may have been carried out or
 * not. With `from.retransmits`, it may even be carried out afterwards.
 */
export function simulateRpcCall<T>(
  world: SimWorld,
  from: { readonly endpoint: number; readonly process: SimProcess; readonly retransmits?: boolean },
  to: number,
  timeoutMs: number,
  deliver: (back: (result: T | undefined) => void) => void,
  done: (result: T | undefined) => void,
): void {
  const { network } = world;
  const { endpoint, process } = from;
  let open = true;
  const end = (result: T | undefined): void => {
    if (!open) return;
    open = false;
    late.cancel();
    done(result);
  };
  const late = process.setTimer(timeoutMs, () => end(undefined));
  const arrive = (): void =>
    deliver((result) => network.carry(to, endpoint, () => process.receive(to, () => end(result))));
  if (from.retransmits) network.carryOrRetransmit(endpoint, to, arrive);
  else network.carry(endpoint, to, () => open && !process.hasEnded && arrive());
}
