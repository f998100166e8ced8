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
  /** What a ms of applying changes costs, where a ms of any other work costs 1. */
  readonly changeCost: number;
  /** While so many calls of a user wait, further ones are refused. */
  readonly backoffAtCalls: number;
  /** How many of the costliest users JMX names. */
  readonly shownUsers: number;
}
