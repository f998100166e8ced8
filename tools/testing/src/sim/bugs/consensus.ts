import type { LogIndex } from '@rfs/base/ids';
import type { PeerId, RaftCore } from '@rfs/namenode/consensus/raft';
import type { ClientService } from '@rfs/protocol/service';
import { raftMemberInternalsOf, replicatorInternalsOf } from '../members/internals.js';
import type { SimMember } from '../world/types.js';

/** Commits every entry that a majority has, also entries of older terms (thesis figure 3.7). */
export function commitOlderTermsBug(member: SimMember): void {
  commitEarly(member, ({ membership: { voters } }, matchOf) => agreed(voters, voters.length, matchOf));
}

/** Counts the acknowledgements of learners as if they were voters. */
export function countLearnersAsVotersBug(member: SimMember): void {
  commitEarly(member, (core, matchOf) => {
    const { voters, learners } = core.membership;
    return ofOwnTerm(core, agreed([...voters, ...learners], voters.length, matchOf));
  });
}

/** During a joint membership change, only the new voters decide. */
export function ignoreOldVotersBug(member: SimMember): void {
  commitEarly(member, (core, matchOf) => {
    const { voters, outgoing } = core.membership;
    return outgoing.length === 0 ? NOTHING : ofOwnTerm(core, agreed(voters, voters.length, matchOf));
  });
}

const NOTHING = 0 as LogIndex;

/** The leader believes that every member knows all versions of the log's rules. */
export function assumeLogVersionSupportBug({ running }: SimMember): void {
  const { replicator } = running!;
  const progressOf = replicator.progressOf.bind(replicator);
  replicator.progressOf = (peer) => {
    const progress = progressOf(peer);
    return progress && { ...progress, knownVersion: Number.POSITIVE_INFINITY };
  };
}

type MatchOf = (peer: PeerId) => number;

/**
 * When a leader gets an acknowledgement, commits up to the index that `decide` returns, before the leader decides
 * itself.
 */
function commitEarly(member: SimMember, decide: (core: RaftCore, matchOf: MatchOf) => LogIndex): void {
  const { replicator } = member.running!;
  const receive = replicator.receiveAll.bind(replicator);
  replicator.receiveAll = (messages) => {
    // The simulator delivers one message at a time.
    const message = messages[0]!;
    const { core } = replicatorInternalsOf(replicator);
    if (
      core?.role === 'leader' &&
      message.type === 'appendEntriesReply' &&
      !message.refused &&
      message.term === core.term
    ) {
      const { log, progress } = raftMemberInternalsOf(core);
      const matchOf = (peer: PeerId): number => {
        if (peer === core.self) return log.saved;
        const match = progress.get(peer)?.match ?? 0;
        return peer === message.from ? Math.max(match, message.index) : match;
      };
      log.commitTo(decide(core, matchOf));
    }
    receive(messages);
  };
}

/** The highest index that enough of `members` have; enough means more than half of the number `voters`. */
function agreed(members: readonly PeerId[], voters: number, matchOf: MatchOf): LogIndex {
  const matches = members.map(matchOf).sort((a, b) => b - a);
  return matches[Math.floor(voters / 2)] as LogIndex;
}

function ofOwnTerm(core: RaftCore, index: LogIndex): LogIndex {
  return raftMemberInternalsOf(core).log.term(index) === core.term ? index : NOTHING;
}

/** Serves linearizable reads at once, without checking that this member is still the leader. */
export function readWithoutLeaderCheckBug(member: SimMember): void {
  const { replicator } = member.running!;
  const confirmed = replicator.readIndex.bind(replicator);
  replicator.readIndex = (sink) => {
    if (replicator.leading) sink.readable(replicator.appliedIndex);
    else confirmed(sink);
  };
}

/** Replaces conflicting entries one by one, and keeps the old entries after them. */
export function keepConflictingLogSuffixBug(member: SimMember): void {
  const { core } = replicatorInternalsOf(member.running!.replicator);
  if (core === undefined) return;
  const { log } = raftMemberInternalsOf(core);
  const merge = log.merge.bind(log);
  log.merge = (prevIndex, prevTerm, entries) => {
    const last = log.lastIndex;
    const behind = (prevIndex + entries.length + 1) as LogIndex;
    const tail = behind <= last && prevIndex >= log.firstIndex ? log.slice(behind, last, Number.POSITIVE_INFINITY) : [];
    const merged = merge(prevIndex, prevTerm, entries);
    if (merged?.firstNew !== undefined && log.lastIndex === behind - 1) for (const entry of tail) log.push(entry);
    return merged;
  };
}

/** Counts the time of a lease from when the leader gets the followers’ answers, not from when it sent the request. */
export function leaseFromResponseTimeBug({ running }: SimMember): void {
  const { process, replicator } = running!;
  const { core, elections } = replicatorInternalsOf(replicator);
  if (core === undefined) return;
  const { reads } = raftMemberInternalsOf(core);
  const confirm = reads.confirm.bind(reads);
  let lastContactMs = Number.NEGATIVE_INFINITY;
  reads.confirm = (round) => {
    const before = reads.confirmedTick;
    const confirmed = confirm(round);
    if (reads.confirmedTick > before) lastContactMs = process.monotonicMs();
    return confirmed;
  };
  replicator.leased = () => replicator.leading && process.monotonicMs() - lastContactMs < elections.leaseMs;
}

/** Also trusts its lease after it has told another member to take over the leadership. */
export function leaseDuringLeaderTransferBug({ running }: SimMember): void {
  const { replicator } = running!;
  const { core, elections } = replicatorInternalsOf(replicator);
  if (core === undefined) return;
  const { reads } = raftMemberInternalsOf(core);
  replicator.leased = (nowMs) => replicator.leading && elections.holdsLease(reads.confirmedTick, nowMs);
}

/** A new membership takes effect when it is committed, not as soon as it is in the log. */
export function applyMembershipAtCommitBug({ running }: SimMember): void {
  const { core } = replicatorInternalsOf(running!.replicator);
  if (core === undefined) return;
  const inner = raftMemberInternalsOf(core);
  Object.defineProperty(inner, 'membership', { get: () => inner.membershipAt(inner.log.committed) });
}

/** Verifies a delegation token against this member's own state, however old that is. */
export function verifyTokenOnStaleStateBug(member: SimMember): void {
  const tokens = member.running!.server?.services.tokens;
  if (tokens === undefined) return;
  // The authority uses its service only for the msync before a verification.
  const { deps } = tokens as unknown as { deps: { service: Pick<ClientService, 'call'> } };
  deps.service = { call: (_method, _request, _context, sink) => sink.reply({} as never) };
}
