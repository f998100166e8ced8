import { type ExtendedBlockProto, OpWriteBlockProto_BlockConstructionStage as Stage } from '@rfs/protocol/messages';
import { type Block, formatBlock, stateBeforeRecovery } from '../store/index.js';
import { blockFromProto, type ReplicaCopyCommand } from '../transfer/index.js';
import type { MainThreadServices } from './main-thread-services.js';

/** One block of a BlockCommand with the action TRANSFER. */
export interface TransferCommand
  extends Pick<ReplicaCopyCommand, 'targets' | 'targetStorageTypes' | 'targetStorageIds'> {
  readonly block: ExtendedBlockProto;
}

/** Sends a replica to other datanodes, on a worker. Resolves to false after a failure, which is logged. */
export async function runTransfer(
  service: MainThreadServices,
  command: TransferCommand,
  signal: AbortSignal,
): Promise<boolean> {
  const block = blockFromProto(command.block);
  const facts = { block: formatBlock(block), to: command.targets[0]?.id.ipAddr };
  try {
    if (command.targets.length === 0 || !canSend(service, block)) return false;
    const copy = { ...command, block, stage: Stage.PIPELINE_SETUP_CREATE, clientName: '' };
    await service.workers.run((worker, task) => worker.call('copy', task, copy), signal);
    service.log.debug('copied a replica', facts);
    return true;
  } catch (error) {
    if (!signal.aborted) service.log.warn('a replica could not be copied', { ...facts, error });
    return false;
  }
}

/**
 * Checks that the replica is the one that the namenode expects. A replica that is too short is reported as damaged
 * (DataNode.transferBlock).
 */
function canSend({ store, log, reportBad }: MainThreadServices, block: Block): boolean {
  const view = store.viewInPool(block);
  const state = stateBeforeRecovery(store.openReplica(block.blockId));
  if (view === null || state !== 'FINALIZED' || view.generationStamp !== block.generationStamp) {
    log.info('an invalid block cannot be sent', { block: formatBlock(block), state: view?.state });
    if (view !== null) store.events.reportAgain(view);
    return false;
  }
  if (view.lengthBytes >= block.lengthBytes) return true;
  reportBad(block, view.volume);
  return false;
}
