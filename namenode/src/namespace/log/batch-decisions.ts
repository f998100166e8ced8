import type { Caller } from '../permissions/caller.js';
import type { Decision } from '../permissions/decisions.js';
import type { CommandReader } from './entries.js';

/** The authorizer's decisions in the newest batch, kept so that the namenode that responds to a call can audit them. */
export class BatchDecisions {
  private readonly byIndex = new Map<number, Decision[]>();

  /** The caller of a command, with its address and time from the log. */
  observing(caller: Caller, { index }: { readonly index: number }, { origin, timeMs }: CommandReader): Caller {
    if (caller.superuser) return caller;
    const decisions: Decision[] = [];
    this.byIndex.set(index, decisions);
    return caller.inCall({
      address: origin.clientMachine,
      nowMs: () => timeMs,
      observe: (each) => decisions.push(each),
    });
  }

  at(index: number): readonly Decision[] {
    return this.byIndex.get(index) ?? [];
  }

  clear(): void {
    if (this.byIndex.size > 0) this.byIndex.clear();
  }
}
