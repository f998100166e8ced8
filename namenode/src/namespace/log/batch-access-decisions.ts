import type { AccessDecision } from '../permissions/access-decisions.js';
import type { Caller } from '../permissions/caller.js';
import type { LogCommandDecoder } from './entries.js';

/** The authorizer's decisions in the newest batch, kept so that the namenode that responds to a call can audit them. */
export class BatchAccessDecisions {
  private readonly byIndex = new Map<number, AccessDecision[]>();

  /** The caller of a command, with its address and time from the log. */
  observing(caller: Caller, { index }: { readonly index: number }, { origin, timeMs }: LogCommandDecoder): Caller {
    if (caller.superuser) return caller;
    const decisions: AccessDecision[] = [];
    this.byIndex.set(index, decisions);
    return caller.inCall({
      address: origin.clientMachine,
      nowMs: () => timeMs,
      observe: (each) => decisions.push(each),
    });
  }

  at(index: number): readonly AccessDecision[] {
    return this.byIndex.get(index) ?? [];
  }

  clear(): void {
    if (this.byIndex.size > 0) this.byIndex.clear();
  }
}
