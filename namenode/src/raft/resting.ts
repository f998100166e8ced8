import type { Member } from './member.js';
import type { HeartbeatReply } from './messages.js';
import type { Progress } from './progress.js';
import { sendHeartbeats } from './reads/heartbeats.js';
import { NOBODY } from './types.js';

// A group that nobody uses rests: its leader sends heartbeats rarely, and the others do not expect more
// (docs/decisions/namenodes/groups-rest.md). This changes only how soon a member acts. No promise gets longer.

/** The question with which a follower wakes its leader. No read has this context. */
const NO_READ = 0;
/** A leader that rests is not busy, and may have been gone for long. So it gets only this part of the election timeout. */
const PATIENCE = 2 / 3;

/** Somebody needs the group. It does not rest for the next `restTicks`. */
export function wake(member: Member): void {
  member.usedTick = member.now;
  if (!member.isResting) return;
  member.isResting = false;
  member.restedTick = member.now;
  if (member.role !== 'leader') {
    const patienceTicks = Math.ceil(member.electionTicks * PATIENCE) + member.turnTicks;
    member.electionElapsed = Math.max(0, member.timeoutTicks - patienceTicks);
    member.send({ type: 'readIndex', from: member.self, to: member.leader, term: member.term, context: NO_READ });
    return;
  }
  member.electionElapsed = 0;
  member.heartbeatElapsed = 0;
  for (const progress of member.progress.values()) progress.recentlyActive = false;
  sendHeartbeats(member);
}

/** True when this member has nothing to do, and has had nothing for long. */
export function mayRest(member: Member): boolean {
  const { log, restTicks } = member;
  const isUnused = restTicks > 0 && member.now - member.usedTick >= restTicks;
  return isUnused && log.applied === log.lastIndex && member.restoring === null && !member.isHindered;
}

/** Sends the heartbeats that are due. If all members are there and have the whole log, it offers them to rest. */
export function beat(member: Member): void {
  const { log, now, electionTicks } = member;
  const isReady = (progress: Progress): boolean =>
    progress.match === log.lastIndex && (member.isResting ? progress.rests : progress.heardTick > now - electionTicks);
  const offers = mayRest(member) && member.transferTarget === NOBODY && all(member, isReady);
  if (member.isResting && !offers) {
    wake(member);
    return;
  }
  sendHeartbeats(member, offers);
  if (offers && member.progress.size === 0) member.isResting = true;
}

/** The leader rests when all members have accepted its newest offer. An older program never accepts one. */
export function onRestReply(member: Member, message: HeartbeatReply, progress: Progress): void {
  if (message.readContext !== member.offeredRound) return;
  progress.rests = message.rests;
  if (!message.rests) wake(member);
  else if (mayRest(member) && all(member, ({ rests }) => rests)) member.isResting = true;
}

/** After this many ticks without a heartbeat, a resting follower asks for one. */
export function restingTimeout({ restTicks }: Member): number {
  return 2 * restTicks;
}

/** The number of ticks that may pass before the member has to act by itself. */
export function quietTicks(member: Member): number {
  const { heartbeatElapsed, electionElapsed, electionTicks, isResting } = member;
  if (member.role !== 'leader') return (isResting ? restingTimeout(member) : member.timeoutTicks) - electionElapsed;
  if (isResting) return member.restTicks - heartbeatElapsed;
  if (member.progress.size === 0) return electionTicks;
  return Math.min(member.heartbeatTicks - heartbeatElapsed, electionTicks - electionElapsed);
}

/** On a leader: members that were not heard from after this tick are out of touch. */
export function inTouchSince({ now, electionTicks, restTicks, isResting, restedTick }: Member): number {
  const since = now - 2 * electionTicks;
  return isResting || restedTick > since ? since - restTicks : since;
}

function all(member: Member, holds: (progress: Progress) => boolean): boolean {
  for (const progress of member.progress.values()) if (!holds(progress)) return false;
  return true;
}
