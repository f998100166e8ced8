import type { RfsPullProto } from '@rfs/protocol/messages';
import { formatBlock } from '../store/index.js';
import { blockFromProto, checkBlockIdAndStamps } from '../transfer/index.js';
import type { MainThreadServices } from './main-thread-services.js';

/** Dispatches RfsPullCommands to workers. */
export class ReplicaPullDispatcher {
  readonly counters = { repairs: 0, copies: 0, failed: 0, fetchedBytes: 0, reusedBytes: 0, abandonedSources: 0 };
  private readonly service: MainThreadServices;

  constructor(service: MainThreadServices) {
    this.service = service;
  }

  /** Runs a pull. Resolves to false after a failure, which is logged. */
  async run(command: RfsPullProto, signal: AbortSignal): Promise<boolean> {
    const { counters, service } = this;
    const block = blockFromProto(command.block);
    const isRepair = service.store.view(block.blockId) !== null;
    try {
      checkBlockIdAndStamps(block);
      const { progress, failure } = await service.workers.run(
        (worker, task) => worker.call('pull', task, command),
        signal,
      );
      counters.fetchedBytes += progress.fetchedBytes;
      counters.reusedBytes += progress.reusedBytes;
      counters.abandonedSources += progress.abandonedSources;
      if (failure !== undefined) throw Object.assign(new Error(), failure);
      counters[isRepair ? 'repairs' : 'copies']++;
      const facts = { block: formatBlock(block), ...progress };
      if (isRepair) service.log.info('repaired a replica', facts);
      else service.log.debug('pulled a replica', facts);
      return true;
    } catch (error) {
      if (signal.aborted) return false;
      counters.failed++;
      service.log.warn('a replica could not be pulled, so the namenode will schedule a plain copy', {
        block: formatBlock(block),
        error,
      });
      return false;
    }
  }
}
