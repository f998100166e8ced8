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
      `journal ${path} is damaged at byte ${offset}: ${what}. Start all other members. If this one does not join them again ` +
        'by itself, and another namenode is healthy, empty its name directory, except for its cluster-secret. Otherwise see ' +
        '"The journal of a sole namenode is damaged" in docs/recover/damaged-member.md, which may lead to ' +
        '"rfs restore --in-place"',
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
