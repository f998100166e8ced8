import type { InodeId } from '@rfs/base/ids';
import { issuingNameserviceOf, ROOT_GROUP } from '@rfs/base/ids';
import { RowMiss } from '@rfs/base/store';
import type { BlockManagerFederationView } from '../blocks/index.js';
import { Intent } from '../generated/mounts.js';
import type { FederationState, StateMachine } from '../namespace/index.js';

/** Exposes the state of a federated Raft group to the block manager. */
export class AppliedFederationView implements BlockManagerFederationView {
  private readonly machine: StateMachine;

  constructor(machine: StateMachine) {
    this.machine = machine;
  }

  get isExporting(): boolean {
    const intent = this.federation.participation.prepared?.command.intent;
    return intent === Intent.EXPORT_RANGE || intent === Intent.EXPORT_ENTRY;
  }

  get isEvicting(): boolean {
    return this.federation.participation.evictions.length > 0;
  }

  isHidden(inode: InodeId): boolean | undefined {
    const hiding = this.machine.misses.orMiss(() => this.machine.hidingOf(inode));
    return hiding instanceof RowMiss ? undefined : hiding !== undefined;
  }

  issues(stamp: number): boolean {
    const { table, self } = this.federation;
    return issuingNameserviceOf(stamp, table.floor?.lastStamp ?? 0) === self;
  }

  inherits(stamp: number): boolean {
    const { table, self } = this.federation;
    return (
      self === ROOT_GROUP &&
      table.nameservices[issuingNameserviceOf(stamp, table.floor?.lastStamp ?? 0)]?.isRemoved === true
    );
  }

  private get federation(): FederationState {
    return this.machine.federation as FederationState;
  }
}
