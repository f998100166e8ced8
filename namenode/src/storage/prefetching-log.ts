import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { ProposalSink, RaftReplicator } from '../consensus/replicator/index.js';
import { CommandRowPrefetcher, type StateMachine } from '../namespace/index.js';
import { type ReplicatedLog, retryOnRowMiss, storeUnavailableRefusal } from '../runtime/index.js';
import type { RemoteStore } from '../store/index.js';

/**
 * Proposes a command only when its rows are in the cache. A command that is committed and then cannot get its rows
 * blocks all later entries, and with them all reads. So while the store is unavailable, such commands are refused
 * before they are proposed. The same holds for a command that may need a damaged row of any store.
 */
export class RowPrefetchingLog implements ReplicatedLog {
  readonly loop: ReplicatedLog['loop'];
  private readonly replicator: RaftReplicator;
  private readonly machine: StateMachine;
  private readonly store: RemoteStore | undefined;
  private readonly prefetcher: CommandRowPrefetcher;

  /** @param store undefined with a local store */
  constructor(replicator: RaftReplicator, machine: StateMachine, store?: RemoteStore) {
    this.machine = machine;
    this.loop = replicator.loop;
    this.replicator = replicator;
    this.store = store;
    this.prefetcher = new CommandRowPrefetcher(machine.tree, machine.misses);
  }

  get leading(): boolean {
    return this.replicator.leading;
  }

  propose(data: Uint8Array, sink: ProposalSink): void {
    const { replicator, machine, store } = this;
    if (store === undefined && machine.damage === undefined) {
      replicator.propose(data, sink);
      return;
    }
    const { term } = replicator;
    const fail = (refusal: Failure): void => sink.refused(refusal);
    const prefetch = (): void => {
      const isComplete = this.prefetcher.read(data);
      const mayStall = store?.error !== undefined && (!isComplete || store.isHalfFull);
      // The values that the leader put into a command are valid only in that leader's term.
      if (mayStall || replicator.term !== term) fail(storeUnavailableRefusal());
      else if (!isComplete && machine.damage !== undefined) fail(failure('IOException', machine.damage.message));
      else replicator.propose(data, sink);
    };
    retryOnRowMiss(machine.misses, prefetch, { fail });
  }
}
