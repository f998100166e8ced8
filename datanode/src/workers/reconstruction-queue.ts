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

/** Further orders are dropped. The namenode gives them again after a while. */
const MAX_WAITING = 256;

/**
 * Gives BlockECReconstructionCommands to workers, in their order and a few at a time (ErasureCodingWorker). An order without
 * targets asks for a check of the group's parity.
 */
export class ReconstructionQueue {
  readonly counters = { units: 0, bytes: 0, failed: 0, invalid: 0, parityChecks: 0, parityMismatches: 0 };
  readonly parity = new ParityFindings();
  private readonly service: PoolService;
  private readonly settings: ReconstructionSettings;
  private readonly throttles: { readonly reading: Float64Array; readonly writing: Float64Array };
  private readonly waiting: (() => Promise<void>)[] = [];
  private readonly stopped = new AbortController();
  private running = 0;

  constructor(service: PoolService, settings: ReconstructionSettings) {
    this.service = service;
    this.settings = settings;
    this.throttles = {
      reading: new Throttle(service.clock, settings.readBytesPerSecond).state,
      writing: new Throttle(service.clock, settings.writeBytesPerSecond).state,
    };
    setMaxListeners(settings.maxRunning, this.stopped.signal);
  }

  /** The number of orders that run or wait. */
  get pending(): number {
    return this.running + this.waiting.length;
  }

  add(info: BlockECReconstructionInfoProto): void {
    const { counters, log, store } = this.service;
    if (this.stopped.signal.aborted || this.waiting.length >= MAX_WAITING || info.block.poolId !== store.poolId) {
      log.info('an order to reconstruct a block group was dropped', { block: blockText(blockFromProto(info.block)) });
      return;
    }
    const isCheck = info.targetDnInfos.datanodes.length === 0;
    const { dataUnits } = policyFromMessage(info.ecPolicy);
    // A check must not keep the namenode from ordering reconstructions.
    const xmits = isCheck ? 0 : Math.max(1, Math.floor(dataUnits * this.settings.xmitsWeight));
    counters.add('reconstructionXmits', xmits);
    this.waiting.push(async () => {
      await this.carryOut(info);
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

  private async carryOut(info: BlockECReconstructionInfoProto): Promise<void> {
    const { workers, log } = this.service;
    const { signal } = this.stopped;
    const group = blockFromProto(info.block);
    try {
      const { progress, failure } = await workers.run(
        (worker, task) => worker.call('reconstruct', task, info, this.throttles),
        signal,
      );
      this.counters.units += progress.units;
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

  /** An internal block that is only suspected is not reported as corrupt, because that would have it deleted. */
  private noteParity(group: Block, { parity: result }: ReconstructionProgress): void {
    if (result === undefined || result.kind === 'incomplete') return;
    this.counters.parityChecks++;
    if (result.kind === 'consistent') {
      this.parity.consistent(group.blockId);
      return;
    }
    this.parity.mismatch(group.blockId, result.suspect);
    this.counters.parityMismatches++;
    const facts = { block: blockText(group), offset: result.offset, suspectedUnit: result.suspect };
    this.service.log.error('the parity of a block group does not match its data', facts);
  }
}
