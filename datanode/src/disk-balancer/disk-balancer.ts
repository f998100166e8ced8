import { type Config, datanodeOptions as options } from '@rfs/base/config';
import { BandwidthThrottler } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { ScanPacer } from '../scanner/index.js';
import { formatBlock, type Volume } from '../store/index.js';
import { type MainThreadServices, moveBetweenVolumes } from '../workers/index.js';
import { areVolumesUnbalanced, chooseBalancingTargetVolume } from './plan.js';

/** The interval between checks while the volumes are balanced or cannot be balanced. */
const REST_MS = 60_000;
/** The disk balancer pauses after this many failed moves. */
const MAX_ERRORS = 5;
/** The syncs and renames of a move count as this many bytes, so that small replicas do not keep the disks busy. */
const MOVE_COST_BYTES = 256 * 1024;

export type DiskBalancerSettings = Readonly<ReturnType<typeof diskBalancerSettings>>;

/** Reads the settings of the disk balancer. */
export function diskBalancerSettings(config: Config) {
  return {
    enabled: config.get(options.diskBalancer),
    bytesPerSecond: config.get(options.diskBalancerMegabytes) * 1024 * 1024,
    /** A volume receives replicas while its utilization (0 to 1) is more than this below the mean of its storage type. */
    threshold: config.get(options.diskBalancerThreshold) / 100,
  };
}

/**
 * Fills a volume that is much emptier than the others of its storage type, one replica at a time. Unlike HDFS's
 * DiskBalancer it needs no plan from an operator, and it has no state: after a restart it simply resumes.
 */
export class DiskBalancer {
  movedBytes = 0;
  private readonly service: MainThreadServices;
  private readonly settings: DiskBalancerSettings;
  private readonly pacer: ScanPacer;
  private readonly throttle: BandwidthThrottler;
  /** The replica map shard to examine next. It rotates, so that unmovable replicas do not block the others. */
  private shard = 0;
  private running: Promise<void> | null = null;

  constructor(service: MainThreadServices, settings: DiskBalancerSettings) {
    this.service = service;
    this.settings = settings;
    this.pacer = new ScanPacer(service.clock);
    this.throttle = new BandwidthThrottler(service.clock, settings.bytesPerSecond);
  }

  /** True while a volume is underutilized. */
  get hasWork(): boolean {
    return this.settings.enabled && areVolumesUnbalanced(this.service.store.volumes, this.settings.threshold);
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Wakes the disk balancer after the set of volumes has changed. */
  wake(): void {
    this.pacer.wake();
  }

  /** Aborts the running move. */
  async stop(): Promise<void> {
    this.pacer.stop();
    await this.running;
  }

  /** Examines each replica at most once, and moves it if that improves the balance. Shared replicas are not moved. */
  async balance(): Promise<void> {
    const { store, log } = this.service;
    const before = this.movedBytes;
    let errors = 0;
    for (let left = store.finalizedShardCount; left > 0 && errors < MAX_ERRORS && this.shouldContinue; left--) {
      const blockIds: BlockId[] = [];
      store.walkFinalized(this.shard, ({ blockId }) => blockIds.push(blockId));
      this.shard = (this.shard + 1) % store.finalizedShardCount;
      for (const blockId of blockIds) {
        const view = store.view(blockId);
        if (view?.state !== 'FINALIZED' || view.volume.savings.isShared(blockId)) continue;
        const target = chooseBalancingTargetVolume(view, store.volumes, this.settings.threshold);
        if (target === undefined) continue;
        if (!(await this.move(blockId, target))) errors++;
        if (errors === MAX_ERRORS || !this.shouldContinue) break;
      }
      await new Promise<void>(store.files.endOfIteration);
    }
    const bytes = this.movedBytes - before;
    if (bytes > 0) log.info('moved replicas to emptier volumes', { bytes, isDone: !this.hasWork });
  }

  private get shouldContinue(): boolean {
    return !this.pacer.stopped && this.hasWork;
  }

  private async run(): Promise<void> {
    while (!this.pacer.stopped) {
      await this.pacer.rest(REST_MS);
      await this.balance();
    }
  }

  /** Resolves to false when the move has failed. */
  private async move(blockId: BlockId, { storageType, storageId, directory }: Volume): Promise<boolean> {
    const { store, log } = this.service;
    const { generationStamp, lengthBytes } = store.view(blockId)!;
    const block = { poolId: store.poolId, blockId, generationStamp, lengthBytes };
    const pace = { throttle: this.throttle, signal: this.pacer.signal };
    this.throttle.take(MOVE_COST_BYTES);
    try {
      await moveBetweenVolumes(this.service, block, { storageType, storageId, deleteHint: '', pace });
      this.movedBytes += lengthBytes;
      return true;
    } catch (error) {
      log.info('a replica was not moved to an emptier volume', { block: formatBlock(block), directory, error });
      return false;
    }
  }
}
