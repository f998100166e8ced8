import type { BlockId } from '@rfs/base/ids';
import type { RfsPullProto } from '@rfs/protocol/messages';
import { type Block, blockText, type Volume } from '../../store/index.js';
import { blockFromProto, checkStorable } from '../peers.js';
import type { TransferService } from '../service.js';
import { Pull } from './pull.js';

/** Further orders fail. The default of dfs.namenode.replication.max-streams-hard-limit is lower. */
const MAX_PULLS = 64;

/** Tells the namenodes how a pull has ended. A new replica is reported by the store. */
export interface PullListener {
  /** A replica that was here before is good now. */
  verified(block: Block, volume: Volume, digest: Uint8Array): void;
  pullFailed(block: Block): void;
}

/** Carries out RfsPullCommands. */
export class PullWorker {
  readonly counters = { repairs: 0, copies: 0, failed: 0, fetchedBytes: 0, reusedBytes: 0, holdersLeft: 0 };
  private readonly service: TransferService;
  private readonly listener: PullListener;
  private readonly running = new Map<BlockId, { readonly pull: Pull; readonly ended: Promise<void> }>();
  private isStopped = false;

  constructor(service: TransferService, listener: PullListener) {
    this.service = service;
    this.listener = listener;
  }

  /** Resolves when the pull has ended in any way. An order that is repeated while it runs has no effect. */
  async add(order: RfsPullProto): Promise<void> {
    const block = blockFromProto(order.block);
    if (this.isStopped || this.running.has(block.blockId)) return;
    if (this.running.size >= MAX_PULLS || block.poolId !== this.service.store.poolId) {
      return this.fail(block, new Error('too many pulls are running, or the block is of another pool'));
    }
    const pull = new Pull(this.service, order);
    const ended = this.carryOut(pull);
    this.running.set(block.blockId, { pull, ended });
    await ended;
    this.running.delete(block.blockId);
  }

  /** Resolves when no pull uses the store any more. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([...this.running.values()].flatMap(({ pull, ended }) => [pull.stop(), ended]));
  }

  private async carryOut(pull: Pull): Promise<void> {
    const { counters, service } = this;
    const { block, progress } = pull;
    const isRepair = service.store.view(block.blockId) !== null;
    service.counters.copies++;
    try {
      checkStorable(block);
      await pull.run((volume, digest) => {
        if (isRepair) this.listener.verified(block, volume, digest);
      });
      counters[isRepair ? 'repairs' : 'copies']++;
      const facts = { block: blockText(block), ...progress };
      if (isRepair) service.log.info('repaired a replica', facts);
      else service.log.debug('pulled a replica', facts);
    } catch (error) {
      if (!this.isStopped) this.fail(block, error);
    } finally {
      service.counters.copies--;
      counters.fetchedBytes += progress.fetchedBytes;
      counters.reusedBytes += progress.reusedBytes;
      counters.holdersLeft += progress.holdersLeft;
    }
  }

  private fail(block: Block, error: unknown): void {
    this.counters.failed++;
    this.service.log.warn('a replica could not be pulled, so the namenode will order a plain copy', {
      block: blockText(block),
      error,
    });
    this.listener.pullFailed(block);
  }
}
