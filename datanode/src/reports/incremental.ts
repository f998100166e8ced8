import type { BlockId } from '@rfs/base/ids';
import {
  type ReceivedDeletedBlockInfoProto,
  type StorageReceivedDeletedBlocksProto,
  DatanodeStorageProto_StorageState as StorageState,
} from '@rfs/protocol/messages';
import type { Volume } from '../store/index.js';
import { storageTypeToProto } from '../transfer/index.js';

/** The fields of a volume that reports need. */
export type ReportedVolume = Pick<Volume, 'storageId' | 'storageType'>;

/** Changes of replicas that one namenode does not know yet (IncrementalBlockReportManager). */
export class IncrementalReports {
  /**
   * By volume, then by block. For each block only the newest event counts, and events are in the order in which they
   * happened.
   */
  private readonly pending = new Map<ReportedVolume, Map<BlockId, ReceivedDeletedBlockInfoProto>>();

  get isEmpty(): boolean {
    return this.pending.size === 0;
  }

  /** The number of events. */
  get size(): number {
    let size = 0;
    for (const blocks of this.pending.values()) size += blocks.size;
    return size;
  }

  add(volume: ReportedVolume, info: ReceivedDeletedBlockInfoProto): void {
    let blocks = this.pending.get(volume);
    if (blocks === undefined) {
      blocks = new Map();
      this.pending.set(volume, blocks);
    }
    const blockId = info.block.blockId as BlockId;
    // The newest event of a block moves to the end, since it happened last.
    blocks.delete(blockId);
    blocks.set(blockId, info);
  }

  /**
   * Adds the current state of a replica. An equivalent pending event is kept, because it may carry a digest or a hint.
   */
  restate(volume: ReportedVolume, info: ReceivedDeletedBlockInfoProto): void {
    const event = this.pending.get(volume)?.get(info.block.blockId as BlockId);
    if (event?.status !== info.status || event.block.genStamp !== info.block.genStamp) this.add(volume, info);
  }

  /** Removes and returns all pending events. Later events belong to the next report. */
  take(): Map<ReportedVolume, ReceivedDeletedBlockInfoProto[]> {
    const taken = new Map<ReportedVolume, ReceivedDeletedBlockInfoProto[]>();
    for (const [volume, blocks] of this.pending) taken.set(volume, [...blocks.values()]);
    this.pending.clear();
    return taken;
  }

  /**
   * Adds the events again after their report could not be delivered. They come first, except for blocks with newer
   * events.
   */
  putBack(taken: ReadonlyMap<ReportedVolume, readonly ReceivedDeletedBlockInfoProto[]>): void {
    for (const [volume, infos] of taken) {
      const newer = this.pending.get(volume);
      const blocks = new Map(infos.map((info) => [info.block.blockId as BlockId, info]));
      for (const [blockId, info] of newer ?? []) {
        blocks.delete(blockId);
        blocks.set(blockId, info);
      }
      this.pending.set(volume, blocks);
    }
  }

  /** Drops the events of a failed volume. A namenode would conclude from them that the volume has recovered. */
  drop(volume: ReportedVolume): void {
    this.pending.delete(volume);
  }

  clear(): void {
    this.pending.clear();
  }
}

export function incrementalReportToProto(
  taken: ReadonlyMap<ReportedVolume, readonly ReceivedDeletedBlockInfoProto[]>,
): StorageReceivedDeletedBlocksProto[] {
  return [...taken].map(([volume, blocks]) => ({
    storageUuid: volume.storageId,
    blocks: [...blocks],
    storage: {
      storageUuid: volume.storageId,
      state: StorageState.NORMAL,
      storageType: storageTypeToProto(volume.storageType),
    },
  }));
}
