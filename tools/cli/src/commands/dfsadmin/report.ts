import { isFailure, orThrow } from '@rfs/base/failure';
import { approximateDuration } from '@rfs/base/text';
import type { NamenodeGroup } from '@rfs/client/namenodes';
import { hasSubcode } from '@rfs/protocol/exceptions';
import {
  type DatanodeInfoProto,
  type GetFsECBlockGroupStatsResponseProto,
  type GetFsReplicatedBlockStatsResponseProto,
  type GetFsStatsResponseProto,
  DatanodeReportTypeProto as Kind,
  SafeModeActionProto,
} from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import { trustedLines } from '../../terminal/index.js';
import { lookUpHostNames } from './host-names.js';
import { type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';
import { formatBytesWithUnit, formatDatanodeReport } from './text/datanode-text.js';

/** The lists of datanodes that a report can contain, with their options and HDFS's titles. */
const LISTS = [
  { word: '-live', title: 'Live', kind: Kind.LIVE },
  { word: '-dead', title: 'Dead', kind: Kind.DEAD },
  { word: '-decommissioning', title: 'Decommissioning', kind: Kind.DECOMMISSIONING },
  { word: '-enteringmaintenance', title: 'Entering maintenance', kind: Kind.ENTERING_MAINTENANCE },
  { word: '-inmaintenance', title: 'In maintenance', kind: Kind.IN_MAINTENANCE },
  { word: '-slownodes', title: 'Slow', kind: undefined },
] as const;

interface Facts {
  readonly stats: GetFsStatsResponseProto;
  readonly safeMode: boolean;
  /** Both are undefined while a nameservice does not respond, and `problem` says which. */
  readonly replicated?: GetFsReplicatedBlockStatsResponseProto;
  readonly erasureCoded?: GetFsECBlockGroupStatsResponseProto;
  readonly problem?: string;
}

interface DatanodeList {
  readonly title: string;
  readonly nodes: readonly DatanodeInfoProto[];
}

/** The space of the filesystem and the state of its datanodes, in HDFS's format (`DFSAdmin.report`). */
export const dfsAdminReportSubcommand: DfsAdminSubcommand = {
  usage: '-report [-live] [-dead] [-decommissioning] [-enteringmaintenance] [-inmaintenance] [-slownodes]',
  help: 'Prints the capacity and usage of the file system, and the state of all or the selected datanodes.',
  arity: [0, LISTS.length],
  async run(args, { namenodes }, terminal, json) {
    const unknown = args.find((word) => !LISTS.some((list) => list.word === word.toLowerCase()));
    if (unknown !== undefined) {
      throw new UsageError(`${unknown} is not one of ${LISTS.map(({ word }) => word).join(', ')}`);
    }
    const requested = LISTS.filter(({ word }) => args.some((each) => each.toLowerCase() === word));
    const summary = await fetchSummary(namenodes);
    // Any user may see the summary, but only a superuser the datanodes.
    if (!json) terminal.out(trustedLines(summaryText(summary)));
    const datanodes = await fetchLists(namenodes, requested.length === 0 ? LISTS : requested);
    const text = json ? '' : await listsText(datanodes, requested.length > 0);
    return printJsonOrText(terminal, json, { ...summary, datanodes }, trustedLines(text));
  },
};

async function fetchLists(namenodes: NamenodeGroup, lists: readonly (typeof LISTS)[number][]): Promise<DatanodeList[]> {
  const datanodes: DatanodeList[] = [];
  for (const { title, kind } of lists) {
    const nodes =
      kind === undefined
        ? (await namenodes.call('getSlowDatanodeReport', {})).datanodeInfoProto
        : (await namenodes.call('getDatanodeReport', { type: kind })).di;
    datanodes.push({ title, nodes });
  }
  return datanodes;
}

async function fetchSummary(namenodes: NamenodeGroup): Promise<Facts> {
  const { result: safeMode } = await namenodes.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_GET });
  const facts = { stats: await namenodes.call('getFsStats', {}), safeMode };
  const replicated = await namenodes.attempt('getFsReplicatedBlockStats', {});
  if (isFailure(replicated) && hasSubcode(replicated, 'UNREACHABLE_NAMESERVICE'))
    return { ...facts, problem: replicated.message };
  return {
    ...facts,
    replicated: orThrow(replicated),
    erasureCoded: await namenodes.call('getFsECBlockGroupStats', {}),
  };
}

function futureWarning(lengthBytes: number): string {
  return (
    '\nWARNING: \nName node has detected blocks with generation stamps in future.\n' +
    `Forcing exit from safemode will cause ${lengthBytes} byte(s) to be deleted.\n` +
    'If you are sure that the NameNode was started with the correct metadata files then you may proceed with ' +
    "'-safemode forceExit'\n"
  );
}

function summaryText(facts: Facts): string {
  const { stats, safeMode, replicated } = facts;
  const present = stats.used + stats.remaining;
  const lines = [
    ...(safeMode ? ['Safe mode is ON'] : []),
    ...(safeMode && replicated?.blocks_in_future ? [futureWarning(replicated.blocks_in_future)] : []),
    `Configured Capacity: ${formatBytesWithUnit(stats.capacity)}`,
    `Present Capacity: ${formatBytesWithUnit(present)}`,
    `DFS Remaining: ${formatBytesWithUnit(stats.remaining)}`,
    `DFS Used: ${formatBytesWithUnit(stats.used)}`,
    `DFS Used%: ${(present === 0 ? 0 : (stats.used / present) * 100).toFixed(2)}%`,
    ...blockLines(facts),
    ...(facts.problem === undefined ? repairLines(stats) : []),
    '',
    '-------------------------------------------------',
  ];
  return `${lines.join('\n')}\n`;
}

/** HDFS has no such section, so it is only shown during a repair. */
function repairLines(stats: GetFsStatsResponseProto): string[] {
  const { rfsRepairRemainingBytes: remainingBytes = 0, rfsRepairBytesPerSecond: rate = 0 } = stats;
  if (remainingBytes === 0) return [];
  return [
    'Repair:',
    `\tBytes to copy: ${formatBytesWithUnit(remainingBytes)}`,
    `\tBytes per second: ${formatBytesWithUnit(rate)}`,
    `\tEstimated time: ${stats.rfsRepairRemainingMs ? approximateDuration(stats.rfsRepairRemainingMs) : 'unknown'}`,
  ];
}

function blockLines({ replicated, erasureCoded, problem }: Facts): string[] {
  if (replicated === undefined || erasureCoded === undefined) return [`The blocks cannot be counted. ${problem}`];
  const priority = (count: number | undefined): string[] =>
    count === undefined ? [] : [`\tLow redundancy blocks with highest priority to recover: ${count}`];
  return [
    'Replicated Blocks:',
    `\tUnder replicated blocks: ${replicated.low_redundancy}`,
    `\tBlocks with corrupt replicas: ${replicated.corrupt_blocks}`,
    `\tMissing blocks: ${replicated.missing_blocks}`,
    `\tMissing blocks (with replication factor 1): ${replicated.missing_repl_one_blocks}`,
    ...priority(replicated.highest_prio_low_redundancy_blocks),
    `\tPending deletion blocks: ${replicated.pending_deletion_blocks}`,
    'Erasure Coded Block Groups: ',
    `\tLow redundancy block groups: ${erasureCoded.low_redundancy}`,
    `\tBlock groups with corrupt internal blocks: ${erasureCoded.corrupt_blocks}`,
    `\tMissing block groups: ${erasureCoded.missing_blocks}`,
    ...priority(erasureCoded.highest_prio_low_redundancy_blocks),
    `\tPending deletion blocks: ${erasureCoded.pending_deletion_blocks}`,
  ];
}

/** Empty lists are only shown if the user has asked for them. */
async function listsText(datanodes: readonly DatanodeList[], requested: boolean): Promise<string> {
  const nameOf = await lookUpHostNames(datanodes.flatMap(({ nodes }) => nodes));
  let text = '';
  for (const { title, nodes } of datanodes) {
    if (nodes.length === 0 && !requested) continue;
    text += `${title} datanodes (${nodes.length}):\n\n`;
    for (const node of nodes) text += `${formatDatanodeReport(node, nameOf(node.id.ipAddr))}\n\n`;
  }
  return text;
}
