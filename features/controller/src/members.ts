import { RfsAdviceKindProto as Kind, type RfsGroupFactsProto, type RfsMemberLoadProto } from '@rfs/protocol/messages';
import { type AdviceProposal, type ClusterState, formatPercent } from './cluster-state.js';

/**
 * A group gains a reader above `ADD_READER_CPU` average CPU usage, and loses one if the remaining namenodes would stay
 * below `REMOVE_READER_CPU`.
 */
const ADD_READER_CPU = 0.95;
const REMOVE_READER_CPU = 0.85;
/** A reader has to copy the whole state, so it is taken away only after this many times the stabilization window. */
const KEEP_READER = 10;

interface Reporting {
  readonly name: string;
  readonly calls: number;
  readonly facts: RfsGroupFactsProto;
}

/**
 * Proposes to replace dead members with spares, and to add or remove readers. Groups without a leader are skipped,
 * because they cannot change their members.
 */
export function proposeMembershipChanges(clusterState: ClusterState): AdviceProposal[] {
  const groups = clusterState.loads.flatMap(({ name, calls, facts, silentMs }) =>
    facts === undefined || silentMs !== undefined || clusterState.expecting.has(name) ? [] : [{ name, calls, facts }],
  );
  const repairs = groups.flatMap((group) => repair(clusterState, group));
  const isSpareNeeded = repairs.some(({ kind }) => kind === Kind.REPLACE_MEMBER);
  // Replacing a voter takes priority over keeping a reader, so a reader's spare is released.
  const lender = isSpareNeeded && clusterState.spares === 0 ? groups.find(liveReader) : undefined;
  if (lender !== undefined) {
    const reader = liveReader(lender) as RfsMemberLoadProto;
    return [
      ...repairs,
      release(
        lender,
        reader,
        'The spare is needed to replace a dead member.',
        clusterState.settings.stabilizationWindowMs,
      ),
    ];
  }
  return isSpareNeeded ? repairs : [...repairs, ...groups.flatMap((group) => readers(clusterState, group))];
}

function repair({ settings, spares }: ClusterState, group: Reporting): AdviceProposal[] {
  const { name, facts } = group;
  return facts.members.flatMap((member): AdviceProposal[] => {
    if (member.deadMs === undefined || member.deadMs < settings.deadMemberMs) return [];
    const reason = `${member.name} has not responded for ${Math.round(member.deadMs / 1000)} s.`;
    if (member.isReader || member.replaces !== undefined) return [release(group, member, reason, 0)];
    if (!member.votes || facts.members.some(({ replaces }) => replaces === member.name)) return [];
    const action =
      spares > 0
        ? `Replace ${member.name} of ${name} with a spare.`
        : `Start ${member.name} of ${name} again, or start a spare.`;
    const advice = { kind: Kind.REPLACE_MEMBER, nameservice: name, target: member.name, action, reason };
    return [{ ...advice, canBeFollowed: spares > 0, topic: `dead ${name} ${member.name}`, holdMs: 0 }];
  });
}

function readers({ settings, spares }: ClusterState, group: Reporting): AdviceProposal[] {
  const { name, calls, facts } = group;
  const namenodes = facts.members.filter(({ isJournal, deadMs }) => !isJournal && deadMs === undefined);
  if (namenodes.some(({ cpu }) => cpu === undefined)) return [];
  const total = namenodes.reduce((sum, { cpu = 0 }) => sum + cpu, 0);
  const reader = liveReader(group);
  if (reader !== undefined && total < REMOVE_READER_CPU * (namenodes.length - 1)) {
    const reason = `The other namenodes would use ${formatPercent(total / (namenodes.length - 1))} of their CPU.`;
    return [release(group, reader, reason, KEEP_READER * settings.stabilizationWindowMs)];
  }
  // Every namenode applies every change, so a reader helps only with reads.
  if (total <= ADD_READER_CPU * namenodes.length || 2 * facts.changes > calls) return [];
  return [
    {
      kind: Kind.ADD_READER,
      nameservice: name,
      action: spares > 0 ? `Add a spare to ${name} as a reader.` : `Start a spare, so that ${name} can get a reader.`,
      reason: `Its namenodes use ${formatPercent(total / namenodes.length)} of their CPU, mostly for reads.`,
      canBeFollowed: spares > 0,
      topic: `readers ${name} ${namenodes.length}`,
      holdMs: settings.stabilizationWindowMs,
    },
  ];
}

function liveReader({ facts }: Reporting): RfsMemberLoadProto | undefined {
  return facts.members.findLast(({ isReader, deadMs }) => isReader && deadMs === undefined);
}

function release({ name }: Reporting, member: RfsMemberLoadProto, reason: string, holdMs: number): AdviceProposal {
  return {
    kind: Kind.RELEASE_SPARE,
    nameservice: name,
    target: member.name,
    action: `Remove the spare ${member.name} from ${name}.`,
    reason,
    canBeFollowed: true,
    topic: `release ${name} ${member.name}`,
    holdMs,
  };
}
