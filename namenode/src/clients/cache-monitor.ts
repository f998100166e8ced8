import type { Clock, Random } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { ecPolicyFromProto, internalBlockBytes, internalBlockId } from '@rfs/protocol/erasure-coding';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import {
  HdfsFileStatusProto_FileType as FileType,
  type HdfsFileStatusProto,
  type LocatedBlocksProto,
} from '@rfs/protocol/messages';
import type { ClientService, ResponseOf } from '@rfs/protocol/service';
import { type BlockManager, CacheReplicationPlan, cacheMemoryBytesOf, type Datanode } from '../blocks/index.js';
import {
  Access,
  type CacheDirectiveRecord,
  type Caller,
  cacheDirectiveCounters,
  cacheDirectives,
  findCachePool,
  type StateMachine,
} from '../namespace/index.js';
import { runTask, type Task, waitForCallback } from '../runtime/index.js';
import type { CachingConfig } from './config.js';
import { internalCallContext } from './internal-call.js';

export interface CacheMonitorDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  /** The ClientProtocol service for the whole namespace. */
  readonly service: () => ClientService;
  readonly superuser: string;
  readonly isLeading: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly defer: (action: () => void) => void;
  readonly logger: Pick<Logger, 'warn'>;
}

/** What a directive or a pool needs and has. Bytes count once for each cached replica. */
export interface CacheDirectiveStats {
  bytesNeeded: number;
  bytesCached: number;
  filesNeeded: number;
  filesCached: number;
}

export const emptyCacheDirectiveStats = (): CacheDirectiveStats => ({
  bytesNeeded: 0,
  bytesCached: 0,
  filesNeeded: 0,
  filesCached: 0,
});

/** The cost of a pool in a rescan, besides the bytes that it needs. */
interface PoolCost {
  /** The entries that were listed. */
  entries: number;
  /** The memory that only fills up the last pages of its files. */
  paddingBytes: number;
}

/** The result of a rescan. */
class Usage {
  readonly ofDirectives = new Map<number, CacheDirectiveStats>();
  readonly ofPools = new Map<string, CacheDirectiveStats>();
  readonly total = emptyCacheDirectiveStats();
  readonly costs = new Map<string, PoolCost>();
}

/**
 * After these refusals of a listing, the content of the path is unknown. After any other, there is nothing to cache.
 */
const TRANSIENT = new Set(['RetriableException', 'StandbyException', 'SafeModeException', 'ConnectException']);
const MAX_WAITING_CALLS = 10_000;
/** Rescans that no call waits for take at most a tenth of the time. */
const REST_FACTOR = 9;
/** If a rescan takes longer than this, calls no longer trigger rescans and use the last result. */
const MAX_AWAITED_RESCAN_MS = 1000;
/** The padding in a pool may be as large as its limit, and at least this. Otherwise tiny files lock 4,096 times the limit. */
const MIN_PADDING_BYTES = 1 << 20;
const NOT_LEADING = failure('StandbyException', 'This namenode is no longer the leader');

/**
 * Finds and counts the blocks that the cache directives cover, and sends cache commands to datanodes
 * (CacheReplicationMonitor). It runs on the leader of the root nameservice and lists paths as a client does, so they
 * may be in a snapshot, another nameservice or a remote store. All its state is derived from the directives and the
 * datanodes' cache reports.
 */
export class CacheMonitor {
  /** From the last rescan. Empty on a node that does not lead. */
  usage = new Usage();
  private readonly deps: CacheMonitorDeps;
  private readonly config: CachingConfig;
  /** True if the directives have changed since the latest rescan began. */
  private isOutdated = true;
  private isRunning = false;
  private isClosed = false;
  /** The calls that wait for the running rescan, and for the one after it. */
  private waiting: (() => void)[] = [];
  private waitingForNext: (() => void)[] = [];
  private seenReports = 0;
  /** The earliest and the latest time for the next rescan, in monotonic ms. */
  private restUntilMs = 0;
  private dueMs = 0;
  private lastRescanMs = 0;
  private lastProblem = '';

  constructor(deps: CacheMonitorDeps, config: CachingConfig) {
    this.deps = deps;
    this.config = config;
  }

  /** For metrics. */
  get totals(): CacheDirectiveStats & { readonly directives: number } {
    return { ...this.usage.total, directives: cacheDirectiveCounters(this.deps.machine.tree.store).count };
  }

  /** Must be called every few seconds. */
  tick(): void {
    const { blocks, clock } = this.deps;
    if (!this.isInCharge) {
      this.isOutdated = true;
      if (this.usage.ofPools.size > 0) this.usage = new Usage();
      return;
    }
    const nowMs = clock.monotonicMs();
    const hasChanges = this.isOutdated || blocks.datanodeHandler.changedCacheReports !== this.seenReports;
    if (!this.isRunning && nowMs >= (hasChanges ? this.restUntilMs : this.dueMs)) this.start();
  }

  /** Called when a pool or a directive has changed. */
  changed(): void {
    this.isOutdated = true;
  }

  close(): void {
    this.isClosed = true;
  }

  /** Waits until `usage` has all changes so far, or a rescan has failed (waitForRescanIfNeeded), unless rescans are slow. */
  *whenCurrent(): Task<void> {
    if (!this.isInCharge || !(this.isOutdated || this.isRunning) || this.lastRescanMs > MAX_AWAITED_RESCAN_MS) return;
    const queue = this.isOutdated ? this.waitingForNext : this.waiting;
    if (queue.length >= MAX_WAITING_CALLS) {
      throw refusalError('RetriableException', 'Too many calls are waiting for a rescan of the cache directives');
    }
    yield* waitForCallback<void>((done) => {
      queue.push(done);
      if (!this.isRunning) this.start();
    });
  }

  /** The bytes of one replica of all that a directive for `path` would cache. */
  *bytesAt(path: string): Task<number> {
    let bytes = 0;
    yield* this.eachFile(path, { entries: 0 }, ({ length }) => {
      bytes += length;
    });
    return bytes;
  }

  /** Throws AccessControlException unless the caller may read at the path, or nothing is there. */
  *checkReadable(path: string, { user, groups }: Caller, address: string): Task<void> {
    const context = { ...internalCallContext(user, address), groups };
    const refusal = yield* waitForCallback<Failure | undefined>((done) =>
      this.deps
        .service()
        .call('checkAccess', { path, mode: Access.READ }, context, { reply: () => done(undefined), fail: done }),
    );
    if (refusal?.code === 'AccessControlException' || (refusal && TRANSIENT.has(refusal.code)))
      throw new FailureError(refusal);
  }

  private get isInCharge(): boolean {
    const { machine, isLeading } = this.deps;
    return (
      this.config.enabled && !this.isClosed && isLeading() && (machine.federation?.self ?? ROOT_GROUP) === ROOT_GROUP
    );
  }

  private start(): void {
    const { blocks, clock } = this.deps;
    const startedMs = clock.monotonicMs();
    this.isRunning = true;
    this.isOutdated = false;
    this.seenReports = blocks.datanodeHandler.changedCacheReports;
    this.waiting = this.waitingForNext;
    this.waitingForNext = [];
    runTask(this.rescan(), (hasIssuedCommands) => {
      const nowMs = clock.monotonicMs();
      this.lastRescanMs = nowMs - startedMs;
      this.restUntilMs = nowMs + Math.min(REST_FACTOR * this.lastRescanMs, this.config.rescanMs);
      this.dueMs = hasIssuedCommands === true ? nowMs + this.config.rescanMs : this.restUntilMs;
      this.noteProblem(isFailure(hasIssuedCommands) && this.isInCharge ? hasIssuedCommands.message : '');
      this.isRunning = false;
      for (const done of this.waiting.splice(0)) done();
      if (this.waitingForNext.length > 0 && !this.isRunning) this.start();
    });
  }

  private noteProblem(reason: string): void {
    if (reason !== '' && reason !== this.lastProblem && !this.deps.blocks.safeMode.startup) {
      this.deps.logger.warn('the paths of the cache directives cannot be listed, so the cache stays as it is', {
        reason,
      });
    }
    this.lastProblem = reason;
  }

  /** Returns false if it was too early to send commands. */
  private *rescan(): Task<boolean> {
    const { machine, blocks, clock, random } = this.deps;
    // Otherwise replicas would be uncached only because their locations are not known yet.
    const knowsLocations = blocks.isPopulatingQueues;
    const plan = new CacheReplicationPlan(random, clock.monotonicMs());
    const usage = new Usage();
    const after = (id: number) => cacheDirectives(machine.tree.store, id, 1)[0];
    for (let directive = after(0); directive !== undefined; directive = after(directive.id)) {
      if (isCacheDirectiveExpired(directive, clock.nowMs())) yield* this.defer();
      else yield* this.scanDirective(directive, plan, usage);
    }
    this.usage = usage;
    if (!knowsLocations) return false;
    for (const datanode of [...blocks.datanodes.all()]) {
      if (datanode.cache.reported.length > 0) yield* this.defer();
      plan.schedule(datanode);
    }
    return true;
  }

  private *scanDirective(
    { id, path, pool, replication }: CacheDirectiveRecord,
    plan: CacheReplicationPlan,
    usage: Usage,
  ) {
    const limitBytes = findCachePool(this.deps.machine.tree.store, pool)?.limitBytes ?? 0;
    const own = emptyCacheDirectiveStats();
    const ofPool = usage.ofPools.get(pool) ?? emptyCacheDirectiveStats();
    usage.ofDirectives.set(id, own);
    usage.ofPools.set(pool, ofPool);
    const cost = usage.costs.get(pool) ?? { entries: 0, paddingBytes: 0 };
    usage.costs.set(pool, cost);
    yield* this.eachFile(path, cost, ({ locations }) => {
      // Each byte of an erasure-coded file is in one place only.
      const copies = locations?.ecPolicy === undefined ? replication : 1;
      const lengthBytes = locations?.fileLength ?? 0;
      const neededBytes = lengthBytes * copies;
      cost.paddingBytes += (cacheMemoryBytesOf(lengthBytes) - lengthBytes) * copies;
      const fits =
        ofPool.bytesNeeded + neededBytes <= limitBytes && cost.paddingBytes <= Math.max(limitBytes, MIN_PADDING_BYTES);
      const cachedBytes = fits && locations !== undefined ? this.wantFile(plan, locations, replication) : 0;
      for (const stats of [own, ofPool, usage.total]) {
        stats.bytesNeeded += neededBytes;
        stats.bytesCached += cachedBytes;
        stats.filesNeeded++;
        if (fits && cachedBytes === neededBytes) stats.filesCached++;
      }
    });
  }

  /** Puts the complete blocks of a file into the plan. Returns the bytes of them that are cached. */
  private wantFile(
    plan: CacheReplicationPlan,
    { blocks, fileLength, ecPolicy }: LocatedBlocksProto,
    replication: number,
  ): number {
    const policy = ecPolicy && ecPolicyFromProto(ecPolicy);
    let cachedBytes = 0;
    for (const { b, offset, locs, corrupt, blockIndices } of blocks) {
      const { numBytes = 0 } = b;
      if (corrupt || offset >= fileLength) continue;
      const holdersOf = (index?: number): Datanode[] =>
        locs.flatMap(
          ({ id }, at) => (blockIndices?.[at] === index && this.deps.blocks.datanodes.get(id.datanodeUuid)) || [],
        );
      if (policy === undefined) {
        cachedBytes += numBytes * plan.want(b.blockId as BlockId, numBytes, holdersOf(), replication);
        continue;
      }
      // Readers need no parity while the data is there.
      for (let index = 0; index < policy.dataUnits; index++) {
        const bytes = internalBlockBytes(policy, numBytes, index);
        const block = internalBlockId(b.blockId as BlockId, index);
        if (bytes > 0) cachedBytes += bytes * plan.want(block, bytes, holdersOf(index), 1);
      }
    }
    return cachedBytes;
  }

  /**
   * Visits the file at the path, or the files directly in the directory, until `cost` has reached its limit. Throws if it
   * cannot tell which they are.
   */
  private *eachFile(
    src: string,
    cost: Pick<PoolCost, 'entries'>,
    visit: (file: HdfsFileStatusProto) => void,
  ): Task<void> {
    const context = { ...internalCallContext(this.deps.superuser), groups: [] };
    let startAfter: Uint8Array | undefined = new Uint8Array(0);
    while (startAfter !== undefined) {
      yield* this.defer();
      if (cost.entries >= this.config.entriesPerPool) return;
      const request = { src, startAfter, needLocation: true };
      const response: ResponseOf<'getListing'> | Failure = yield* waitForCallback<ResponseOf<'getListing'> | Failure>(
        (done) => this.deps.service().call('getListing', request, context, { reply: (page) => done(page), fail: done }),
      );
      if (isFailure(response) && !TRANSIENT.has(response.code)) return;
      const { partialListing = [], remainingEntries = 0 } = orThrow(response).dirList ?? {};
      cost.entries += partialListing.length;
      for (const entry of partialListing) if (entry.fileType === FileType.IS_FILE) visit(entry);
      startAfter = remainingEntries > 0 ? partialListing.at(-1)?.path : undefined;
    }
  }

  /** Yields to other calls. Throws StandbyException if this node is no longer the leader. */
  private *defer(): Task<void> {
    yield* waitForCallback<void>((done) => this.deps.defer(done));
    if (this.isClosed || !this.deps.isLeading()) throw new FailureError(NOT_LEADING);
  }
}

/** An expired directive stays in the list until it is removed. `nowMs` counts from 1970. */
export function isCacheDirectiveExpired({ expiresMs }: CacheDirectiveRecord, nowMs: number): boolean {
  return expiresMs > 0n && expiresMs <= nowMs;
}
