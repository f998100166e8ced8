export interface PerUserPermitsOptions {
  /** What the permits are for, in the plural. Used in refusal messages. */
  readonly what: string;
  readonly max: number;
  readonly maxPerUser: number;
}

/** Counts the permits that users hold. There is a total limit and a limit per user. */
export class PerUserPermits {
  private readonly options: PerUserPermitsOptions;
  private readonly taken = new Map<string, number>();
  private total = 0;

  constructor(options: PerUserPermitsOptions) {
    this.options = options;
  }

  /**
   * Acquires a permit, which must be returned with `release`. Returns the reason if none is available for this user.
   */
  acquire(user: string): string | undefined {
    const { what, max: most, maxPerUser } = this.options;
    const own = this.taken.get(user) ?? 0;
    if (own >= maxPerUser) return `${user} already has ${own} ${what} here, and no user may have more; try again later`;
    if (this.total >= most) return `There are already ${most} ${what} here; try again later`;
    this.taken.set(user, own + 1);
    this.total++;
    return undefined;
  }

  release(user: string): void {
    const own = (this.taken.get(user) ?? 0) - 1;
    if (own > 0) this.taken.set(user, own);
    else this.taken.delete(user);
    this.total--;
  }
}
