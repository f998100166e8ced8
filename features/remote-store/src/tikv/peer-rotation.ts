import type { Peer } from '../generated/pd.js';

/** The members of a region's Raft group, as far as the client knows. */
export interface RegionPeers {
  readonly peers: readonly Peer[];
  leader: Peer;
}

const LEARNER_ROLE = 1;

/**
 * Chooses the peers for the attempts of one call: the leader, and after its failure the other voters in turn. The followers
 * of an idle region hibernate (raftstore.hibernate-regions), and replace a lost leader only after a client has called one
 * of them. Until then, both they and PD name the old leader.
 */
export class PeerRotation {
  /** The stores that have failed in this round. */
  private readonly failedStores = new Set<number | undefined>();
  /** By store, the time before which it is not called again. */
  private readonly skippedUntilMs = new Map<number | undefined, number>();

  /** @param nowMs on any monotonic clock, like the times of `failed` */
  next({ leader, peers }: RegionPeers, nowMs: number): Peer {
    const candidates = [leader, ...peers].filter(
      ({ role, store_id }) => role !== LEARNER_ROLE && (this.skippedUntilMs.get(store_id) ?? nowMs) <= nowMs,
    );
    const untried = candidates.find(({ store_id }) => !this.failedStores.has(store_id));
    if (untried !== undefined) return untried;
    this.failedStores.clear();
    return candidates[0] ?? leader;
  }

  /**
   * Skips the peer in this round, and for half of the time that its attempt has taken. So a store that hangs leaves the
   * others time for an election, and still gets a second attempt in case only its connection was dead.
   */
  failed({ store_id }: Peer, startMs: number, endMs: number): void {
    this.failedStores.add(store_id);
    this.skippedUntilMs.set(store_id, endMs + (endMs - startMs) / 2);
  }
}
