import { setMaxListeners } from 'node:events';
import type { BlockId } from '@rfs/base/ids';
import type { RfsPullProto } from '@rfs/protocol/messages';
import { type Block, blockText } from '../store/index.js';
import { blockFromProto, checkStorable } from '../transfer/index.js';
import type { PoolService } from './pool-service.js';

/** Additional pull commands fail. The default of dfs.namenode.replication.max-streams-hard-limit is lower. */
const MAX_PULLS = 64;

/** Dispatches RfsPullCommands to workers. */
export class PullQueue {
  readonly counters = { repairs: 0, copies: 0, failed: 0, fetchedBytes: 0, reusedBytes: 0, abandonedSources: 0 };
  private readonly service: PoolService;
  private readonly running = new Map<BlockId, Promise<void>>();
  private readonly stopped = new AbortController();

  constructor(service: PoolService) {
    this.service = service;
    setMaxListeners(MAX_PULLS, this.stopped.signal);
  }

  /**
   * Runs a pull, and resolves when it has succeeded or failed. Repeating the command for a running pull has no effect.
   */
  async add(command: RfsPullProto): Promise<void> {
    const block = blockFromProto(command.block);
    if (this.stopped.signal.aborted || this.running.has(block.blockId)) return;
    if (this.running.size >= MAX_PULLS || block.poolId !== this.service.store.poolId) {
      return this.fail(block, new Error('too many pulls are running, or the block is of another pool'));
    }
    const ended = this.execute(block, command);
    this.running.set(block.blockId, ended);
    await ended;
    this.running.delete(block.blockId);
  }

  /** Resolves when no pull uses the store any more. */
  async stop(): Promise<void> {
    this.stopped.abort();
    await Promise.all(this.running.values());
  }

  private async execute(block: Block, command: RfsPullProto): Promise<void> {
    const { counters, service } = this;
    const { signal } = this.stopped;
    const isRepair = service.store.view(block.blockId) !== null;
    service.counters.add('copies', 1);
    try {
      checkStorable(block);
      const { progress, failure } = await service.workers.run(
        (worker, task) => worker.call('pull', task, command),
        signal,
      );
      counters.fetchedBytes += progress.fetchedBytes;
      counters.reusedBytes += progress.reusedBytes;
      counters.abandonedSources += progress.abandonedSources;
      if (failure !== undefined) throw Object.assign(new Error(), failure);
      counters[isRepair ? 'repairs' : 'copies']++;
      const facts = { block: blockText(block), ...progress };
      if (isRepair) service.log.info('repaired a replica', facts);
      else service.log.debug('pulled a replica', facts);
    } catch (error) {
      if (!signal.aborted) this.fail(block, error);
    } finally {
      service.counters.add('copies', -1);
    }
  }

  private fail(block: Block, error: unknown): void {
    this.counters.failed++;
    this.service.log.warn('a replica could not be pulled, so the namenode will schedule a plain copy', {
      block: blockText(block),
      error,
    });
    this.service.pullFailed(block);
  }
}
