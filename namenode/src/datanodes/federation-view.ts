import type { FederationView } from '../blocks/index.js';
import { type Federation, issuerOf, type StateMachine } from '../namespace/index.js';

/** Shows the block manager the state of a group that belongs to a federation. */
export class AppliedFederation implements FederationView {
  private readonly machine: StateMachine;

  constructor(machine: StateMachine) {
    this.machine = machine;
  }

  issues(stamp: number): boolean {
    const { table, self } = this.federation;
    return issuerOf(stamp, table.floor?.lastStamp ?? 0) === self;
  }

  private get federation(): Federation {
    return this.machine.federation as Federation;
  }
}
