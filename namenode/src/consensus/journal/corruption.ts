/**
 * Bytes of the journal that were durable are wrong or unreadable, or its files are inconsistent. A node that needs these
 * bytes cannot start. A member of a group then rejoins as a learner under a new id.
 */
export class JournalCorruption extends Error {
  override readonly name = 'JournalCorruption';
  readonly path: string;
  readonly offset: number;

  constructor(path: string, offset: number, what: string) {
    super(
      `journal ${path} is damaged at byte ${offset}: ${what}. If other members are running and this one does not join them ` +
        'again by itself, empty its name directory, except for its cluster-secret. Otherwise use "rfs restore FILE", or ' +
        'move the journal away and continue from the store with "rfs restore --in-place"',
    );
    this.path = path;
    this.offset = offset;
  }
}

/** Returns the result of `read`, or the damage that it has met. */
export function orJournalCorruption<T>(read: () => T): T | JournalCorruption {
  try {
    return read();
  } catch (error) {
    if (error instanceof JournalCorruption) return error;
    throw error;
  }
}
