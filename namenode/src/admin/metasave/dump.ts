import { type BlockId, idToText } from '@rfs/base/ids';
import { escapeLine } from '@rfs/base/text';
import type { BlockInspection, BlockManager, Datanode, InspectedReplica, MetaSaveBlock } from '../../blocks/index.js';
import { pathOf, type StateMachine } from '../../namespace/index.js';
import type { TimeSlicedWork } from '../../runtime/index.js';
import { computeBlockHealth } from '../fsck/block-health.js';
import { formatMetaSaveDatanode } from './datanode-line.js';

/** The number of slots of the block map that one step checks. Each waiting block needs a lookup of its file. */
const SLOTS_PER_STEP = 200;
/** The maximum number of blocks that are listed for a datanode that must delete them. */
const NAMED_DELETIONS = 10_000;

export interface MetaSaveDumpDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly wallMinusMonotonicMs: number;
}

/**
 * Collects the waiting work of the block manager, in slices, and returns it as text in HDFS's format
 * (FSNamesystem.metaSave).
 */
export class MetaSaveDump implements TimeSlicedWork {
  private readonly deps: MetaSaveDumpDeps;
  private readonly done: (text: string) => void;
  private readonly levels: string[][] = [[], [], [], []];
  private readonly missing: string[] = [];
  private readonly postponed: string[] = [];
  private readonly pending: string[] = [];
  private readonly corrupt: string[] = [];
  private slot = 0;

  constructor(deps: MetaSaveDumpDeps, done: (text: string) => void) {
    this.deps = deps;
    this.done = done;
  }

  step(): boolean {
    this.slot = this.deps.blocks.scanForMetaSave(this.slot, SLOTS_PER_STEP, (block) => this.sort(block));
    if (this.slot >= 0) return false;
    this.done(this.text());
    return true;
  }

  private sort(reported: MetaSaveBlock): void {
    const { id, level, missing, scheduled, scheduledMs } = reported;
    const block = this.deps.blocks.inspect(id);
    if (block === undefined) return;
    if (missing) this.missing.push(this.blockLine(id, block));
    else if (level !== undefined) this.levels[level]?.push(this.blockLine(id, block));
    if (reported.postponed) this.postponed.push(this.blockLine(id, block));
    if (scheduled > 0) {
      const started = new Date(scheduledMs + this.deps.wallMinusMonotonicMs).toTimeString().slice(0, 8);
      this.pending.push(`${nameOf(id, block)} StartTime: ${started} NumReconstructInProgress: ${scheduled}`);
    }
    for (const replica of block.replicas) if (replica.corrupt) this.corrupt.push(corruptLine(id, block, replica));
  }

  private text(): string {
    const { blocks, machine, wallMinusMonotonicMs } = this.deps;
    const root = machine.tree.root();
    const inodes = root === undefined ? 0 : root.fileCount + root.directoryCount + 1;
    const count = blocks.blockCount;
    const waiting = this.levels.flat();
    const datanodes = blocks.datanodeReport('ALL').sort((a, b) => (a.uuid < b.uuid ? -1 : 1));
    const lines = [
      `${inodes} files and directories, ${count} blocks = ${inodes + count} total filesystem objects`,
      `Live Datanodes: ${blocks.datanodeReport('LIVE').length}`,
      `Dead Datanodes: ${blocks.datanodeReport('DEAD').length}`,
      `Metasave: Blocks waiting for reconstruction: ${waiting.length}`,
      ...waiting,
      `Metasave: Blocks currently missing: ${this.missing.length}`,
      ...this.missing,
      'Mis-replicated blocks that have been postponed:',
      ...this.postponed,
      `Metasave: Blocks being reconstructed: ${this.pending.length}`,
      ...this.pending,
      ...deletionLines(datanodes),
      'Corrupt Blocks:',
      ...this.corrupt,
      `Metasave: Number of datanodes: ${datanodes.length}`,
      ...datanodes.map((datanode) => formatMetaSaveDatanode(datanode, wallMinusMonotonicMs)),
    ];
    return `${lines.join('\n')}\n`;
  }

  /** BlockManager.dumpBlockMeta. */
  private blockLine(id: BlockId, block: BlockInspection): string {
    const owner = this.deps.machine.tree.byId(block.owner);
    const file = owner === undefined ? '[orphaned]' : escapeLine(pathOf(owner));
    const { numbers, minimum } = computeBlockHealth(
      this.deps.blocks,
      block.redundancy,
      block.lengthBytes,
      block.replicas,
    );
    const leaving = numbers.decommissioned + numbers.decommissioning;
    const missing = numbers.live + leaving >= minimum ? '' : ' MISSING';
    const counts =
      `(replicas: live: ${numbers.live} decommissioning and decommissioned: ${leaving} corrupt: ${numbers.corrupt} ` +
      `in excess: ${numbers.excess} maintenance mode: ${numbers.enteringMaintenance + numbers.inMaintenance})`;
    const places = block.replicas.map((replica) => ` ${replica.storage.datanode.name}${stateOf(replica)} : `);
    return `${file}: ${nameOf(id, block)}${missing} ${counts} ${places.join('')}`;
  }
}

/** InvalidateBlocks.dump. */
function deletionLines(datanodes: readonly Datanode[]): string[] {
  const deleting = datanodes.filter(({ invalidates }) => invalidates.size > 0);
  const count = deleting.reduce((sum, { invalidates }) => sum + invalidates.size, 0);
  const lists = deleting.flatMap((datanode) => {
    const { invalidates } = datanode;
    const named = invalidates.peek(NAMED_DELETIONS).map(({ id, stamp }) => `blk_${idToText(id)}_${stamp}`);
    const rest = invalidates.size - named.length;
    return [datanode.name, `${named.join(',')}${rest > 0 ? `,and ${rest} more` : ''}`];
  });
  return [`Metasave: Blocks ${count} waiting deletion from ${deleting.length} datanodes.`, ...lists];
}

function corruptLine(id: BlockId, block: BlockInspection, { storage, reason }: InspectedReplica): string {
  return [
    `Block=${nameOf(id, block)}`,
    `Size=${block.lengthBytes}`,
    `Node=${storage.datanode.name}`,
    `StorageID=${storage.id}`,
    `StorageState=${storage.health === 'READ_ONLY' ? 'READ_ONLY_SHARED' : storage.health}`,
    `TotalReplicas=${block.replicas.length}`,
    `Reason=${reason}`,
  ].join('\t');
}

function nameOf(id: BlockId, { stamp }: BlockInspection): string {
  return `blk_${idToText(id)}_${stamp}`;
}

function stateOf({ corrupt, storage }: InspectedReplica): string {
  const { datanode } = storage;
  const stale = storage.contentsStale ? ' (block deletions maybe out of date)' : '';
  if (corrupt) return `(corrupt)${stale}`;
  if (datanode.decommissioning) return `(decommissioned)${stale}`;
  return datanode.underMaintenance ? `(maintenance)${stale}` : stale;
}
