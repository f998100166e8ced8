import type { Timer } from '@rfs/base/seams';
import type { TransferContext } from './connection.js';

/** How often to look for idle connections. */
const SWEEP_MS = 1000;

/** Closes the connections of a context that are idle for too long. */
export class IdleSweep {
  private readonly context: TransferContext;
  private timer: Timer | null = null;

  constructor(context: TransferContext) {
    this.context = context;
  }

  start(): void {
    const { clock, connections } = this.context;
    this.timer = clock.setTimer(SWEEP_MS, () => {
      const nowMs = clock.monotonicMs();
      for (const connection of connections) if (connection.isIdle(nowMs)) connection.destroy();
      this.start();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }
}
