import { unreachable } from '@rfs/base/assert';
import { maxOf } from '@rfs/base/collections';
import { idToText } from '@rfs/base/ids';
import { literalGlob, shellWord } from '@rfs/base/text';
import { type ErasureCodingPolicy, isStriped } from '@rfs/protocol/erasure-coding';
import type { BlockInspection, BlockManager, Datanode, ExpectedLocations } from '../../blocks/index.js';
import { type BlockAtOffset, BlockState } from '../../namespace/index.js';
import type { BlockHealth, StaleRule } from './replicas.js';

/** The maximum number of datanodes that an explanation names. */
const NAMED = 5;
/** A namenode that follows, or has just started, may not know all replicas. */
const ASK_ACTIVE = 'Ask the active namenode, once it is out of safe mode.';

/** The information that explanations use. */
export interface ExplainDeps {
  readonly blocks: BlockManager;
  /** The wall-clock time in ms when the monotonic clock was 0. Incidents are recorded with monotonic time. */
  readonly wallMinusMonotonicMs: number;
  readonly rule: StaleRule;
}

/** A block with a problem. */
export interface AffectedFile {
  readonly path: string;
  readonly health: BlockHealth;
  /** Undefined for a block that is not in the block map. */
  readonly block: BlockInspection | undefined;
}

/** What happened to a block, and what to do next. */
export type Explanation = readonly [happened: string, next: string];

/** The explanation as lines of text; empty for a healthy block. HDFS has no such lines. */
export function explained(name: string, explanation: Explanation | undefined): string {
  if (explanation === undefined) return '';
  const [happened, next] = explanation;
  return `    ${name} - what happened: ${happened}\n    ${name} - what to do: ${next}\n`;
}

/** Explains the state of the last block of a file that is open for writing. */
export function explainOpen(blocks: BlockManager, path: string, { id, state }: BlockAtOffset): Explanation {
  const names = `rfs dfsadmin -listOpenFiles -path ${shellWord(path)} names it.`;
  const closed = 'the namenode closes the file by itself, at the latest after dfs.namenode.lease-hard-limit-sec.';
  switch (state) {
    case BlockState.UNDER_RECOVERY:
      return [
        'its writer is gone, and its datanodes must now agree on its length.',
        awaited(blocks.expectedLocations(id)),
      ];
    case BlockState.COMMITTED:
      return [
        'its writer has finished it, but no datanode has reported a complete replica yet.',
        `Nothing: the next report will contain it. If it does not, check the datanodes of the block. ${names}`,
      ];
    default:
      return ['it is being written.', `Nothing while its writer is alive: ${names} When it is gone, ${closed}`];
  }
}

function awaited({ awaited, dead, gone }: ExpectedLocations): string {
  const silent = [...awaited, ...dead.map(({ datanode }) => datanode.name), ...gone];
  if (silent.length === 0)
    return 'Nothing: the file is closed after that. All datanodes that it was written to are running.';
  return (
    `These datanodes may have bytes of it that nobody else has, so start them if they are down: ${silent.join(', ')}. ` +
    'If they are lost and the file stays open, delete it.'
  );
}

/** What happened to a block, when it happened, and what to do next; undefined for a healthy block. */
export function explain(deps: ExplainDeps, patient: AffectedFile): Explanation | undefined {
  const { block, health } = patient;
  const { numbers, total, wanted } = health;
  const replicas = block?.replicas ?? [];
  if (health.isCorrupt)
    return corrupt(
      deps,
      patient,
      replicas.filter(({ corrupt }) => corrupt),
    );
  if (total < health.minimum) return missing(deps, patient);
  if (block?.dispute === 'undecided') return DISPUTE;
  if (block?.parityMismatch !== undefined) return wrongParity(patient.path, block);
  if (total < wanted) return tooFew(deps, patient);
  if (health.missingRacks > 0) return misplaced(health.missingRacks);
  if (health.dependsOnRack) return RACK_DEPENDENT;
  if (numbers.live > wanted && numbers.stale > 0) return surplus(numbers.live - wanted, replicas);
  return silent(deps, replicas);
}

function missing(deps: ExplainDeps, patient: AffectedFile): Explanation {
  const dead = names(deps.blocks.datanodeReport('DEAD'));
  const back =
    dead === ''
      ? 'No datanode is known to be dead. If a datanode has not registered since the namenode started, start it.'
      : `Start the datanodes that are dead, with their old data directories: ${dead}.`;
  if (!deps.blocks.isPopulatingQueues) return ['no replica of it is known here.', `${back} ${ASK_ACTIVE}`];
  return [
    `${shortage(patient.health) ?? 'no good replica is left'}. ${told(deps, patient)}`,
    `${back} If that is not possible, the block is lost: restore the file from a copy, or save what is left with ` +
      salvage(patient.path),
  ];
}

function corrupt(deps: ExplainDeps, patient: AffectedFile, replicas: BlockInspection['replicas']): Explanation {
  const short = shortage(patient.health);
  const what = short === undefined ? 'every replica is corrupt' : `${short}. These are corrupt`;
  const happened = `${what}: ${reasons(replicas)}. ${told(deps, patient)}`;
  if (!deps.blocks.isPopulatingQueues) return [happened, ASK_ACTIVE];
  return [
    happened,
    'No replica is deleted automatically while no good one is known. Check the disks of these datanodes. If one ' +
      'with a good replica is down, start it. Otherwise restore the file from a copy, or save what can be read with ' +
      salvage(patient.path),
  ];
}

/** Says why a block group cannot be read; undefined for a replicated block. */
function shortage({ redundancy, total, minimum }: BlockHealth): string | undefined {
  return isStriped(redundancy)
    ? `only ${total} good internal blocks are left of the ${minimum} that a reader needs`
    : undefined;
}

function salvage(path: string): string {
  return `rfs fsck ${shellWord(path)} -salvage.`;
}

function tooFew(deps: ExplainDeps, patient: AffectedFile): Explanation {
  const { blocks } = deps;
  const { block } = patient;
  const { redundancy, total, wanted } = patient.health;
  const able = blocks.datanodeReport('LIVE').filter((datanode) => datanode.inService).length;
  const dead = names(blocks.datanodeReport('DEAD'));
  const spoiled = block?.replicas.filter(({ corrupt }) => corrupt) ?? [];
  const happened =
    `${total} of ${wanted} ${isStriped(redundancy) ? 'internal blocks' : 'replicas'} are known. ` +
    (dead === '' ? 'No datanode is dead.' : `These datanodes are dead: ${dead}.`) +
    (spoiled.length === 0 ? '' : ` Corrupt: ${reasons(spoiled)}. ${told(deps, patient)}`);
  const ordered = block?.ordered.map(({ datanode }) => datanode.name) ?? [];
  if (ordered.length > 0) return [happened, `Nothing: a copy is on its way to ${ordered.join(', ')}.`];
  if (!blocks.isPopulatingQueues) return [happened, ASK_ACTIVE];
  if (isStriped(redundancy) && able - spoiled.length < wanted)
    return [happened, needsDatanodes(redundancy, able, wanted)];
  if (able < wanted) {
    return [
      happened,
      `Only ${able} datanodes are in service. Start more, or reduce the number of replicas: ` +
        `rfs fs -setrep ${Math.max(1, able)} ${shellWord(literalGlob(patient.path))}`,
    ];
  }
  return [
    happened,
    'Nothing at first: it is in the queue for copying. If it is still there after some minutes, look for datanodes ' +
      'that are full or busy with rfs dfsadmin -report.',
  ];
}

function needsDatanodes({ name }: ErasureCodingPolicy, able: number, wanted: number): string {
  return (
    `${name} needs ${wanted} datanodes for it, and one more while it has a corrupt internal block. ${able} are in service. ` +
    'Start more, or write the file again with a policy of fewer internal blocks.'
  );
}

function misplaced(racks: number): Explanation {
  return [
    `its replicas are on ${racks} rack${racks === 1 ? '' : 's'} fewer than they should be.`,
    'Nothing: one replica is copied to another rack automatically, as soon as a datanode there has space.',
  ];
}

/** Explains surplus replicas. They are kept as long as one of the replicas may already be gone. */
function surplus(count: number, replicas: BlockInspection['replicas']): Explanation {
  const stale = replicas.filter(({ storage }) => storage.contentsStale);
  return [
    `it has ${count} replica${count === 1 ? '' : 's'} too many.`,
    'Nothing: surplus replicas are deleted once these datanodes have reported their blocks again: ' +
      `${names(stale.map(({ storage }) => storage.datanode))}.`,
  ];
}

/** Explains replicas on datanodes that may be failing. */
function silent({ rule }: ExplainDeps, replicas: BlockInspection['replicas']): Explanation | undefined {
  const quiet = replicas
    .filter(({ good, storage }) => good && storage.datanode.isStale(rule.nowMs, rule.staleIntervalMs))
    .map(({ storage }) => storage.datanode);
  if (quiet.length === 0) return undefined;
  const longestMs = maxOf(quiet.map(({ lastUpdateMs }) => rule.nowMs - lastUpdateMs));
  return [
    `no heartbeat has come for ${Math.round(longestMs / 1000)} s from ${names(quiet)}.`,
    'Check these datanodes and the network to them. A datanode that is silent for ten heartbeats and twice ' +
      'dfs.namenode.heartbeat.recheck-interval counts as dead; then its replicas are copied to others automatically.',
  ];
}

function reasons(replicas: BlockInspection['replicas']): string {
  return replicas.map(({ storage, reason }) => `${storage.datanode.name} (${reason})`).join(', ');
}

function wrongParity(path: string, { parityMismatch, replicas }: BlockInspection): Explanation {
  const suspect = replicas.find(({ unit }) => unit === parityMismatch?.suspect);
  const happened = 'its parity does not match its data, and each internal block matches its own checksums.';
  const restore = `Restore ${shellWord(path)} from a copy`;
  if (suspect === undefined) return [happened, `${restore}. It is not known which internal block is wrong.`];
  return [
    `${happened} The others agree without blk_${idToText(suspect.id)} on ${suspect.storage.datanode.name}.`,
    `${restore}, or move the files of that internal block out of its datanode's directory. It is then reconstructed ` +
      'from the others, and the group is checked again. Nothing is deleted automatically.',
  ];
}

const RACK_DEPENDENT: Explanation = [
  'one rack holds more of its internal blocks than it can lose.',
  'They move by themselves if another rack has a free datanode. Otherwise add racks or datanodes (rfs ec ' +
    '-verifyClusterSetup), or convert the file to replicas or another policy (rfs ec -convert).',
];

const DISPUTE: Explanation = [
  'its replicas have different contents, and each of them matches its own checksums.',
  'Compare them yourself: rfs fs -get reads one of them. Delete the wrong one on its datanode, or restore the file ' +
    'from a copy. Nothing is deleted automatically.',
];

function told({ wallMinusMonotonicMs }: ExplainDeps, { block }: AffectedFile): string {
  const incidents = block?.incidents ?? [];
  const at = (ms: number): string => new Date(ms + wallMinusMonotonicMs).toISOString().replace(/\.\d+Z$/, 'Z');
  if (incidents.length === 0) return 'This namenode does not know when it happened: it was before its start.';
  return incidents
    .map(({ kind, datanode, atMs, lastHeardMs, by }) => {
      const reporter = by === '' ? '' : ` by ${by}`;
      switch (kind) {
        case 'DIED':
          return `The last good one was on ${datanode}, declared dead at ${at(atMs)} (last heartbeat at ${at(lastHeardMs)}).`;
        case 'VOLUME_FAILED':
          return `The last good one was on a volume of ${datanode} that failed at ${at(atMs)}.`;
        case 'GONE':
          return `${datanode} reported at ${at(atMs)} that it no longer has its replica.`;
        case 'REPORTED_CORRUPT':
          return `The replica on ${datanode} was reported corrupt${reporter} at ${at(atMs)}.`;
        case 'ODD':
          return `${datanode} reported a replica with a different length or stamp at ${at(atMs)}.`;
        default:
          return unreachable(kind);
      }
    })
    .join(' ');
}

function names(datanodes: readonly Datanode[]): string {
  const shown = datanodes.slice(0, NAMED).map(({ name }) => name);
  const more = datanodes.length - shown.length;
  return more > 0 ? `${shown.join(', ')} and ${more} more` : shown.join(', ');
}
