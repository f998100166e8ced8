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
} from '@rfs/protocol/messages';
import type { RpcCaller } from '@rfs/protocol/rpc';
import type { ReplicaCache } from '../cache/index.js';
import {
  type MainThreadServices,
  type ReconstructionDispatcher,
  type ReplicaPullDispatcher,
  runTransfer,
} from '../workers/index.js';
import type { AsyncDeleter } from './async-deleter.js';
import { type RepairLimits, RepairQueue, type RepairTask } from './repair-queue.js';

/** Finds the active namenode of the nameservice that issued a command; undefined while it has none. */
export type IssuingNamenodeLookup = () => RpcCaller | undefined;

export interface CommandProcessorOptions {
  readonly service: MainThreadServices;
  readonly deletions: AsyncDeleter;
  readonly reconstructions: ReconstructionDispatcher;
  readonly pulls: ReplicaPullDispatcher;
  readonly repairLimits: RepairLimits;
  readonly cache: ReplicaCache;
  readonly recover: (command: RecoveringBlockProto, findIssuer: IssuingNamenodeLookup) => Promise<void>;
  readonly log: Logger;
}

/**
 * Executes the commands of the active namenode (BPOfferService.processCommandFromActive). Callers do not wait for the
 * result.
 */
export class CommandProcessor {
  readonly repairs: RepairQueue;
  private readonly options: CommandProcessorOptions;

  constructor(options: CommandProcessorOptions) {
    const { store, counters } = options.service;
    this.options = options;
    this.repairs = new RepairQueue({
      ...options.repairLimits,
      run: (task, signal, done) => void this.repair(task, signal).then(done),
      volumeCount: () => store.volumes.length,
      onLoad: (gauge, change) => counters.add(gauge, change),
    });
  }

  execute(command: DatanodeCommandProto, findIssuer: IssuingNamenodeLookup, nameservice: string): void {
    const { log, service } = this.options;
    if (this.repairs.execute(nameservice, command)) return;
    switch (command.cmdType) {
      case CommandType.BlockCommand:
        if (command.blkCmd?.action === Action.INVALIDATE) this.invalidate(command.blkCmd);
        return;
      case CommandType.BlockIdCommand:
        if (command.blkIdCmd !== undefined) this.cacheCommand(command.blkIdCmd);
        return;
      case CommandType.BlockRecoveryCommand:
        for (const task of command.recoveryCmd?.blocks ?? []) void this.recover(task, findIssuer);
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

  private invalidate({ blockPoolId, blocks, rfsTrash }: BlockCommandProto): void {
    if (!this.isOwnPool(blockPoolId)) return;
    for (const { blockId, genStamp } of blocks)
      this.options.deletions.add(blockId as BlockId, genStamp as GenerationStamp, rfsTrash === true);
  }

  private async repair({ kind, command }: RepairTask, signal: AbortSignal): Promise<boolean> {
    const { service, pulls, reconstructions } = this.options;
    if (!this.isOwnPool(command.block.poolId)) return false;
    if (kind === 'transfer') return runTransfer(service, command, signal);
    return kind === 'pull' ? pulls.run(command, signal) : reconstructions.run(command, signal);
  }

  private async recover(command: RecoveringBlockProto, findIssuer: IssuingNamenodeLookup): Promise<void> {
    try {
      await this.options.recover(command, findIssuer);
    } catch (error) {
      this.options.log.warn('a block could not be recovered', { blockId: idToText(command.block.b.blockId), error });
    }
  }
}
