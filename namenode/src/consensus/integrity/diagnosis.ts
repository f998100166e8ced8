import type { StoreCorruption } from '@rfs/base/store';
import { MemberCondition, type MemberIntegrityProto } from '../../generated/raft.js';
import type { JournalCorruption } from '../journal/index.js';
import { CRASH_LOOP_THRESHOLD, type IntegrityHistory } from './history.js';
import type { IntegrityReaction } from './reaction.js';

/** The facts from which a member's condition follows. Other members are given by their names. */
export interface IntegritySymptoms {
  readonly name: string;
  readonly storeDamage: StoreCorruption | undefined;
  readonly journalDamage: JournalCorruption | undefined;
  /** See `JournalGap`. */
  readonly gap: { readonly lastIndex: number; readonly absentMembers: readonly string[] | undefined } | undefined;
  readonly isShared: boolean;
  readonly rejectedBy: IntegrityHistory['rejectedBy'];
  readonly repair: IntegrityReaction['repair'];
  readonly disputes: readonly string[];
  /** Defined during a recovery from a lost write. */
  readonly missingVoters: readonly string[] | undefined;
  /** The last applied entry of a member that makes no progress. */
  readonly stalledAt: number | undefined;
  readonly keepsRestarting: boolean;
  readonly isLowOnSpace: boolean;
  /** Why the last state transfer has failed, and on which member. */
  readonly obstacle: { readonly name: string; readonly reason: string } | undefined;
}

export type IntegrityDiagnosis = Pick<MemberIntegrityProto, 'condition' | 'problem'>;

/** True for a member that has given up its state. */
export function hasMemberAbandonedState({ condition }: IntegrityDiagnosis): boolean {
  return (
    condition === MemberCondition.DAMAGED ||
    condition === MemberCondition.DIVERGED ||
    condition === MemberCondition.REPAIRING
  );
}

/** True for a namenode whose state another member may copy. */
export function isStateSafeToCopy(diagnosis: IntegrityDiagnosis): boolean {
  return !hasMemberAbandonedState(diagnosis) && diagnosis.condition !== MemberCondition.DISPUTED;
}

/** A condition as operators see it, such as "journal damaged". */
export function formatIntegrityCondition(condition: MemberCondition): string {
  const [name = 'unknown'] = Object.entries(MemberCondition).find(([, number]) => number === condition) ?? [];
  return name.toLowerCase().replaceAll('_', ' ');
}

/** The most serious condition of a member, and all its problems. */
export function diagnoseMemberIntegrity(symptoms: IntegritySymptoms): IntegrityDiagnosis {
  const found = [...problemsOf(symptoms)];
  return {
    condition: found[0]?.[0] ?? MemberCondition.HEALTHY,
    problem: found.map(([, text]) => text).join(' ') || undefined,
  };
}

function* problemsOf(symptoms: IntegritySymptoms): Generator<[MemberCondition, string]> {
  const { name, storeDamage, journalDamage, gap, rejectedBy, repair, disputes, missingVoters, stalledAt } = symptoms;
  const unlessRepairing = (condition: MemberCondition) =>
    repair === 'running' ? MemberCondition.REPAIRING : condition;
  if (storeDamage !== undefined) {
    yield [
      unlessRepairing(MemberCondition.DAMAGED),
      `The store of ${name} is damaged: ${storeDamage.finding}. ${repairText(symptoms)}`,
    ];
  } else if (rejectedBy !== undefined) {
    const cause = rejectedBy === 'majority' ? 'differs from that of the majority' : 'was rejected by an operator';
    yield [unlessRepairing(MemberCondition.DIVERGED), `The namespace of ${name} ${cause}. ${repairText(symptoms)}`];
  } else if (gap !== undefined) {
    // The other namenodes would take `DAMAGED` for damage in the store that they share.
    yield [
      symptoms.isShared ? MemberCondition.JOURNAL_DAMAGED : unlessRepairing(MemberCondition.DAMAGED),
      `The store of ${name} lacks the entries up to ${gap.lastIndex}, which are damaged or missing in its journal. ${gapText(symptoms, gap.absentMembers)}`,
    ];
  } else if (disputes.length > 0) {
    const next = symptoms.isShared
      ? 'Restart these namenodes.'
      : 'Unless a scrub finds the cause, run "rfs haadmin -repair NAME" for the namenode that is wrong.';
    yield [
      MemberCondition.DISPUTED,
      `The namespace of ${name} differs from that of ${disputes.join(' and ')}, and there is no majority. No replicas are deleted. ${next}`,
    ];
  } else if (stalledAt !== undefined && missingVoters === undefined) {
    yield [
      MemberCondition.STALLED,
      `${name} makes no progress after log entry ${stalledAt}. ${obstacleText(symptoms) ?? 'Check its log, its disk and its connection to the other members.'}`,
    ];
  }
  if (missingVoters !== undefined) {
    const next =
      missingVoters.length === 0
        ? 'It is fetching the missing entries.'
        : `It waits for ${missingVoters.join(' and ')}, which may have the only intact copy. If that copy is lost for good, run "rfs haadmin -acceptLoss ${name}".`;
    yield [
      MemberCondition.RECOVERING,
      `The journal of ${name} has lost a write that it may have acknowledged. ${next}`,
    ];
  }
  if (journalDamage !== undefined) {
    yield [
      MemberCondition.JOURNAL_DAMAGED,
      `The journal of ${name} is damaged at byte ${journalDamage.offset} of ${journalDamage.path}. It drops these entries ` +
        'as soon as the stores of the namenodes no longer need them. Start any namenode that is down.',
    ];
  }
  if (symptoms.keepsRestarting) {
    const { count, windowMs } = CRASH_LOOP_THRESHOLD;
    yield [
      MemberCondition.RESTARTING,
      `${name} has crashed ${count} times within ${windowMs / 60_000} minutes. Check its log.`,
    ];
  }
  if (symptoms.isLowOnSpace) {
    yield [
      MemberCondition.LOW_ON_SPACE,
      `The disk of ${name} is nearly full. Add space, or delete files as a superuser.`,
    ];
  }
}

function obstacleText({ obstacle }: IntegritySymptoms): string | undefined {
  return obstacle && `Its state transfer has failed on ${obstacle.name}, and will be retried: ${obstacle.reason}.`;
}

function gapText(symptoms: IntegritySymptoms, absentMembers: readonly string[] | undefined): string {
  if (absentMembers === undefined) return 'It is fetching them.';
  if (symptoms.repair !== 'no source' && symptoms.repair !== 'remote store') return repairText(symptoms);
  const guide = 'see "A namenode waits for hidden entries" in docs/recover/damaged-member.md';
  return absentMembers.length === 0
    ? `No member has the next one. If that lasts, ${guide}.`
    : `It waits for ${absentMembers.join(' and ')}, which may have the only intact copy. If that copy is lost for good, ${guide}.`;
}

function repairText(symptoms: IntegritySymptoms): string {
  const { name, repair, storeDamage } = symptoms;
  switch (repair) {
    case 'running':
      return obstacleText(symptoms) ?? 'It is fetching an intact copy.';
    case 'no source':
      return 'No running namenode has an undisputed copy, and no replicas are deleted. Start one. Otherwise see docs/recover/damaged-member.md, whose last resort is "rfs restore FILE".';
    case 'recurred':
      return `That has happened again after a repair, which points to bad memory or a bug. To repair it once more, run "rfs haadmin -repair ${name}".`;
    case 'remote store':
      return storeDamage === undefined
        ? 'Restart it.'
        : 'No replicas are deleted. Restore the database and restart the namenodes, or use "rfs restore FILE".';
    default:
      return obstacleText(symptoms) ?? 'It will fetch an intact copy.';
  }
}
