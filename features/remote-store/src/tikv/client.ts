import type { Clock } from '@rfs/base/env';
import { type Mutation, TwoPhaseCommit } from './commit.js';
import { Deadline } from './deadline.js';
import { LockResolver } from './locks.js';
import { PlacementDriverClient } from './pd.js';
import { RegionRouter } from './regions.js';
import { advanceGcSafePoint } from './safe-point.js';
import { TikvSnapshot } from './snapshot.js';
import type { Transport } from './transport.js';

export interface TikvOptions {
  /** `host:port` of some members of PD. */
  readonly pd: readonly string[];
  readonly transport: Transport;
  readonly clock: Clock;
  /** For a snapshot with all its reads, or a transaction with all its attempts. */
  readonly timeoutMs: number;
}

/** A client of TiKV's transactional API (version 1). It connects when it is used. */
export class TikvClient {
  private readonly options: TikvOptions;
  private readonly regions: RegionRouter;
  private readonly resolver: LockResolver;

  constructor(options: TikvOptions) {
    this.options = options;
    this.regions = new RegionRouter(options.transport, new PlacementDriverClient(options.transport, options.pd));
    this.resolver = new LockResolver(this.regions);
  }

  /** A snapshot that includes every transaction committed before this call. */
  async snapshot(): Promise<TikvSnapshot> {
    const deadline = this.newDeadline();
    return new TikvSnapshot(this.regions, this.resolver, await this.regions.pd.timestamp(deadline), deadline);
  }

  /**
   * Runs an optimistic transaction with snapshot isolation. If another has written one of its keys meanwhile, it starts
   * again. After a rejection the outcome is unknown.
   * @param decide returns what to write, each key once. The first is the primary key.
   * @returns false if `decide` has returned nothing to write
   */
  async transact(decide: (snapshot: TikvSnapshot) => Promise<readonly Mutation[]>): Promise<boolean> {
    const { regions, resolver } = this;
    const deadline = this.newDeadline();
    for (let attempt = 0; ; attempt++) {
      const startTs = await regions.pd.timestamp(deadline);
      const [primary, ...secondaries] = await decide(new TikvSnapshot(regions, resolver, startTs, deadline));
      if (primary === undefined) return false;
      if (await new TwoPhaseCommit(regions, resolver, startTs, primary, secondaries, deadline).run()) return true;
      await deadline.backOff(attempt, 'other transactions write the same keys');
    }
  }

  /**
   * Allows TiKV to remove versions that were replaced more than `keepMs` ago. This holds for the whole cluster, so it
   * breaks the older snapshots of all its clients. A TiDB does it itself.
   */
  advanceSafePoint(keepMs: number): Promise<void> {
    return advanceGcSafePoint(this.regions, this.resolver, keepMs, () => this.newDeadline());
  }

  /** Closes the connections. Running operations fail. */
  close(): void {
    this.regions.pd.close();
    this.options.transport.close();
  }

  private newDeadline(): Deadline {
    return new Deadline(this.options.clock, this.options.timeoutMs);
  }
}
