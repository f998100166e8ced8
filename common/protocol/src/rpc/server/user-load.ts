/** The load that all connections of one user put on a server. */
export interface UserLoad {
  connections: number;
  /** The calls that wait for their responses. */
  calls: number;
  /** The bytes of responses that were not read yet. */
  unreadBytes: number;
  /** The event-loop iteration up to which the user's share of calls is used. */
  busyUntilIteration: number;
}

/** The loads of the users who have a connection. */
export class UserLoads {
  readonly byUser = new Map<string, UserLoad>();

  /** Counts a new connection, which must keep the other numbers up to date until its `leave`. */
  join(user: string): UserLoad {
    const load = this.byUser.get(user) ?? emptyUserLoad();
    this.byUser.set(user, load);
    load.connections++;
    return load;
  }

  leave(user: string): void {
    const load = this.byUser.get(user);
    if (load !== undefined && --load.connections === 0) this.byUser.delete(user);
  }
}

export function emptyUserLoad(): UserLoad {
  return { connections: 0, calls: 0, unreadBytes: 0, busyUntilIteration: 0 };
}
