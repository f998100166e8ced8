import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { BlockManager, Datanode } from '../../blocks/index.js';
import type { StorageRef } from '../../namespace/index.js';
import { EXCLUSION_EXPIRY_MS } from './returning-datanodes.js';

/** Beyond this number, the files whose pipelines were recovered longest ago are forgotten. */
const MAX_FILES = 10_000;

/**
 * The datanodes that the pipelines of each file have lost lately. A client excludes one from its next blocks only after a
 * failed setup, so without this a frozen datanode costs a writer a second timeout. Only the leader's memory has them.
 */
export class DroppedDatanodes {
  private readonly blocks: BlockManager;
  private readonly clock: Clock;
  /** By the id of the file. The times are monotonic, in ms. */
  private readonly byFile = new LruCache<number, readonly { readonly uuid: string; readonly untilMs: number }[]>(
    MAX_FILES,
  );

  constructor(blocks: BlockManager, clock: Clock) {
    this.blocks = blocks;
    this.clock = clock;
  }

  /** Records that a recovery has replaced the pipeline `before` by `after`. */
  record(fileId: number, before: readonly StorageRef[], after: readonly StorageRef[]): void {
    const nowMs = this.clock.monotonicMs();
    const isIn = (pipeline: readonly StorageRef[], uuid: string): boolean =>
      pipeline.some(({ datanodeUuid }) => datanodeUuid === uuid);
    const earlier = this.byFile.get(fileId)?.filter(({ uuid, untilMs }) => untilMs > nowMs && !isIn(after, uuid)) ?? [];
    const lost = before
      .filter(({ datanodeUuid }) => !isIn(after, datanodeUuid))
      .map(({ datanodeUuid }) => ({ uuid: datanodeUuid, untilMs: nowMs + EXCLUSION_EXPIRY_MS }));
    this.byFile.set(fileId, [...earlier, ...lost]);
  }

  /** The registered datanodes that a new block of the file should avoid. */
  of(fileId: number): readonly Datanode[] {
    const dropped = this.byFile.get(fileId);
    if (dropped === undefined) return NONE;
    const nowMs = this.clock.monotonicMs();
    return dropped.flatMap(({ uuid, untilMs }) => (untilMs > nowMs ? (this.blocks.datanodes.get(uuid) ?? []) : []));
  }
}

const NONE: readonly Datanode[] = [];
