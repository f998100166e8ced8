import { javaFloat } from '@rfs/base/java-text';

/** Totals over the files that were checked (NamenodeFsck.Result). Sizes in bytes. */
export class Tally {
  files = 0;
  sizeBytes = 0;
  blocks = 0;
  openFiles = 0;
  openSizeBytes = 0;
  openBlocks = 0;
  corruptFiles = 0;
  missingBlocks = 0;
  missingBytes = 0;
  corruptBlocks = 0;
  corruptBytes = 0;
  replicas = 0;
  expectedReplicas = 0;
  missingReplicas = 0;
  underMinimum = 0;
  atMinimum = 0;
  overReplicated = 0;
  underReplicated = 0;
  misplaced = 0;
  queued = 0;
  /** Blocks whose good replicas differ. */
  differing = 0;
  /** Blocks whose replicas differ, and for which a check could not find out which one is wrong. */
  undecided = 0;
  /** Block groups whose parity does not match their data. */
  parityMismatches = 0;
  /** Block groups that would not survive the loss of a rack. */
  rackDependent = 0;
  /** Blocks whose good replicas are all on stale datanodes, or are not verified after a restart. */
  onlyStale = 0;
  decommissioned = 0;
  decommissioning = 0;
  enteringMaintenance = 0;
  inMaintenance = 0;
}

/**
 * CORRUPT when a block is lost, or has replicas or parity that contradict each other. STALE when a block may be lost.
 * HDFS says HEALTHY then, but `hdfs fsck` recognizes the status from `-blockId` and exits with 6.
 */
export function statusOf(tallies: readonly Tally[]): 'HEALTHY' | 'STALE' | 'CORRUPT' {
  if (tallies.some((tally) => tally.missingBlocks + tally.corruptBlocks + tally.undecided + tally.parityMismatches > 0))
    return 'CORRUPT';
  return tallies.some(({ onlyStale }) => onlyStale > 0) ? 'STALE' : 'HEALTHY';
}

/** The settings that a report contains. */
export interface ReportFactors {
  readonly defaultReplication: number;
  readonly minReplication: number;
}

/** The section about replicated blocks (NamenodeFsck.ReplicationResult.toString). */
export function replicatedText(tally: Tally, { defaultReplication, minReplication }: ReportFactors): string {
  const lines = [
    ...totalLines(tally, 'block'),
    ...problemLines(tally, 'BLOCKS', [
      `  UNDER MIN REPL'D BLOCKS:\t${share(tally, tally.underMinimum)}`,
      `  MINIMAL BLOCK REPLICATION:\t${minReplication}`,
    ]),
    ` Minimally replicated blocks:\t${share(tally, tally.atMinimum)}`,
    ` Over-replicated blocks:\t${share(tally, tally.overReplicated)}`,
    ` Under-replicated blocks:\t${share(tally, tally.underReplicated)}`,
    ` Mis-replicated blocks:\t\t${share(tally, tally.misplaced)}`,
    ` Default replication factor:\t${defaultReplication}`,
    ` Average block replication:\t${averageReplicas(tally)}`,
    ` Missing blocks:\t\t${tally.missingBlocks}`,
    ` Corrupt blocks:\t\t${tally.corruptBlocks}`,
    ` Missing replicas:\t\t${missingReplicas(tally)}`,
    ...counted('DecommissionedReplicas', tally.decommissioned),
    ...counted('DecommissioningReplicas', tally.decommissioning),
    ...counted('EnteringMaintenanceReplicas', tally.enteringMaintenance),
    ...counted('InMaintenanceReplicas', tally.inMaintenance),
    ...counted('Blocks with differing replicas', tally.differing),
    ...counted('Blocks only on stale datanodes', tally.onlyStale),
    ` Blocks queued for replication:\t${tally.queued}`,
  ];
  return `${lines.join('\n')}\n`;
}

/** The section about erasure-coded files (NamenodeFsck.ErasureCodingResult.toString). */
export function erasureCodedText(tally: Tally): string {
  const { underMinimum } = tally;
  const lines = [
    ...totalLines(tally, 'block group'),
    ...problemLines(tally, 'BLOCK GROUPS', [`  UNRECOVERABLE BLOCK GROUPS:\t${share(tally, underMinimum)}`]),
    ` Minimally erasure-coded block groups:\t${share(tally, tally.atMinimum)}`,
    ` Over-erasure-coded block groups:\t${share(tally, tally.overReplicated)}`,
    ` Under-erasure-coded block groups:\t${share(tally, tally.underReplicated)}`,
    ` Unsatisfactory placement block groups:\t${share(tally, tally.misplaced)}`,
    ` Average block group size:\t${averageReplicas(tally)}`,
    ` Missing block groups:\t\t${tally.missingBlocks}`,
    ` Corrupt block groups:\t\t${tally.corruptBlocks}`,
    ` Missing internal blocks:\t${missingReplicas(tally)}`,
    ...counted('Decommissioned internal blocks', tally.decommissioned),
    ...counted('Decommissioning internal blocks', tally.decommissioning),
    ...counted('EnteringMaintenanceReplicas', tally.enteringMaintenance),
    ...counted('InMaintenanceReplicas', tally.inMaintenance),
    ...counted('Block groups with a parity mismatch', tally.parityMismatches),
    ...counted('Block groups that depend on one rack', tally.rackDependent),
    ...counted('Block groups that need stale datanodes', tally.onlyStale),
    ` Blocks queued for replication:\t${tally.queued}`,
  ];
  return `${lines.join('\n')}\n`;
}

function totalLines(tally: Tally, what: 'block' | 'block group'): string[] {
  const { blocks, sizeBytes, openBlocks, openFiles, openSizeBytes } = tally;
  const average = noted(blocks, ` (avg. ${what} size ${Math.trunc(sizeBytes / blocks)} B)`);
  const open = noted(openBlocks, ` (Total open file ${what}s (not validated): ${openBlocks})`);
  return [
    ` Total size:\t${sizeBytes} B${noted(openSizeBytes, ` (Total open files size: ${openSizeBytes} B)`)}`,
    ` Total files:\t${tally.files}${noted(openFiles, ` (Files currently being written: ${openFiles})`)}`,
    ` Total ${what}s (validated):\t${blocks}${average}${open}`,
  ];
}

const STARS = `  ${'*'.repeat(32)}`;

/** `underMinimumLines` are only printed if there are such blocks. */
function problemLines(tally: Tally, what: 'BLOCKS' | 'BLOCK GROUPS', underMinimumLines: readonly string[]): string[] {
  const { underMinimum, corruptFiles, missingBlocks, missingBytes, corruptBlocks, corruptBytes } = tally;
  if (corruptFiles === 0 && underMinimum === 0) return [];
  const lines = underMinimum > 0 ? [STARS, ...underMinimumLines] : [STARS];
  if (corruptFiles > 0) {
    lines.push(`  CORRUPT FILES:\t${corruptFiles}`);
    if (missingBytes > 0) lines.push(`  MISSING ${what}:\t${missingBlocks}`, `  MISSING SIZE:\t\t${missingBytes} B`);
    if (corruptBlocks > 0) lines.push(`  CORRUPT ${what}: \t${corruptBlocks}`, `  CORRUPT SIZE:\t\t${corruptBytes} B`);
  }
  return [...lines, STARS];
}

/** Formats a number of blocks with its percentage of all blocks. */
function share({ blocks }: Tally, count: number): string {
  return `${count}${noted(blocks, ` (${percent(count, blocks)} %)`)}`;
}

function averageReplicas({ blocks, replicas }: Tally): string {
  return javaFloat(blocks === 0 ? 0 : replicas / blocks).text;
}

function missingReplicas({ missingReplicas: missing, replicas, expectedReplicas }: Tally): string {
  return `${missing}${noted(replicas, ` (${percent(missing, expectedReplicas)} %)`)}`;
}

/** Java divides these numbers as floats. */
function percent(count: number, all: number): string {
  return javaFloat(Math.fround(count * 100) / Math.fround(all)).text;
}

function noted(count: number, text: string): string {
  return count > 0 ? text : '';
}

function counted(name: string, count: number): string[] {
  return count > 0 ? [` ${name}:\t${count}`] : [];
}
