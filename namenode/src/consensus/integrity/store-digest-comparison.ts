import { maxOf } from '@rfs/base/collections';
import type { StateDigestProto } from '../../generated/raft.js';
import type { PeerId } from '../raft/index.js';
import { ENTRIES_PER_DIGEST_COMPARISON } from '../replicator/index.js';

/** The number of digests that are kept of the newest batches, and again of the multiples of `ENTRIES_PER_DIGEST_COMPARISON`. */
const KEPT_DIGESTS = 64;

/**
 * Compares the digests of this namenode's store with those of the others, as etcd's corruption check does. Digests are
 * compared only at equal indexes, so batching and lag cannot cause a mismatch.
 */
export class StoreDigestComparison {
  /** For each namenode whose state differs from this one's, the first index at which that was seen. */
  readonly mismatches: Map<PeerId, number>;
  /** For each namenode, the last index at which its state was equal to this one's. */
  private readonly matches = new Map<PeerId, number>();
  private readonly theirs = new Map<PeerId, readonly StateDigestProto[]>();
  private recent: StateDigestProto[] = [];
  private aligned: StateDigestProto[] = [];

  /** @param mismatches those of the previous run */
  constructor(mismatches: Iterable<readonly [PeerId, number]>) {
    this.mismatches = new Map(mismatches);
  }

  /** This namenode's digests, for its report. */
  get digests(): StateDigestProto[] {
    return [...this.aligned, ...this.recent];
  }

  /** The last index at which another namenode had an equal state. */
  get comparedIndex(): number | undefined {
    return this.matches.size === 0 ? undefined : maxOf([...this.matches.values()]);
  }

  /** Records the digest of this namenode's state. */
  record(state: StateDigestProto): void {
    const kept = state.index % ENTRIES_PER_DIGEST_COMPARISON === 0 ? this.aligned : this.recent;
    if (kept.at(-1)?.index === state.index) kept.pop();
    if (state.index > 0 && kept.push(state) > KEPT_DIGESTS) kept.shift();
  }

  /** Compares the digests of another namenode, at the newest index that both have. */
  compare(peer: PeerId, digests: readonly StateDigestProto[]): void {
    this.theirs.set(peer, digests);
    const own = new Map(this.digests.map(({ index, digest }) => [index, digest]));
    const known = Math.max(this.matches.get(peer) ?? 0, this.mismatches.get(peer) ?? 0);
    const [newest] = digests.filter(({ index }) => index >= known && own.has(index)).sort((a, b) => b.index - a.index);
    if (newest === undefined) return;
    if (newest.digest === own.get(newest.index)) {
      this.matches.set(peer, newest.index);
      this.mismatches.delete(peer);
    } else {
      this.matches.delete(peer);
      if (!this.mismatches.has(peer)) this.mismatches.set(peer, newest.index);
    }
  }

  /** Forgets a namenode that has left the group or has given up its state. */
  forget(peer: PeerId): void {
    for (const map of [this.theirs, this.matches, this.mismatches]) map.delete(peer);
  }

  /** Forgets everything, because this namenode's state was replaced. */
  reset(): void {
    for (const map of [this.theirs, this.matches, this.mismatches]) map.clear();
    this.recent = [];
    this.aligned = [];
  }

  /** True if a majority of `voters`, the voting namenodes, shares a state that differs from this one's. */
  isOutvoted(voters: readonly PeerId[]): boolean {
    const disagreeing = voters.filter((peer) => this.mismatches.has(peer));
    if (disagreeing.length <= voters.length / 2) return false;
    return this.digests.some((own) => {
      const others = disagreeing
        .flatMap((peer) => this.theirs.get(peer)?.find(({ index }) => index === own.index)?.digest ?? [])
        .filter((digest) => digest !== own.digest);
      return others.some((digest) => others.filter((other) => other === digest).length > voters.length / 2);
    });
  }

  /** The namenodes that differ from this one, `self`, without a majority of `voters` on its side. */
  disputes(self: PeerId, voters: readonly PeerId[]): PeerId[] {
    const isConfirmed = (index: number): boolean =>
      voters.filter((peer) => peer === self || (this.matches.get(peer) ?? 0) >= index).length > voters.length / 2;
    return [...this.mismatches].filter(([, index]) => !isConfirmed(index)).map(([peer]) => peer);
  }
}
