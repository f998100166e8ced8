// How a member reacts to damage (docs/contributing/integrity.md#metadata). No reaction stops the member or
// takes its vote, so none can end the quorum.

import type { IntegrityHistory } from './history.js';

/** What a member knows about itself and the others. */
export interface IntegrityFacts {
  readonly isStoreDamaged: boolean;
  /** Its state lacks entries that are damaged or missing in its journal. It fetches them, unless a state arrives first. */
  readonly hasGap: boolean;
  readonly rejectedBy: IntegrityHistory['rejectedBy'];
  /** Its state differs from another one, and there is no majority. */
  readonly isDisputed: boolean;
  /** The store is remote, so all namenodes share it and its damage. */
  readonly isShared: boolean;
  /** Another namenode reports a damaged store, or the previous run did and no scrub has passed since. */
  readonly isDamageReported: boolean;
  /** It cannot apply the entries that the other voters commit. */
  readonly isBlocked: boolean;
  readonly isLeader: boolean;
  readonly isFetching: boolean;
  /** The best state among the other running namenodes. One that is ahead needs entries that this member lacks. */
  readonly peerState: 'none' | 'disputed' | 'ahead' | 'usable';
  /** Its state was replaced recently because it had diverged. */
  readonly hasDivergedRecently: boolean;
  /** Whether this member's state contains the damaged entries of its journal. Undefined without damage. */
  readonly damagedEntries: 'unapplied' | 'applied' | 'durable' | 'verified' | undefined;
  /** A journal node keeps damaged entries that this namenode has applied, but not made durable. */
  readonly delaysJournalNode: boolean;
}

export interface IntegrityReaction {
  /** False while the state is no proof for a deletion, and must not be sent to another member. */
  readonly isTrusted: boolean;
  /** See `RaftReplicator.isWithdrawn`. */
  readonly isWithdrawn: boolean;
  /** The replacement of the state, or what prevents it. A `due` one begins when it is this member's turn. */
  readonly repair: 'running' | 'due' | 'queued' | 'no source' | 'recurred' | 'remote store' | undefined;
  /** The next step towards a journal without damaged entries. */
  readonly journal: 'persist' | 'scrub' | 'drop' | undefined;
}

/** The smallest reaction that keeps damaged data from being served, and leads to its repair. */
export function reactToDamage(facts: IntegrityFacts): IntegrityReaction {
  const { isShared, rejectedBy, isDisputed } = facts;
  if (facts.isStoreDamaged || facts.hasGap || rejectedBy !== undefined) {
    // Without a better namenode, this one serves the calls whose rows pass their checks.
    const hasBetterPeer = facts.peerState !== 'none' && (!isShared || rejectedBy !== undefined);
    const isWithdrawn = hasBetterPeer || facts.hasGap || facts.isBlocked || facts.isFetching;
    return { isTrusted: false, isWithdrawn, repair: repairOf(facts), journal: undefined };
  }
  const isTrusted = !isDisputed && !(isShared && facts.isDamageReported);
  const journal = isTrusted ? journalStepOf(facts) : undefined;
  return { isTrusted, isWithdrawn: isDisputed && !facts.isLeader, repair: undefined, journal };
}

function repairOf(facts: IntegrityFacts): IntegrityReaction['repair'] {
  if (facts.isShared) return 'remote store';
  if (facts.isFetching) return 'running';
  if (facts.rejectedBy === 'majority' && !facts.isStoreDamaged && facts.hasDivergedRecently) return 'recurred';
  if (facts.peerState === 'none' || facts.peerState === 'disputed') return 'no source';
  // A leader first hands over.
  return facts.isLeader || facts.peerState === 'ahead' ? 'queued' : 'due';
}

function journalStepOf({ damagedEntries, delaysJournalNode }: IntegrityFacts): IntegrityReaction['journal'] {
  if (damagedEntries === 'verified') return 'drop';
  if (damagedEntries === 'durable') return 'scrub';
  return damagedEntries === 'applied' || delaysJournalNode ? 'persist' : undefined;
}
