import type { Random } from '@rfs/base/env';
import type { NamespaceCounters } from '@rfs/namenode/namespace/counters.fixture';
import {
  createCheckpointHead,
  DIGEST_RANGE_END_KEY,
  MemoryStoreConnection,
  parseCheckpointHead,
  type RemoteStoreCommit,
  type RemoteStoreConnection,
  type RemoteStoreQuery,
  STORE_DIGEST_KEY,
} from '@rfs/namenode/store';
import type { AppliedLogHistory } from '../checkers/history.js';
import { SIM_CLUSTER_ID } from '../members/bootstrap.js';
import { HashedMemoryStore } from '../members/hashed-store.js';
import { assertInvariant } from './invariant.js';
import { oldStoreImage } from './origin.js';
import type { SimProcess } from './process.js';
import type { SimScheduler } from './scheduler.js';

/** The endpoint from which its answers come. */
const ENDPOINT = 49;
const LONG_WAIT_MS = 10_000;
const FAIR_DELAY_MS = 3;
/** A commit that has failed may still take effect for so long. */
const LATE_COMMIT_MS = 3000;

/** The remote store that all namenodes of a cluster share, with its faults. */
export class SimRemoteStore {
  /** The endpoints of the members that cannot reach it. */
  readonly cutOff = new Set<number>();
  /** A call and its answer each take up to so long. */
  delayMs = FAIR_DELAY_MS;
  /** One in so many commits gets an error, whatever becomes of it; 0 for none. */
  uncertainOneIn = 0;
  /** The index of the newest checkpoint. */
  index = 0;
  /** How often a running namenode has gone on from the newest checkpoint. */
  jumps = 0;
  private readonly engine = new MemoryStoreConnection(() => {});
  /** The rows of the namespace at each checkpoint. */
  private readonly images = new Map([[0, new HashedMemoryStore()]]);
  private readonly scheduler: SimScheduler;
  private readonly history: AppliedLogHistory;
  private readonly random: Random;

  constructor(scheduler: SimScheduler, history: AppliedLogHistory, random: Random) {
    this.scheduler = scheduler;
    this.history = history;
    this.random = random;
    if (history.origin !== undefined) this.commitOldNamespace(history.origin);
  }

  private commitOldNamespace(origin: NamespaceCounters): void {
    const writes: [string, string][] = [];
    const latin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
    oldStoreImage(origin).range(
      STORE_DIGEST_KEY,
      DIGEST_RANGE_END_KEY,
      (key, value) => writes.push([latin1(key), latin1(value)]) > 0,
    );
    const head = createCheckpointHead({ ...origin, clusterId: SIM_CLUSTER_ID, checksum: 0, undoEnd: 0 }).text;
    this.commit({ expectedHead: undefined, head, writes: new Map(writes) });
  }

  heal(): void {
    this.cutOff.clear();
    this.delayMs = FAIR_DELAY_MS;
    this.uncertainOneIn = 0;
  }

  imageAt(index: number): HashedMemoryStore {
    return this.images.get(index)!.image();
  }

  /**
   * A blocking read takes no simulated time. One that may wait for long always succeeds, but only a starting namenode
   * may make it while the store is away: it would stop all other work.
   */
  connect(endpoint: number, process: SimProcess, isStarting: () => boolean): RemoteStoreConnection {
    const { scheduler, random } = this;
    const away = (): Error | undefined => (this.cutOff.has(endpoint) ? new Error('the store is away') : undefined);
    const call = <T>(work: () => T | Error, done: (result: T | Error) => void): void => {
      scheduler.after(random.below(this.delayMs), () => {
        const result = away() ?? work();
        scheduler.after(random.below(this.delayMs), () => process.receive(ENDPOINT, () => done(result)));
      });
    };
    return {
      read: (query, done) => call(() => this.read(query), done),
      commit: (commit, done) => call(() => this.commitUncertainly(commit), done),
      readSync: (query, waitMs) => {
        if (waitMs < LONG_WAIT_MS) {
          return away() ?? (random.below(this.delayMs) > waitMs ? new Error('too slow') : this.read(query));
        }
        assertInvariant(
          isStarting() || away() === undefined,
          'blocked',
          () => `${new Error('it waits for the store').stack}`,
        );
        return this.read(query);
      },
    };
  }

  /** Ranges end after very few rows, so that nearly any read of a small namespace can miss. */
  private read({ keys, ranges }: RemoteStoreQuery): ReturnType<RemoteStoreConnection['readSync']> {
    const short = ranges.map((range) => ({ ...range, maxRows: Math.min(range.maxRows, 1 + this.random.below(4)) }));
    return this.engine.readSync({ keys, ranges: short });
  }

  private commitUncertainly(commit: RemoteStoreCommit): boolean | Error {
    const { random } = this;
    if (this.uncertainOneIn === 0 || random.below(this.uncertainOneIn) > 0) return this.commit(commit);
    const outcome = random.below(3);
    if (outcome === 0) this.commit(commit);
    else if (outcome === 1) this.scheduler.after(random.below(LATE_COMMIT_MS), () => this.commit(commit));
    return new Error('the answer to a commit was lost');
  }

  private commit(commit: RemoteStoreCommit): boolean {
    if (!this.engine.commitSync(commit)) return false;
    const image = this.imageAt(this.index);
    image.write((writer) => {
      for (const [key, value] of commit.writes) {
        if (key >= '\xff') continue;
        if (value === null) writer.delete(Buffer.from(key, 'latin1'));
        else writer.put(Buffer.from(key, 'latin1'), Buffer.from(value, 'latin1'));
      }
    });
    this.index = parseCheckpointHead(commit.head).index;
    this.images.set(this.index, image);
    this.history.adopted(ENDPOINT, this.index, image.rowsHash);
    return true;
  }
}
