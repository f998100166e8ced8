import { maxOf } from '@rfs/base/collections';
import { formatThousands } from '@rfs/base/text';
import { planHashRangeSplits } from '@rfs/namenode/federation';
import { assignHashRange, findOwningNameservice, fullHashRange, splitPath } from '@rfs/namenode/namespace';
import { RfsAdviceKindProto as Kind, type RfsSubtreeLoadProto } from '@rfs/protocol/messages';
import { type AdviceProposal, type ClusterState, formatPercent } from './cluster-state.js';
import { isInMoveCooldown, MOVE_PROTECTION_WINDOWS, mayMoveSubtree } from './move-cooldown.js';

// Fractions of a nameservice's load limits. A nameservice above 1 is split. The gaps between the thresholds provide
// hysteresis.
/** A nameservice below this load may receive a subtree. */
const ROOM = 0.8;
/** A merge must leave the destination below this load. */
const MERGE_ROOM = 0.5;
/** A mount point below this load is a candidate for a merge. */
const NEGLIGIBLE = 0.01;

/** After a move, the busiest participating group must have at most this fraction of the source's previous load. */
const IMPROVED = 0.9;
/**
 * A leader above this CPU usage is overloaded regardless of the settings, if its call rate is at least `FEW_CALLS` of
 * the limit.
 */
const BUSY_CPU = 0.8;
const FEW_CALLS = 0.1;
/**
 * A spread directory cannot have quotas, and listing it queries all groups. So it must be this much better than a move.
 */
const SPREAD_COST = 1.25;
/** The cost penalty per path level: deep directories are shorter-lived, and more renames cross their boundary. */
const LEVEL_COST = 0.02;
/** The advised move stays until another is clearly better. Otherwise it would change while an operator reads it. */
const ADVISED_COST = 0.85;

type Dimension = 'calls' | 'entries';
type Amounts = Readonly<Record<Dimension, number>>;
const DIMENSIONS: readonly Dimension[] = ['calls', 'entries'];

/** A nameservice that has a leader. */
interface Host extends Amounts {
  readonly number: number;
  readonly name: string;
  readonly limits: Amounts;
  readonly cpu: number;
  readonly subtrees: readonly RfsSubtreeLoadProto[];
}

/** A candidate subtree move or, without a target, a spread of the directory over all nameservices. */
interface Split {
  readonly subtree: RfsSubtreeLoadProto;
  readonly target: Host | undefined;
  readonly cost: number;
}

/** A split for each overloaded nameservice, the most overloaded first, and the merges. */
export function proposeSubtreeMoves(clusterState: ClusterState): AdviceProposal[] {
  const hosts = hostsOf(clusterState);
  // Every group must be available, because each stores a copy of a new mount point.
  if (hosts.length < clusterState.federation.numbers.length) return [];
  // Keep proposing merges during a cool-down, so that their one-day hold time does not restart.
  if (isInMoveCooldown(clusterState))
    return merges(clusterState, hosts).map((merge) => ({ ...merge, holdMs: Number.POSITIVE_INFINITY }));
  const problems = hosts
    .flatMap((host) => DIMENSIONS.map((by) => ({ host, by, usage: host[by] / host.limits[by] })))
    .filter(({ usage }) => usage > 1)
    .sort((a, b) => b.usage - a.usage);
  return [...problems.map(({ host, by }) => offload(clusterState, hosts, host, by)), ...merges(clusterState, hosts)];
}

function hostsOf({ loads, settings: { maxCalls, maxEntries } }: ClusterState): Host[] {
  return loads.flatMap(({ name, calls, facts, silentMs, subtrees }, number) => {
    if (facts === undefined || silentMs !== undefined || facts.isInSafeMode) return [];
    const cpu = facts.members.find(({ isLeader }) => isLeader)?.cpu ?? 0;
    const measured = calls >= FEW_CALLS * maxCalls ? (calls * BUSY_CPU) / cpu : maxCalls;
    const limits = { calls: Math.min(maxCalls, measured), entries: maxEntries };
    return [{ number, name, calls, entries: facts.files + facts.directories, limits, cpu, subtrees }];
  });
}

function offload(clusterState: ClusterState, hosts: readonly Host[], source: Host, by: Dimension): AdviceProposal {
  const { settings } = clusterState;
  const amount = (value: number): string => `${formatThousands(Math.round(value))} ${by === 'calls' ? 'calls/s' : by}`;
  const limit =
    source.limits.calls < settings.maxCalls && by === 'calls'
      ? `its leader uses ${formatPercent(source.cpu)} of its CPU`
      : `should have at most ${formatThousands(source.limits[by])}`;
  const problem = `${source.name} has ${amount(source[by])}, and ${limit}.`;
  const common = { nameservice: source.name, topic: `${by} ${source.name}`, holdMs: settings.stabilizationWindowMs };
  const best = bestSplit(clusterState, hosts, source, by);
  if (best !== undefined) {
    const { subtree, target } = best;
    const { path } = subtree;
    const move = {
      ...common,
      // A separate topic restarts the hold time. Otherwise brief noise could trigger a move in a permanently overloaded
      // group.
      topic: `split ${common.topic}`,
      path,
      reason: `${problem} This subtree has ${amount(subtree[by])}.`,
      canBeFollowed: true,
    };
    return target === undefined
      ? { ...move, kind: Kind.SPREAD_DIRECTORY, action: `Spread ${path} over all nameservices.` }
      : { ...move, kind: Kind.MOVE_SUBTREE, target: target.name, action: `Move ${path} to ${target.name}.` };
  }
  const empty = { ...source, number: hosts.length, calls: 0, entries: 0 };
  const isSpread = source.subtrees.some(
    (subtree) => spreadable(subtree)[by] > source[by] / 2 && isDivided(clusterState, subtree.path),
  );
  if (isSpread || bestSplit(clusterState, [...hosts, empty], source, by) !== undefined) {
    const reason = `${problem} No other nameservice has enough room.`;
    return { ...common, kind: Kind.ADD_NAMESERVICE, action: 'Add a nameservice.', reason, canBeFollowed: false };
  }
  const most = source.subtrees.filter((subtree) => subtree[by] > source[by] / 2);
  const { path } = most.sort((a, b) => b.path.length - a.path.length)[0] ?? {};
  const action = `Check which clients use ${path ?? source.name}.`;
  const reason = `${problem} No move that is available to the controller would divide this load.`;
  return { ...common, kind: Kind.REDUCE_LOAD, path, action, reason, canBeFollowed: false };
}

/**
 * The lowest-cost split of an overloaded nameservice. Every split lowers the highest load of the participating groups,
 * so moves converge under a steady load.
 */
function bestSplit(clusterState: ClusterState, hosts: readonly Host[], source: Host, by: Dimension): Split | undefined {
  const { federation } = clusterState;
  const other = by === 'calls' ? 'entries' : 'calls';
  const targets = hosts.filter((host) => host !== source);
  const found: Split[] = [];
  for (const subtree of source.subtrees) {
    const components = splitPath(subtree.path);
    const isOwn = federation.ownerOf(components) === source.number && !isDivided(clusterState, subtree.path);
    if (!subtree.isMovable || !isOwn || !mayMoveSubtree(clusterState, components)) continue;
    /** @param gains what other groups get, as shares of `amounts` */
    const consider = (target: Host | undefined, amounts: Amounts, gains: readonly [Host, number][]): void => {
      const hasRoom = gains.every(
        ([host, share]) =>
          host[by] < ROOM * host.limits[by] && host[other] + share * subtree[other] < ROOM * host.limits[other],
      );
      const given = gains.reduce((sum, [, share]) => sum + share * amounts[by], 0);
      const highest = maxOf([source[by] - given, ...gains.map(([host, share]) => host[by] + share * subtree[by])]);
      const isAdvised = clusterState.advice.some((each) => each.path === subtree.path && each.target === target?.name);
      const weight = (target === undefined ? SPREAD_COST : 1) * (isAdvised ? ADVISED_COST : 1);
      const cost = highest * weight * (1 + LEVEL_COST * components.length);
      if (hasRoom && highest <= IMPROVED * source[by]) found.push({ subtree, target, cost });
    };
    // A subtree with nested mount points is not moved, because those would stay behind.
    if (federation.sharedAt(components)?.isUndivided !== false)
      for (const target of targets) consider(target, subtree, [[target, 1]]);
    if (spreadable(subtree)[by] > subtree[by] / 2) consider(undefined, spreadable(subtree), shares(source, targets));
  }
  return found.sort((a, b) => a.cost - b.cost)[0];
}

function spreadable({ spreadableCalls, spreadableEntries }: RfsSubtreeLoadProto): Amounts {
  return { calls: spreadableCalls, entries: spreadableEntries };
}

function isDivided({ federation }: ClusterState, path: string): boolean {
  return (federation.sharedAt(splitPath(path))?.ranges.length ?? 1) > 1;
}

/** The share of a directory that each target gets when it is spread. */
function shares(source: Host, targets: readonly Host[]): [Host, number][] {
  const whole = fullHashRange(source.number);
  const parts = planHashRangeSplits(
    { id: 0, ranges: [whole] },
    targets.map(({ number }) => number),
  );
  const ranges = parts.reduce((before, { range }) => assignHashRange(before, range), [whole]);
  return ranges.flatMap(({ first, end, owner }) =>
    targets.filter(({ number }) => number === owner).map((host): [Host, number] => [host, (end - first) / whole.end]),
  );
}

/**
 * Proposes to merge the controller's mount points that have been cold and small for a day. The long hold time prevents
 * merges during nightly lulls.
 */
function merges(clusterState: ClusterState, hosts: readonly Host[]): AdviceProposal[] {
  return [...clusterState.federation.shared.values()].flatMap((directory): AdviceProposal[] => {
    const { parent, name, path, components, owners } = directory;
    if (parent === undefined || !directory.isMountPoint || directory.children.size > 0) return [];
    const target = hosts[findOwningNameservice(parent.ranges, name)] as Host;
    const parts = owners.map((owner) => hosts[owner]?.subtrees.find((subtree) => subtree.path === path));
    const fits = DIMENSIONS.every((by) => {
      const amount = parts.reduce((sum, part) => sum + (part?.[by] ?? Number.POSITIVE_INFINITY), 0);
      return amount < NEGLIGIBLE * target.limits[by] && target[by] + amount < MERGE_ROOM * target.limits[by];
    });
    if (!fits || !mayMoveSubtree(clusterState, components)) return [];
    return [
      {
        kind: Kind.MERGE_SUBTREE,
        nameservice: target.name,
        path,
        action: `Merge ${path} into ${target.name}.`,
        reason: 'The directory has been cold and small for a long time, and renames across a mount point are slow.',
        canBeFollowed: true,
        topic: `cold ${directory.id}`,
        holdMs: MOVE_PROTECTION_WINDOWS * clusterState.settings.stabilizationWindowMs,
      },
    ];
  });
}
