import { type BlockId, type GenerationStamp, idToText, isId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  BlockCommandProto_Action as Action,
  type BlockCommandProto,
  type BlockIdCommandProto,
  BlockIdCommandProto_Action as CacheAction,
  DatanodeCommandProto_Type as CommandType,
  type DatanodeCommandProto,
  type RecoveringBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
} from '@rfs/protocol/messages';
import type { ReplicaCache } from '../cache/index.js';
import { type Block, blockText, settledState } from '../store/index.js';
import type { PoolService, PullQueue, ReconstructionQueue } from '../workers/index.js';
import type { IssuerLookup } from './block-pool-service.js';
import type { AsyncDeleter } from './deletions.js';

/**
 * The maximum number of concurrent replications to other datanodes. The default of
 * dfs.namenode.replication.max-streams-hard-limit is lower.
 */
const MAX_COPIES = 64;

export interface CommandOptions {
  readonly service: PoolService;
  readonly deletions: AsyncDeleter;
  readonly reconstructions: ReconstructionQueue;
  readonly pulls: PullQueue;
  readonly cache: ReplicaCache;
  readonly recover: (command: RecoveringBlockProto, findIssuer: IssuerLookup) => Promise<void>;
  readonly log: Logger;
}

/**
 * Executes the commands of the active namenode (BPOfferService.processCommandFromActive). Callers do not wait for the
 * result.
 */
export class CommandProcessor {
  private readonly options: CommandOptions;

  constructor(options: CommandOptions) {
    this.options = options;
  }

  execute(command: DatanodeCommandProto, findIssuer: IssuerLookup): void {
    const { log, service, reconstructions, pulls } = this.options;
    switch (command.cmdType) {
      case CommandType.BlockCommand:
        if (command.blkCmd !== undefined) this.blockCommand(command.blkCmd);
        return;
      case CommandType.BlockIdCommand:
        if (command.blkIdCmd !== undefined) this.cacheCommand(command.blkIdCmd);
        return;
      case CommandType.BlockRecoveryCommand:
        for (const task of command.recoveryCmd?.blocks ?? []) void this.recover(task, findIssuer);
        return;
      case CommandType.BlockECReconstructionCommand:
        for (const task of command.blkECReconstructionCmd?.blockECReconstructioninfo ?? []) reconstructions.add(task);
        return;
      case CommandType.RfsPullCommand:
        for (const task of command.rfsPullCmd?.pulls ?? []) void pulls.add(task);
        return;
      case CommandType.BalancerBandwidthCommand:
        if ((command.balancerCmd?.bandwidth ?? 0) > 0)
          service.balancing.bytesPerSecond = command.balancerCmd!.bandwidth;
        return;
      default:
        // The other commands are for upgrades, which this datanode does not implement.
        log.debug('a command has no effect here', { command: command.cmdType });
    }
  }

  private isOwnPool(pool: string): boolean {
    const { service, log } = this.options;
    if (pool !== service.store.poolId) log.warn('a command for another block pool was ignored', { pool });
    return pool === service.store.poolId;
  }

  private cacheCommand({ action, blockPoolId, blockIds }: BlockIdCommandProto): void {
    const { service, cache } = this.options;
    if (!this.isOwnPool(blockPoolId)) return;
    for (const blockId of blockIds.filter(isId) as BlockId[]) {
      if (action === CacheAction.CACHE) void cache.cache(service, blockId);
      else cache.uncache(blockId);
    }
  }

  private blockCommand(command: BlockCommandProto): void {
    const { deletions } = this.options;
    if (!this.isOwnPool(command.blockPoolId)) return;
    if (command.action === Action.INVALIDATE) {
      for (const { blockId, genStamp } of command.blocks) {
        deletions.add(blockId as BlockId, genStamp as GenerationStamp, command.rfsTrash === true);
      }
      return;
    }
    if (command.action !== Action.TRANSFER) return;
    for (let i = 0; i < command.blocks.length; i++) void this.transfer(command, i);
  }

  private async transfer(command: BlockCommandProto, index: number): Promise<void> {
    const { service, log } = this.options;
    const wanted = command.blocks[index]!;
    const block: Block = {
      poolId: command.blockPoolId,
      blockId: wanted.blockId as BlockId,
      generationStamp: wanted.genStamp as GenerationStamp,
      lengthBytes: wanted.numBytes ?? 0,
    };
    const targets = command.targets[index]?.datanodes ?? [];
    if (targets.length === 0 || !this.canSend(block) || service.counters.copies >= MAX_COPIES) return;
    service.counters.add('copies', 1);
    try {
      const task = {
        block,
        targets,
        targetStorageTypes: command.targetStorageTypes[index]?.storageTypes ?? [],
        targetStorageIds: command.targetStorageUuids[index]?.storageUuids ?? [],
        stage: Stage.PIPELINE_SETUP_CREATE,
        clientName: '',
      };
      await service.workers.run((worker) => worker.call('copy', task));
      log.debug('copied a replica', { block: blockText(block), to: targets[0]?.id.ipAddr });
    } catch (error) {
      log.warn('a replica could not be copied', { block: blockText(block), to: targets[0]?.id.ipAddr, error });
    } finally {
      service.counters.add('copies', -1);
    }
  }

  /**
   * Checks that the replica is the one that the namenode expects. A replica that is too short is reported as damaged
   * (DataNode.transferBlock).
   */
  private canSend(block: Block): boolean {
    const { service, log } = this.options;
    const { store } = service;
    const view = store.viewInPool(block);
    const state = settledState(store.openReplica(block.blockId));
    if (view === null || state !== 'FINALIZED' || view.generationStamp !== block.generationStamp) {
      log.info('an invalid block cannot be sent', { block: blockText(block), state: view?.state });
      if (view !== null) store.events.reportAgain(view);
      return false;
    }
    if (view.lengthBytes >= block.lengthBytes) return true;
    service.reportBad(block, view.volume);
    return false;
  }

  private async recover(command: RecoveringBlockProto, findIssuer: IssuerLookup): Promise<void> {
    try {
      await this.options.recover(command, findIssuer);
    } catch (error) {
      this.options.log.warn('a block could not be recovered', { blockId: idToText(command.block.b.blockId), error });
    }
  }
}
