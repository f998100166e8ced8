import type { BlockInspection, BlockManager, DigestDispute, Storage } from '../../blocks/index.js';
import { type BlockAtOffset, BlockState, type FileBlocks, type FileStatus } from '../../namespace/index.js';
import { explain, explained, explainOpen } from './explain.js';
import type { FsckOptions } from './options.js';
import type { PolicySummary } from './policy-summary.js';
import { countReplicas, type ReplicaNumbers, replicaList, type StaleRule } from './replicas.js';
import type { Tally } from './tally.js';

/** What is needed to check a file. */
export interface FileCheckDeps {
  readonly blocks: BlockManager;
  readonly options: FsckOptions;
  readonly poolId: string;
  readonly minReplication: number;
  readonly tally: Tally;
  readonly policies: PolicySummary;
  readonly rule: StaleRule;
  readonly wallMinusMonotonicMs: number;
}

/** The problems of a file's blocks, collected during its check. */
interface Problems {
  missing: number;
  missingBytes: number;
  corrupt: number;
  corruptBytes: number;
  underReplicated: number;
  misplaced: number;
  onlyStale: number;
  /** Lines about each block with a problem; empty when explanations were not requested. */
  explanations: string;
}

/** The text for one file, and whether it has lost blocks and is not being written. */
export interface CheckedFile {
  readonly text: string;
  readonly lost: boolean;
}

/**
 * Checks the blocks of one file and adds them to the counts (NamenodeFsck.collectFileSummary and collectBlocksSummary).
 */
export function checkFile(deps: FileCheckDeps, path: string, status: FileStatus, found: FileBlocks): CheckedFile {
  const { options, tally } = deps;
  const open = found.underConstruction;
  if (open && !options.openFiles) {
    tally.openFiles++;
    tally.openSizeBytes += status.lengthBytes;
    tally.openBlocks += found.blocks.length;
    return { text: '', lost: false };
  }
  tally.files++;
  tally.sizeBytes += status.lengthBytes;
  tally.blocks += found.blocks.length;
  const problems = {
    missing: 0,
    missingBytes: 0,
    corrupt: 0,
    corruptBytes: 0,
    underReplicated: 0,
    misplaced: 0,
    onlyStale: 0,
    explanations: '',
  };
  const { text, report } = checkBlocks(deps, path, status, found, problems);
  const lost = problems.missing > 0 || problems.corrupt > 0;
  if (lost) tally.corruptFiles++;
  const judged = text + verdict(options, path, problems);
  const gap = problems.explanations === '' || judged.endsWith('\n') ? '' : '\n';
  const all = headText(deps, path, status, found) + judged + gap + problems.explanations;
  return { text: options.files && options.blocks ? `${all}${report}\n` : all, lost: lost && !open };
}

function headText({ options, tally }: FileCheckDeps, path: string, status: FileStatus, found: FileBlocks): string {
  const facts = `${path} ${status.lengthBytes} bytes, replicated: replication=${status.replication}, ${found.blocks.length} block(s)`;
  if (options.openFiles && found.underConstruction) return `${facts}, OPENFORWRITE: `;
  if (options.files) return `${facts}: `;
  return tally.files % 100 === 0 ? '.' : '';
}

function verdict({ files }: FsckOptions, path: string, problems: Problems): string {
  const { missing, missingBytes, corrupt, corruptBytes } = problems;
  const missingText = `MISSING ${missing} blocks of total size ${missingBytes} B`;
  const corruptText = `CORRUPT ${corrupt} blocks of total size ${corruptBytes} B`;
  if (missing === 0 && corrupt === 0) {
    return files && problems.underReplicated + problems.misplaced + problems.onlyStale === 0 ? ' OK\n' : '';
  }
  const line = (text: string): string => (files ? ` ${text}\n` : `\n${path}: ${text}.`);
  return (missing > 0 ? line(missingText) : '') + (corrupt > 0 ? line(corruptText) : '');
}

function checkBlocks(
  deps: FileCheckDeps,
  path: string,
  status: FileStatus,
  found: FileBlocks,
  problems: Problems,
): { readonly text: string; readonly report: string } {
  const { last } = found;
  const unfinished = last !== undefined && last.state !== BlockState.COMPLETE ? last : undefined;
  let text = '';
  let report = '';
  let number = 0;
  for (const placed of found.blocks) {
    if (placed.index === unfinished?.index) continue;
    const checked = checkBlock(deps, path, status, placed, problems);
    text += checked.text;
    report += `${number++}. ${checked.line}\n`;
  }
  if (unfinished !== undefined) {
    report += underConstruction(deps, unfinished, number);
    if (deps.options.explain) {
      problems.explanations += explained(`blk_${unfinished.id}`, explainOpen(deps.blocks, path, unfinished));
    }
  }
  return { text, report };
}

function underConstruction(deps: FileCheckDeps, placed: BlockAtOffset, number: number): string {
  const expected = deps.blocks.recoveryLocations(placed.id);
  const list = replicaList(deps.options, deps.blocks.inspect(placed.id), expected, deps.rule);
  const facts = `len=${placed.lengthBytes} Expected_repl=${expected.length}`;
  return `\nUnder Construction Block:\n${number}. ${fullName(deps, placed)} ${facts}${list}`;
}

function checkBlock(
  deps: FileCheckDeps,
  path: string,
  { replication, storagePolicy }: FileStatus,
  placed: BlockAtOffset,
  problems: Problems,
): { readonly text: string; readonly line: string } {
  const { tally, options, poolId } = deps;
  const block = deps.blocks.inspect(placed.id);
  const replicas = block?.replicas ?? [];
  const numbers = countReplicas(replicas);
  const total = addReplicas(tally, numbers);
  tally.expectedReplicas += replication;
  if (total < deps.minReplication) tally.underMinimum++;
  else tally.atMinimum++;
  if (numbers.live > replication) tally.overReplicated++;

  let text = '';
  const corrupt = replicas.length > 0 && numbers.corrupt === replicas.length;
  if (corrupt) {
    tally.corruptBlocks++;
    tally.corruptBytes += placed.lengthBytes;
    problems.corrupt++;
    problems.corruptBytes += placed.lengthBytes;
    text += `\n${path}: CORRUPT blockpool ${poolId} block blk_${placed.id}\n`;
  }
  if (total < replication && total > 0) {
    tally.missingReplicas += replication - total;
    tally.underReplicated++;
    problems.underReplicated++;
    text += `${options.files ? '' : `\n${path}: `}${underReplicatedText(deps, placed, replication, numbers)}`;
  }
  const storages = block === undefined ? [] : locations(block);
  text += misplacedText(deps, path, placed, storages, replication, problems);
  text += disputeText(deps, path, placed, block?.dispute);
  text += staleText(deps, path, placed, replicas, problems);
  if (options.storagePolicies) deps.policies.add(storages, storagePolicy);

  if (options.explain) {
    const missingRacks = deps.blocks.placement.missingRacks(storages, replication);
    const name = `blk_${placed.id}`;
    const patient = { path, name, replication, numbers, block, missingRacks, incidents: block?.incidents ?? [] };
    problems.explanations += explained(name, explain(deps, patient));
  }

  const line = `${fullName(deps, placed)} len=${placed.lengthBytes}`;
  if (total > 0 || corrupt) {
    return { text, line: `${line} Live_repl=${numbers.live}${replicaList(options, block, undefined, deps.rule)}` };
  }
  tally.missingBlocks++;
  tally.missingBytes += placed.lengthBytes;
  problems.missing++;
  problems.missingBytes += placed.lengthBytes;
  return { text, line: `${line} MISSING!` };
}

/** Counts the replicas that have the data, in service or not. Returns their number. */
function addReplicas(tally: Tally, numbers: ReplicaNumbers): number {
  const { live, decommissioned, decommissioning, enteringMaintenance, inMaintenance } = numbers;
  tally.decommissioned += decommissioned;
  tally.decommissioning += decommissioning;
  tally.enteringMaintenance += enteringMaintenance;
  tally.inMaintenance += inMaintenance;
  const total = live + decommissioned + decommissioning + enteringMaintenance + inMaintenance;
  tally.replicas += total;
  return total;
}

function underReplicatedText(
  deps: FileCheckDeps,
  placed: BlockAtOffset,
  replication: number,
  numbers: ReplicaNumbers,
): string {
  // HDFS has the number of replicas entering maintenance before the comma.
  const end = deps.options.maintenance
    ? `${numbers.enteringMaintenance}, entering maintenance replica(s) and ${numbers.inMaintenance} in maintenance replica(s).`
    : '.';
  return (
    ` Under replicated ${fullName(deps, placed)}. Target Replicas is ${replication} but found ` +
    `${numbers.live} live replica(s), ${numbers.decommissioned} decommissioned replica(s), ` +
    `${numbers.decommissioning} decommissioning replica(s)${end}\n`
  );
}

function misplacedText(
  { blocks, options, poolId, tally }: FileCheckDeps,
  path: string,
  placed: BlockAtOffset,
  storages: readonly Storage[],
  replication: number,
  problems: Problems,
): string {
  const racks = blocks.placement.missingRacks(storages, replication);
  if (racks === 0) return '';
  tally.misplaced++;
  problems.misplaced++;
  // The redundancy monitor already has misplaced blocks in its queue, even without this request.
  if (options.replicate && blocks.isPopulatingQueues) tally.queued++;
  const where = options.files ? '' : `${problems.underReplicated === 0 ? '\n' : ''}${path}: `;
  return (
    `${where} Replica placement policy is violated for ${fullName({ poolId }, placed)}. Block should be additionally ` +
    `replicated on ${racks} more rack(s). Total number of racks in the cluster: ${blocks.topology.rackCount}\n`
  );
}

/** This text is ours. HDFS counts the replicas of a datanode as live until it is declared dead, ten minutes later. */
function staleText(
  { options, poolId, tally, rule }: FileCheckDeps,
  path: string,
  placed: BlockAtOffset,
  replicas: BlockInspection['replicas'],
  problems: Problems,
): string {
  const holders = replicas.filter(({ good }) => good).map(({ storage }) => storage.datanode);
  if (holders.length === 0 || !holders.every((each) => each.isStale(rule.nowMs, rule.staleIntervalMs))) return '';
  tally.onlyStale++;
  problems.onlyStale++;
  return (
    `${options.files ? '' : `\n${path}: `} STALE ${fullName({ poolId }, placed)}. All its replicas are on datanodes ` +
    `that do not answer: ${holders.map(({ name }) => name).join(', ')}\n`
  );
}

/** This text is ours, because HDFS does not compare replicas. */
function disputeText(
  { options, poolId, tally }: FileCheckDeps,
  path: string,
  placed: BlockAtOffset,
  dispute: DigestDispute | undefined,
): string {
  if (dispute === undefined) return '';
  tally.differing++;
  if (dispute === 'undecided') tally.undecided++;
  const end =
    dispute === 'checking'
      ? 'They are being checked.'
      : 'Each of them matches its own checksums, so it is unknown which one is wrong, and none is deleted.';
  return `${options.files ? '' : `\n${path}: `} Replicas of ${fullName({ poolId }, placed)} differ. ${end}\n`;
}

/**
 * The storages that a reader would get. Corrupt replicas are only included when there are no others
 * (BlockManager.createLocatedBlock).
 */
function locations({ replicas }: BlockInspection): Storage[] {
  const sound = replicas.filter(({ corrupt }) => !corrupt);
  return (sound.length > 0 ? sound : replicas)
    .map(({ storage }) => storage)
    .filter(({ datanode }) => datanode.adminState !== 'IN_MAINTENANCE');
}

function fullName({ poolId }: Pick<FileCheckDeps, 'poolId'>, { id, stamp }: BlockAtOffset): string {
  return `${poolId}:blk_${id}_${stamp}`;
}
