import { setMaxListeners } from 'node:events';
import { Throttle } from '@rfs/base/env';
import { policyFromMessage } from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { type Block, blockText } from '../store/index.js';
import { blockFromProto, type ReconstructionProgress } from '../transfer/index.js';
import { ParityFindings } from './parity-findings.js';
import type { PoolService } from './pool-service.js';

export interface ReconstructionSettings {
  readonly maxRunning: number;
  /** A reconstruction counts as this many copies for each internal block that it reads. */
  readonly xmitsWeight: number;
  readonly readBytesPerSecond: number;
  readonly writeBytesPerSecond: number;
}

/** Additional commands are dropped. The namenode reissues them later. */
const MAX_WAITING = 256;

/**
 * Dispatches BlockECReconstructionCommands to workers in order, with limited concurrency (ErasureCodingWorker). A
 * command without targets requests a parity check of the group.
 */
export class ReconstructionQueue {
  readonly counters = { internalBlocks: 0, bytes: 0, failed: 0, invalid: 0, parityChecks: 0, parityMismatches: 0 };
  readonly parity: ParityFindings;
  private readonly service: PoolService;
  private readonly settings: ReconstructionSettings;
  private readonly throttles: { readonly reading: Float64Array; readonly writing: Float64Array };
  private readonly waiting: (() => Promise<void>)[] = [];
  private readonly stopped = new AbortController();
  private running = 0;

  constructor(service: PoolService, settings: ReconstructionSettings) {
    this.service = service;
    this.settings = settings;
    this.parity = new ParityFindings(service.store, service.log);
    this.throttles = {
      reading: new Throttle(service.clock, settings.readBytesPerSecond).state,
      writing: new Throttle(service.clock, settings.writeBytesPerSecond).state,
    };
    setMaxListeners(settings.maxRunning, this.stopped.signal);
  }

  /** The number of running and queued commands. */
  get pending(): number {
    return this.running + this.waiting.length;
  }

  add(info: BlockECReconstructionInfoProto): void {
    const { counters, log, store } = this.service;
    if (this.stopped.signal.aborted || this.waiting.length >= MAX_WAITING || info.block.poolId !== store.poolId) {
      log.info('a command to reconstruct a block group was dropped', { block: blockText(blockFromProto(info.block)) });
      return;
    }
    const isCheck = info.targetDnInfos.datanodes.length === 0;
    const { dataUnits } = policyFromMessage(info.ecPolicy);
    // A parity check must not prevent the namenode from scheduling reconstructions.
    const xmits = isCheck ? 0 : Math.max(1, Math.floor(dataUnits * this.settings.xmitsWeight));
    counters.add('reconstructionXmits', xmits);
    this.waiting.push(async () => {
      await this.execute(info);
      counters.add('reconstructionXmits', -xmits);
    });
    if (this.running < this.settings.maxRunning) void this.work();
  }

  stop(): void {
    this.waiting.length = 0;
    this.stopped.abort();
  }

  private async work(): Promise<void> {
    this.running++;
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) await next();
    this.running--;
  }

  private async execute(info: BlockECReconstructionInfoProto): Promise<void> {
    const { workers, log } = this.service;
    const { signal } = this.stopped;
    const group = blockFromProto(info.block);
    try {
      const { progress, failure } = await workers.run(
        (worker, task) => worker.call('reconstruct', task, info, this.throttles),
        signal,
      );
      this.counters.internalBlocks += progress.internalBlocks;
      this.counters.bytes += progress.bytes;
      if (failure !== undefined) throw Object.assign(new Error(), failure);
      this.noteParity(group, progress);
    } catch (error) {
      if (signal.aborted) return;
      this.counters.failed++;
      if ((error as Error).name === 'InvalidDecodingError') this.counters.invalid++;
      log.warn('a block group could not be reconstructed', { block: blockText(group), error });
    }
  }

  /** A suspect internal block is not reported as corrupt, because the namenode would then delete it. */
  private noteParity(group: Block, { parity: result }: ReconstructionProgress): void {
    if (result === undefined || result.kind === 'incomplete') return;
    this.counters.parityChecks++;
    if (result.kind === 'consistent') {
      this.parity.consistent(group.blockId);
      return;
    }
    this.parity.mismatch(group.blockId, result.suspect);
    this.counters.parityMismatches++;
    const facts = { block: blockText(group), offset: result.offset, suspectedInternalBlock: result.suspect };
    this.service.log.error('the parity of a block group does not match its data', facts);
  }
}
