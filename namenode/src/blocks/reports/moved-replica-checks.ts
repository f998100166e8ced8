import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { MovedReplicaCheckBatch } from '../datanodes/commands.js';
import type { Datanode } from '../datanodes/datanode.js';
import { InvalidateBlocks } from '../datanodes/invalidate-blocks.js';
import type { BalancerMove } from '../map/block-changes.js';
import { type BlockMap, LOCATIONS_CONFIRMED_BIT, LOCATIONS_UNCONFIRMED_BIT } from '../map/block-map.js';

/** The maximum number of replicas of each kind in a batch. Reporting a batch takes a few milliseconds. */
const BATCH_REPLICAS = 1024;
/** Replica checks apply to any generation stamp. */
const ANY_STAMP = 0 as GenerationStamp;

interface Queue {
  readonly taken: InvalidateBlocks;
  readonly released: InvalidateBlocks;
  /** The earliest time at which the released replicas are sent, in monotonic ms. */
  releaseMs: number;
  /** The batch that awaits the datanode's response. */
  sent: MovedReplicaCheckBatch | undefined;
}

/** The pending requests to each datanode about replicas whose blocks have moved to another nameservice. */
export class MovedReplicaChecks {
  private readonly map: BlockMap;
  private readonly queues = new Map<Datanode, Queue>();
  /** The number of outstanding responses for each block. */
  private readonly awaited = new IdToIntMap();
  private readonly moves = new Map<BlockId, BalancerMove>();
  private lastBatchId = 0;

  constructor(map: BlockMap) {
    this.map = map;
  }

  /** The number of blocks with outstanding responses. */
  get unconfirmedBlocks(): number {
    return this.awaited.size;
  }

  has(datanode: Datanode): boolean {
    return this.queues.has(datanode);
  }

  /** The datanodes with pending checks. */
  datanodes(): IterableIterator<Datanode> {
    return this.queues.keys();
  }

  /**
   * Requests the current state of a replica from a datanode. The block at `slot` is HINTED until the datanode responds.
   * @param deleteHint the datanode whose replica is deleted first if the block then has excess replicas
   */
  request(slot: number, datanode: Datanode, replica: BlockId, deleteHint?: Datanode): void {
    const block = this.map.idOf(slot);
    this.queueOf(datanode).taken.push(replica, ANY_STAMP);
    this.awaited.set(block, Math.max(this.awaited.get(block), 0) + 1);
    this.map.setOrigin(slot, LOCATIONS_UNCONFIRMED_BIT);
    if (deleteHint !== undefined) this.moves.set(block, { added: datanode, source: deleteHint });
  }

  /** Queues a notification, sent no earlier than `fromMs` (monotonic), that the replica's block has left this map. */
  release(datanode: Datanode, replica: BlockId, fromMs: number): void {
    const queue = this.queueOf(datanode);
    if (queue.released.size === 0) queue.releaseMs = fromMs;
    queue.released.push(replica, ANY_STAMP);
  }

  /** The batch to send to the datanode; undefined if there is none. */
  batchOf(datanode: Datanode, nowMs: number): MovedReplicaCheckBatch | undefined {
    const queue = this.queues.get(datanode);
    if (queue === undefined || queue.sent !== undefined) return queue?.sent;
    const taken = shift(queue.taken);
    const released = nowMs < queue.releaseMs ? [] : shift(queue.released);
    if (taken.length + released.length > 0) queue.sent = { id: ++this.lastBatchId, taken, released };
    return queue.sent;
  }

  /**
   * Completes a batch, ignoring duplicate responses. A block without outstanding responses is confirmed.
   */
  onResponse(datanode: Datanode, batchId: number): void {
    const queue = this.queues.get(datanode);
    if (queue?.sent?.id !== batchId) return;
    const { taken } = queue.sent;
    queue.sent = undefined;
    if (queue.taken.size + queue.released.size === 0) this.queues.delete(datanode);
    for (const replica of taken) {
      const block = owningBlockId(replica);
      const left = this.awaited.delete(block) - 1;
      if (left > 0) {
        this.awaited.set(block, left);
        continue;
      }
      const move = this.moves.get(block);
      this.moves.delete(block);
      const slot = this.map.slotOf(block);
      if (slot < 0 || !this.map.isHinted(slot)) continue;
      this.map.setOrigin(slot, LOCATIONS_CONFIRMED_BIT);
      this.map.changes.add(slot, move);
    }
  }

  private queueOf(datanode: Datanode): Queue {
    let queue = this.queues.get(datanode);
    if (queue === undefined) {
      queue = { taken: new InvalidateBlocks(), released: new InvalidateBlocks(), releaseMs: 0, sent: undefined };
      this.queues.set(datanode, queue);
    }
    return queue;
  }
}

function shift(queue: InvalidateBlocks): BlockId[] {
  const ids: BlockId[] = [];
  while (ids.length < BATCH_REPLICAS && queue.shift()) ids.push(queue.id);
  return ids;
}
