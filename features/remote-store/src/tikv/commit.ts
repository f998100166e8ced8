import { Op } from '../generated/tikv.js';
import type { Deadline } from './deadline.js';
import { type LockResolver, locksInKeyErrors, throwIfKeyError } from './locks.js';
import type { RegionRouter } from './regions.js';

/** A put, or a delete if `value` is undefined. A value must not be empty. */
export interface Mutation {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/**
 * The commit of an optimistic transaction in two phases (Peng and Dabek, Percolator, section 2.2). Its locks live as long
 * as its deadline, so they need no heartbeats. Readers do not wait for them.
 */
export class TwoPhaseCommit {
  private readonly regions: RegionRouter;
  private readonly resolver: LockResolver;
  private readonly startTs: bigint;
  private readonly primary: Mutation;
  private readonly secondaries: readonly Mutation[];
  private readonly deadline: Deadline;

  constructor(
    regions: RegionRouter,
    resolver: LockResolver,
    startTs: bigint,
    primary: Mutation,
    secondaries: readonly Mutation[],
    deadline: Deadline,
  ) {
    this.regions = regions;
    this.resolver = resolver;
    this.startTs = startTs;
    this.primary = primary;
    this.secondaries = secondaries;
    this.deadline = deadline;
  }

  /** False after a conflict. Then nothing was written. */
  async run(): Promise<boolean> {
    const { primary, secondaries } = this;
    // Prewrite the primary key first, so that the loser of a conflict on it holds no locks.
    if (!(await this.prewrite([primary]))) return false;
    if (!(await this.prewrite(secondaries))) {
      await this.rollBack([primary, ...secondaries]);
      return false;
    }
    let commitTs: bigint;
    do commitTs = await this.regions.pd.timestamp(this.deadline);
    while (!(await this.commit([primary], commitTs)));
    // The transaction is committed now. Any client that encounters a leftover lock resolves it.
    await this.commit(secondaries, commitTs).catch(() => undefined);
    return true;
  }

  /** Locks the keys. False if one was written since the start. */
  private async prewrite(mutations: readonly Mutation[]): Promise<boolean> {
    const { regions, deadline } = this;
    let hasConflict = false;
    await regions.callInBatches(
      'KvPrewrite',
      mutations,
      (batch) => ({
        mutations: batch.map(({ key, value }) => ({ op: value === undefined ? Op.Del : Op.Put, key, value })),
        primary_lock: this.primary.key,
        start_version: this.startTs,
        lock_ttl: deadline.timeoutMs,
        txn_size: batch.length,
        // Readers can push the commit timestamp forward only if this field is set.
        min_commit_ts: this.startTs + 1n,
      }),
      async ({ errors }) => {
        hasConflict ||= errors.some((error) => error.conflict);
        if (hasConflict || errors.length === 0) return true;
        await this.resolver.resolve(locksInKeyErrors(errors), deadline);
        return false;
      },
      deadline,
    );
    return !hasConflict;
  }

  /** False if a reader has required a later timestamp. */
  private async commit(mutations: readonly Mutation[], commitTs: bigint): Promise<boolean> {
    let isExpired = false;
    await this.regions.callInBatches(
      'KvCommit',
      mutations.map(({ key }) => ({ key })),
      (batch) => ({ keys: batch.map(({ key }) => key), start_version: this.startTs, commit_version: commitTs }),
      ({ error }) => {
        if (error?.commit_ts_expired) isExpired = true;
        else throwIfKeyError(error);
        return true;
      },
      this.deadline,
    );
    return !isExpired;
  }

  private rollBack(mutations: readonly Mutation[]): Promise<void> {
    return this.regions.callInBatches(
      'KvBatchRollback',
      mutations,
      (batch) => ({ keys: batch.map(({ key }) => key), start_version: this.startTs }),
      ({ error }) => {
        throwIfKeyError(error);
        return true;
      },
      this.deadline,
    );
  }
}
