import { BandwidthThrottler } from '@rfs/base/env';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { type Block, formatBlock } from '../store/index.js';
import { blockFromProto, type ReconstructionProgress } from '../transfer/index.js';
import type { MainThreadServices } from './main-thread-services.js';
import { ParityCheckResults } from './parity-check-results.js';

export interface ReconstructionSettings {
  readonly readBytesPerSecond: number;
  readonly writeBytesPerSecond: number;
}

/**
 * Dispatches BlockECReconstructionCommands to workers (ErasureCodingWorker). A command without targets requests a
 * parity check of the group.
 */
export class ReconstructionDispatcher {
  readonly counters = { internalBlocks: 0, bytes: 0, failed: 0, invalid: 0, parityChecks: 0, parityMismatches: 0 };
  readonly parity: ParityCheckResults;
  private readonly service: MainThreadServices;
  private readonly throttles: { readonly reading: Float64Array; readonly writing: Float64Array };

  constructor(service: MainThreadServices, settings: ReconstructionSettings) {
    this.service = service;
    this.parity = new ParityCheckResults(service.store, service.log);
    this.throttles = {
      reading: new BandwidthThrottler(service.clock, settings.readBytesPerSecond).state,
      writing: new BandwidthThrottler(service.clock, settings.writeBytesPerSecond).state,
    };
  }

  /** Runs a command. Resolves to false after a failure, which is logged. */
  async run(info: BlockECReconstructionInfoProto, signal: AbortSignal): Promise<boolean> {
    const { workers, log } = this.service;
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
      return true;
    } catch (error) {
      if (signal.aborted) return false;
      this.counters.failed++;
      if ((error as Error).name === 'InvalidDecodingError') this.counters.invalid++;
      log.warn('a block group could not be reconstructed', { block: formatBlock(group), error });
      return false;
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
    const facts = { block: formatBlock(group), offset: result.offset, suspectedInternalBlock: result.suspect };
    this.service.log.error('the parity of a block group does not match its data', facts);
  }
}
