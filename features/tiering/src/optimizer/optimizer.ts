import { LruCache } from '@rfs/base/collections';
import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { BlockPinned, type NamenodeConnector, type WalkedFile } from '@rfs/client/data-movement';
import type { Compression, StorageSettings } from '@rfs/protocol/attributes';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  RfsCodecProto as Codec,
  type DatanodeInfoProto,
  RfsRewriteOutcomeProto as Outcome,
  type RfsRewriteResponseProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { chooseMoveTarget } from '../mover.js';
import { DedupOriginalIndex, deduplicationKey } from './duplicates.js';
import { StorageSettingsResolver } from './settings.js';
import { type LocatedFile, ReplicaStorageInspector, type StoredBlock, type StoredReplica } from './stored-blocks.js';

/** What a pass has done, in replicas. */
export interface OptimizerCounts {
  compressed: number;
  decompressed: number;
  shared: number;
  /** Replicas moved to a datanode that stores an identical block. */
  moved: number;
}

const CODECS = { lz4: Codec.LZ4, none: Codec.NONE } as const;
/** The originals of one file's blocks are mostly in few files. */
const CACHED_FILES = 16;
/** A step also fails when another pass, or the namenode, is moving the same replica. */
const RETRY_PAUSES_MS = [500, 2000, 8000];
/**
 * After this many files have failed despite retries, the remaining files get one attempt. Otherwise a full disk would
 * stall the pass.
 */
const MAX_RETRIED_FAILURES = 8;

/**
 * One pass that compresses and deduplicates replicas according to their files' storage settings. Call `index` for all
 * files, and then `optimize`. Each step is atomic and verified on the datanode, so a pass can be stopped or run
 * concurrently with another.
 */
export class StorageOptimizer {
  readonly counts: OptimizerCounts = { compressed: 0, decompressed: 0, shared: 0, moved: 0 };
  private readonly connector: NamenodeConnector;
  private readonly stop: AbortSignal;
  private readonly settings: StorageSettingsResolver;
  private readonly stored: ReplicaStorageInspector;
  private readonly originals: DedupOriginalIndex;
  private readonly originalFiles = new LruCache<number, LocatedFile>(CACHED_FILES);
  private failedFiles = 0;

  constructor(connector: NamenodeConnector, stop: AbortSignal) {
    this.connector = connector;
    this.stop = stop;
    this.settings = new StorageSettingsResolver(connector.namenodes);
    this.stored = new ReplicaStorageInspector(connector);
    this.originals = new DedupOriginalIndex(connector.random);
  }

  /** Why work may be left although no file has failed. */
  get problems(): string[] {
    const full = 'There are too many distinct blocks for one pass. Run "rfs storage optimize" for smaller directories';
    return [...this.stored.silent.values(), ...(this.originals.isFull ? [full] : [])];
  }

  /** Remembers the blocks of a file that wants deduplication. Throws FailureError. */
  async index({ path, status }: WalkedFile): Promise<void> {
    this.stop.throwIfAborted();
    const { compression, dedup } = await this.settings.of(path);
    const file = dedup ? await this.stored.locate(status.fileId) : undefined;
    if (file === undefined) return;
    for (const block of await this.stored.describe(file)) {
      const key = deduplicationKey(file.status, compression, block);
      if (key !== undefined) this.originals.offer(key, file.status, block);
    }
  }

  /** Optimizes the complete blocks of a file, and reports their lengths to `advance`. Throws FailureError. */
  async optimize({ path, status }: WalkedFile, advance: (bytes: number) => void = () => undefined): Promise<void> {
    this.stop.throwIfAborted();
    const settings = await this.settings.of(path);
    if (!settings.dedup && settings.compression === undefined) return advance(status.length);
    let reportedBytes = 0;
    const reached = (share: number): void => {
      advance(Math.max(0, share * status.length - reportedBytes));
      reportedBytes = Math.max(reportedBytes, share * status.length);
    };
    for (let attempt = 0; ; attempt++) {
      const failed = await this.attempt(status.fileId, settings, reached);
      const pauseMs = this.failedFiles < MAX_RETRIED_FAILURES ? RETRY_PAUSES_MS[attempt] : undefined;
      if (failed === undefined) return;
      if (pauseMs === undefined) {
        this.failedFiles++;
        throw failed;
      }
      await pause(this.connector.clock, pauseMs);
      this.originalFiles.clear();
    }
  }

  /** Continues after a block fails, and returns the first error. */
  private async attempt(
    fileId: number | undefined,
    { compression, dedup }: StorageSettings,
    reached: (share: number) => void,
  ): Promise<FailureError | undefined> {
    this.stop.throwIfAborted();
    const file = await this.stored.locate(fileId);
    if (file === undefined) return undefined;
    let failed: FailureError | undefined;
    for (const block of await this.stored.describe(file)) {
      try {
        const key = dedup ? deduplicationKey(file.status, compression, block) : undefined;
        const original = key === undefined ? undefined : await this.originalOf(key, block, compression);
        await this.recode(original === undefined ? block.replicas : await this.share(block, original), compression);
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        failed ??= error;
      }
      reached((block.position + 1) / file.blocks.length);
    }
    return failed;
  }

  /**
   * The original with the same sharing key, recompressed with the wanted codec if necessary; undefined if there is
   * none.
   */
  private async originalOf(
    key: string,
    { block }: StoredBlock,
    compression: Compression | undefined,
  ): Promise<StoredBlock | undefined> {
    const place = this.originals.of(key);
    if (place === undefined) return undefined;
    const file = this.originalFiles.get(place.fileId) ?? (await this.stored.locate(place.fileId));
    if (file === undefined) return undefined;
    this.originalFiles.set(place.fileId, file);
    if (file.blocks[place.position]?.[0]?.block.blockId === block.blockId) return undefined;
    const describe = async () => (await this.stored.describe(file, [place.position]))[0];
    const original = await describe();
    if (original === undefined || deduplicationKey(file.status, compression, original) !== key) return undefined;
    return (await this.recode(original.replicas, compression)) ? describe() : original;
  }

  /** Makes each replica share the data file of a replica of the original. Returns the replicas without a partner. */
  private async share({ block, replicas, holders }: StoredBlock, original: StoredBlock): Promise<StoredReplica[]> {
    const places = [...holders];
    const alone: StoredReplica[] = [];
    for (const replica of replicas) {
      const partner = findDedupPartnerReplica(replica, original.replicas, places);
      if (partner === undefined) {
        alone.push(replica);
        continue;
      }
      if (!isSameNode(partner.node, replica.node)) {
        if (!(await this.move(replica, partner.node))) {
          alone.push(replica);
          continue;
        }
        places[places.indexOf(replica.node)] = partner.node;
      } else if (partner.stored.fileId === replica.stored.fileId) continue;
      const { id } = partner.node;
      const outcome = await this.pollUntilDone(() =>
        this.connector.callDatanode(id, 'rfsShareReplica', { block, source: original.block }),
      );
      if (outcome === Outcome.UNSHAREABLE) {
        alone.push({ ...replica, node: partner.node });
        continue;
      }
      if (outcome !== Outcome.DONE) {
        const blocks = `blk_${block.blockId} and blk_${original.block.blockId}`;
        throw refusalError('IOException', `${blocks} differ on ${id.ipAddr}:${id.xferPort}. Run rfs fsck`);
      }
      this.counts.shared++;
    }
    return alone;
  }

  /** Returns false when the replica is pinned, because its writer has favored the datanode. */
  private async move(
    { block, node, type = StorageTypeProto.DISK }: StoredReplica,
    target: DatanodeInfoProto,
  ): Promise<boolean> {
    this.stop.throwIfAborted();
    const move = { block, source: node, proxy: node, target, storageType: type, movesShared: true };
    try {
      await this.connector.replace(move, { moveTimeoutMs: 0, stop: this.stop });
    } catch (error) {
      if (error instanceof BlockPinned) return false;
      throw error;
    }
    this.counts.moved++;
    return true;
  }

  /** Returns true if a replica had another codec. */
  private async recode(replicas: readonly StoredReplica[], compression: Compression | undefined): Promise<boolean> {
    if (compression === undefined) return false;
    const codec = CODECS[compression];
    const pending = replicas.filter(
      ({ stored }) => stored.codec !== codec && (codec === Codec.NONE || !stored.incompressible),
    );
    const recodeOne = async ({ node, block }: StoredReplica): Promise<void> => {
      const outcome = await this.pollUntilDone(() =>
        this.connector.callDatanode(node.id, 'rfsSetCodec', { block, codec }),
      );
      if (outcome === Outcome.DONE) this.counts[codec === Codec.NONE ? 'decompressed' : 'compressed']++;
    };
    for (const end of await Promise.allSettled(pending.map(recodeOne))) if (end.status === 'rejected') throw end.reason;
    return pending.length > 0;
  }

  /** Repeats a request until the datanode has carried it out. */
  private async pollUntilDone(sendRequest: () => Promise<RfsRewriteResponseProto>): Promise<Outcome> {
    for (;;) {
      this.stop.throwIfAborted();
      const { outcome } = await sendRequest();
      if (outcome !== Outcome.RUNNING) return outcome;
    }
  }
}

function isSameNode(a: DatanodeInfoProto, b: DatanodeInfoProto): boolean {
  return a.id.datanodeUuid === b.id.datanodeUuid;
}

/**
 * The original's replica on the same datanode, or else one to which the replica can move as the mover would move it. So the
 * block stays on distinct datanodes, and on two racks if it is.
 */
export function findDedupPartnerReplica(
  { node, type, stored }: StoredReplica,
  originals: readonly StoredReplica[],
  holders: readonly DatanodeInfoProto[],
): StoredReplica | undefined {
  // Without a digest, the datanode is Apache's, or has yet to read the replica.
  if (stored.digest === undefined) return undefined;
  const usable = originals.filter((each) => each.type === type && each.stored.digest !== undefined);
  const beside = usable.find((each) => isSameNode(each.node, node));
  if (beside !== undefined) return beside;
  const inService = usable.filter((each) => !each.node.adminState).map((each) => ({ info: each.node, each }));
  return chooseMoveTarget(inService, node, holders, false)?.each;
}
