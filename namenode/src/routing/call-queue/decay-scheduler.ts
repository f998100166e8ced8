import type { CallQueueSettings } from './settings.js';
import { CallQueueUserAccount } from './user-account.js';

/** A superuser has this many times the weight of level 0. It is finite, because superusers run jobs too. */
const SUPERUSER_FACTOR = 8;
/** An idle user whose recent cost is below this is forgotten. */
const FORGOTTEN_MS = 1;

/** Gives each user a priority level and a weight, by their share of the recent cost (Hadoop's DecayRpcScheduler). */
export class DecayScheduler<Call> {
  settings: CallQueueSettings;
  private readonly byUser = new Map<string, CallQueueUserAccount<Call>>();
  private readonly isSuperuser: (user: string) => boolean;
  /** The recent cost of all users who are not privileged, at the last decay. */
  private totalMs = 0;
  private decayedAtMs = 0;
  /** PERF: most calls come from the same user as the one before. */
  private last: CallQueueUserAccount<Call> | undefined;

  constructor(settings: CallQueueSettings, isSuperuser: (user: string) => boolean) {
    this.settings = settings;
    this.isSuperuser = isSuperuser;
  }

  get accounts(): Iterable<CallQueueUserAccount<Call>> {
    return this.byUser.values();
  }

  accountOf(user: string): CallQueueUserAccount<Call> {
    if (this.last?.user === user) return this.last;
    let account = this.byUser.get(user);
    if (account === undefined) {
      account = new CallQueueUserAccount<Call>(user);
      this.byUser.set(user, account);
      this.rank(account);
    }
    this.last = account;
    return account;
  }

  /** Updates the level and the weight of a user. */
  rank(account: CallQueueUserAccount): void {
    const { weights, thresholds, serviceUsers } = this.settings;
    const isSuperuser = this.isSuperuser(account.user);
    account.isPrivileged = isSuperuser || serviceUsers.includes(account.user);
    const share = account.isPrivileged || this.totalMs === 0 ? 0 : account.decayedMs / this.totalMs;
    account.level = share === 0 ? 0 : thresholds.findLastIndex((threshold) => share >= threshold) + 1;
    account.weight = (weights[account.level] as number) * (isSuperuser ? SUPERUSER_FACTOR : 1);
  }

  /** Applies the decay of the periods that have ended by `nowMs`, and ranks all users again. */
  decay(nowMs: number): void {
    const { decayPeriodMs, decayFactor } = this.settings;
    const periods = Math.floor((nowMs - this.decayedAtMs) / decayPeriodMs);
    if (periods < 1) return;
    this.decayedAtMs += periods * decayPeriodMs;
    this.totalMs = 0;
    this.last = undefined;
    for (const account of this.byUser.values()) {
      account.decayedMs *= decayFactor ** periods;
      if (account.decayedMs < FORGOTTEN_MS && account.isIdle) this.byUser.delete(account.user);
      else if (!account.isPrivileged) this.totalMs += account.decayedMs;
    }
    this.rankAll();
  }

  rankAll(): void {
    for (const account of this.byUser.values()) this.rank(account);
  }
}
