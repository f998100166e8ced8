/**
 * The journal cannot be trusted: bytes that were durable are corrupt, or its files are inconsistent. The node must not
 * start from such a journal. A member of a group rejoins as a learner under a new id.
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
