import assert from 'node:assert/strict';
import type { StoreReader, StoreSnapshot } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { encodeTestBlockReport } from '../../blocks/cluster.fixture.js';
import { FakeKms } from '../../clients/encryption/fake-kms.fixture.js';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../../namespace/index.js';
import { DEFAULT_NAMESPACE_LIMITS } from '../../namespace/rows/limits.js';
import { MemoryStore } from '../../store/index.js';
import {
  TEST_SERVICE_CONFIG,
  type TestCallResponse,
  type TestGroupNamenode,
  TestNamenodeGroup,
} from '../group.fixture.js';

/** The time that each row takes during a measurement, so that time slices end after a fixed number of rows. */
const ROW_MS = 0.05;
/** A call without a response after this time never gets one. */
const TIMEOUT_MS = 60_000;

/** A larger cache would hide the work for each directory. */
const CACHED_DIRECTORIES = 16;

const CONFIG: typeof TEST_SERVICE_CONFIG = {
  ...TEST_SERVICE_CONFIG,
  retention: { ...TEST_SERVICE_CONFIG.retention, maxInodes: 1e6 },
  snapshots: { ...TEST_SERVICE_CONFIG.snapshots, perDirectory: 1e4, inAll: 1e4, captureOpenFiles: true },
  tokens: { ...TEST_SERVICE_CONFIG.tokens, enabled: true, renewIntervalMs: 1e8, maxLifetimeMs: 1e8 },
};

/** Counts the rows that are read and written, also through snapshots. A range counts as one more row. */
class CountingStore extends MemoryStore {
  private readonly count: () => void;

  constructor(count: () => void) {
    super();
    this.count = count;
  }

  override get(key: Uint8Array): Uint8Array | undefined {
    this.count();
    return super.get(key);
  }

  override range(...[from, to, visit, reverse]: Parameters<StoreReader['range']>): void {
    super.range(from, to, this.counting(visit), reverse);
  }

  override put(key: Uint8Array, value: Uint8Array): void {
    this.count();
    super.put(key, value);
  }

  override delete(key: Uint8Array): void {
    this.count();
    super.delete(key);
  }

  override snapshot(): StoreSnapshot {
    const snapshot = super.snapshot();
    return {
      get: (key) => {
        this.count();
        return snapshot.get(key);
      },
      range: (from, to, visit, reverse) => snapshot.range(from, to, this.counting(visit), reverse),
      close: () => snapshot.close(),
    };
  }

  private counting(visit: Parameters<StoreReader['range']>[2]): typeof visit {
    this.count();
    return (key, value) => {
      this.count();
      return visit(key, value);
    };
  }
}

/** A virtual clock on which work takes time. That time makes no timer due. */
class WorkClock extends VirtualClock {
  workMs = 0;

  override nowMs(): number {
    return Math.floor(super.nowMs() + this.workMs);
  }

  override monotonicMs(): number {
    return super.monotonicMs() + this.workMs;
  }
}

/** The rows that some work has touched. */
export interface RowCost {
  /** In all steps up to the response. */
  readonly total: number;
  /** In the largest step, including the steps that follow the response, such as those of a purge. */
  readonly step: number;
}

/** A leader with one datanode, whose every step is run and measured separately: a call, a time slice, a batch or a timer. */
export class MeteredNamenode {
  readonly node: TestGroupNamenode;
  readonly datanode: TestDatanode;
  private readonly group: TestNamenodeGroup;
  private readonly clock = new WorkClock();
  private readonly deferred: (() => void)[] = [];
  private rows = 0;
  private largestStep = 0;
  private rowMs = 0;

  constructor() {
    const count = (): void => {
      this.rows++;
      this.clock.workMs += this.rowMs;
    };
    this.group = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, true, new FakeKms(), CONFIG, undefined, {
      clock: this.clock,
      defer: (action) => this.deferred.push(action),
      storeOf: (id) => (id === 1 ? new CountingStore(count) : new MemoryStore()),
      maxCachedDirectories: CACHED_DIRECTORIES,
      limits: { ...DEFAULT_NAMESPACE_LIMITS, deleteRetentionMs: 1e8 },
      askBlockLength: (_block, done) => this.deferred.push(() => done(1)),
    });
    this.node = this.group.node(1);
    for (const node of this.group.nodes) node.lags = node !== this.node;
    // The first election came before the file system existed, so its limits are not in the log.
    this.group.elect(this.node);
    this.group.flows = false;
    this.datanode = new TestDatanode(this.node.blocks, this.clock);
    const report = encodeTestBlockReport(this.datanode.storage.id, [], 1 << 20);
    const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
    this.node.blocks.datanodeHandler.fullReport(
      this.datanode.uuid,
      [report],
      context,
      this.clock.monotonicMs(),
      () => undefined,
    );
    this.idle(5000);
  }

  /** Makes a call that must succeed. */
  must<M extends ClientMethod>(method: M, request: RequestOf<M>, user = 'root'): ResponseOf<M> {
    let outcome: TestCallResponse<ResponseOf<M>> = {};
    this.step(() => {
      outcome = this.node.call(method, request, { user });
    });
    this.runUntil(method, () => isAnswered(outcome));
    this.settle();
    assert.equal(outcome.refusal?.message, undefined, method);
    return outcome.response as ResponseOf<M>;
  }

  /** Makes a call, and runs all work that it causes. */
  async measure<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    user: string,
  ): Promise<RowCost & TestCallResponse<ResponseOf<M>>> {
    this.begin();
    let outcome: TestCallResponse<ResponseOf<M>> = {};
    this.step(() => {
      outcome = this.node.call(method, request, { user });
    });
    while (!isAnswered(outcome) && this.runReadyStep());
    // A few handlers wait for a promise.
    await new Promise(setImmediate);
    this.runUntil(method, () => isAnswered(outcome));
    const total = this.rows;
    this.settle();
    this.rowMs = 0;
    return { ...outcome, total, step: this.largestStep };
  }

  /** Lets the periodic jobs run for a time. Returns the rows of their largest step. */
  idle(durationMs: number): number {
    this.begin();
    let isOver = false;
    this.clock.setTimer(durationMs, () => {
      isOver = true;
    });
    this.runUntil('a timer', () => isOver);
    this.settle();
    this.rowMs = 0;
    this.datanode.beat();
    return this.largestStep;
  }

  private begin(): void {
    this.datanode.beat();
    const { tree } = this.node.machine;
    while (tree.cachedDirectories > CACHED_DIRECTORIES) tree.trim();
    this.rows = 0;
    this.largestStep = 0;
    this.rowMs = ROW_MS;
  }

  private runUntil(what: string, isDone: () => boolean): void {
    const endMs = (this.clock.nextDueMs() as number) + TIMEOUT_MS;
    while (!isDone()) {
      if (this.runReadyStep()) continue;
      assert.ok((this.clock.nextDueMs() as number) < endMs, `${what} does not end`);
      this.datanode.beat();
      this.step(() => this.clock.fireNext());
    }
  }

  private settle(): void {
    while (this.runReadyStep());
  }

  /** Returns false if only timers are left. */
  private runReadyStep(): boolean {
    const action = this.group.proposed.length > 0 ? () => this.group.commit() : this.deferred.shift();
    if (action !== undefined) this.step(action);
    return action !== undefined;
  }

  private step(action: () => void): void {
    const before = this.rows;
    action();
    this.largestStep = Math.max(this.largestStep, this.rows - before);
  }
}

function isAnswered({ response, refusal }: TestCallResponse<unknown>): boolean {
  return response !== undefined || refusal !== undefined;
}
