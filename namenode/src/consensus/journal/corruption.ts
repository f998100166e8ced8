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
      `journal ${path} is damaged at byte ${offset}: ${what}. If other members are running, empty this name directory, except for ` +
        'its cluster-secret. Otherwise use "rfs restore FILE"',
    );
    this.path = path;
    this.offset = offset;
  }
}
