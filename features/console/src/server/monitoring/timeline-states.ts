import { NORMAL_TIMELINE_STATE, type TimelineEvent, timelineSubjectOf } from '@rfs/namenode/admin';
import type { ClusterOverview, DatanodeStatusSnapshot, NamenodeStatusSnapshot } from '@rfs/namenode/endpoints';
import { datanodeLabel, datanodeName, formatShortNameList, isDatanodeFull } from '@rfs/namenode/endpoints';

/** The present state of a subject, with the event that tells that it has begun. */
export type TimelineSubjectState = Omit<TimelineEvent, 'atMs' | 'user'> & {
  readonly subject: string;
  readonly state: string;
};

/** The name of a state, and its level and text. */
type Description = readonly [state: string, level: TimelineSubjectState['level'], text: string];

const ADMIN_STATES: Readonly<Record<DatanodeStatusSnapshot['adminState'], Description>> = {
  NORMAL: [NORMAL_TIMELINE_STATE, 'ok', 'is back in service'],
  DECOMMISSION_INPROGRESS: ['decommissioning', 'healing', 'is being decommissioned'],
  DECOMMISSIONED: ['decommissioned', 'ok', 'is decommissioned'],
  ENTERING_MAINTENANCE: ['entering-maintenance', 'healing', 'is entering maintenance'],
  IN_MAINTENANCE: ['in-maintenance', 'ok', 'is in maintenance'],
};

/** The states that this namenode records: its own and, on the leader, those of the whole cluster. */
export function collectTimelineStates(
  overview: ClusterOverview,
  snapshot: NamenodeStatusSnapshot,
): TimelineSubjectState[] {
  const own = ownStates(overview, snapshot);
  if (snapshot.role !== 'active') return own;
  const members = overview.namenodes.map(({ name, state }) =>
    stateOf(
      'namenode',
      'contact',
      name,
      state === 'unreachable'
        ? ['unreachable', 'warning', `${name} does not respond.`]
        : [NORMAL_TIMELINE_STATE, 'ok', `${name} is responding again.`],
    ),
  );
  return [...own, ...members, ...clusterStates(overview, snapshot), ...snapshot.datanodes.flatMap(datanodeStates)];
}

function stateOf(
  kind: TimelineSubjectState['kind'],
  what: string,
  node: string | null,
  [state, level, text]: Description,
): TimelineSubjectState {
  return { kind, subject: node === null ? what : timelineSubjectOf(what, node), node, state, level, text };
}

function ownStates(
  { answeredBy: name, leader, namenodes }: ClusterOverview,
  { fault }: NamenodeStatusSnapshot,
): TimelineSubjectState[] {
  const absent = namenodes.filter(({ state }) => state === 'unreachable').map((member) => member.name);
  const why = absent.length === 0 ? '' : ` It gets no response from ${formatShortNameList(absent)}.`;
  return [
    stateOf(
      'namenode',
      'quorum',
      name,
      leader === null
        ? ['lost', 'danger', `${name} has no quorum, so there is no leader.${why}`]
        : [NORMAL_TIMELINE_STATE, 'ok', `${name} is part of a quorum again.`],
    ),
    stateOf(
      'disk',
      'health',
      name,
      fault === undefined
        ? [NORMAL_TIMELINE_STATE, 'ok', `${name} has recovered.`]
        : ['faulty', 'danger', `${name} is unhealthy: ${fault}.`],
    ),
  ];
}

function clusterStates(
  { safeMode, blocksKnown, state }: ClusterOverview,
  { stats }: NamenodeStatusSnapshot,
): TimelineSubjectState[] {
  const found = (...kinds: readonly string[]): Description | undefined => {
    const sentence = state.sentences.find(({ kind }) => kinds.includes(kind));
    return sentence && [sentence.kind, sentence.level, sentence.text];
  };
  const why = safeMode?.manual ? 'an operator turned it on' : 'the namenode is waiting for block reports';
  const mode: Description =
    safeMode === null
      ? [NORMAL_TIMELINE_STATE, 'ok', 'Safe mode is off.']
      : ['on', 'warning', `Safe mode is on: ${why}.`];
  // A leader with incomplete block information records no state, rather than a false healthy one.
  const blocks =
    found('blocks-missing') ??
    (blocksKnown ? [NORMAL_TIMELINE_STATE, 'ok', 'There are no more missing blocks.'] : undefined);
  const hasSpace = stats.remainingBytes > 0;
  const space =
    found('full', 'nearly-full') ??
    (hasSpace ? [NORMAL_TIMELINE_STATE, 'ok', 'There is enough space again.'] : undefined);
  return [
    stateOf('safe-mode', 'safe mode', null, mode),
    ...(blocks === undefined ? [] : [stateOf('data', 'blocks', null, blocks)]),
    ...(space === undefined ? [] : [stateOf('disk', 'space', null, space)]),
  ];
}

function datanodeStates(node: DatanodeStatusSnapshot): TimelineSubjectState[] {
  const of = (
    kind: TimelineSubjectState['kind'],
    what: string,
    [state, level, text]: Description,
  ): TimelineSubjectState =>
    stateOf(kind, what, datanodeName(node), [state, level, `The datanode ${datanodeLabel(node)} ${text}.`]);
  const admin = of('datanode', 'admin state', ADMIN_STATES[node.adminState]);
  if (!node.alive) return [admin, of('datanode', 'contact', ['dead', 'danger', 'is dead'])];
  if (node.stale) return [admin, of('datanode', 'contact', ['stale', 'warning', 'is stale: it sends no heartbeats'])];
  const contact = of('datanode', 'contact', [NORMAL_TIMELINE_STATE, 'ok', 'is live again']);
  // A datanode that shuts down reports no space.
  if (node.stops) return [admin, contact];
  const failed = formatShortNameList(node.failures?.directories ?? []) || String(node.failedVolumes);
  const disks: Description =
    node.failedVolumes === 0
      ? [NORMAL_TIMELINE_STATE, 'ok', 'has no more failed disks']
      : [
          `${node.failedVolumes} failed`,
          'warning',
          `has ${node.failedVolumes === 1 ? 'a failed disk' : 'failed disks'}: ${failed}`,
        ];
  const space: Description = isDatanodeFull(node)
    ? ['full', 'warning', 'is full']
    : [NORMAL_TIMELINE_STATE, 'ok', 'has free space again'];
  return [admin, contact, of('disk', 'disks', disks), of('disk', 'space', space)];
}
