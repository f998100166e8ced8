/** How the namenode's time is shared between users. The terms are those of Hadoop's DecayRpcScheduler. */
export interface CallQueueSettings {
  /** The weight of a user at each priority level. Level 0 is the highest. */
  readonly weights: readonly number[];
  /** A user whose share of the recent cost is at least `thresholds[i]`, from 0 to 1, has a level above `i`. */
  readonly thresholds: readonly number[];
  /** After each period, the recent cost of every user is multiplied by `decayFactor`. */
  readonly decayPeriodMs: number;
  readonly decayFactor: number;
  /** These users always have level 0, and their cost does not count in the total. */
  readonly serviceUsers: readonly string[];
  /** The cost of 1 ms spent applying changes, relative to 1 ms of any other work. */
  readonly changeCost: number;
  /**
   * While a user has this many waiting calls, the user's additional calls are refused. Superusers and service users are
   * exempt.
   */
  readonly backoffAtCalls: number;
  /** The number of users with the highest cost that JMX lists. */
  readonly shownUsers: number;
}
