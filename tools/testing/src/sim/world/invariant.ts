/** Something has happened that must never happen, because of a bug in the product or a planted bug. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
  /** The check that found the error. */
  readonly check: string;

  constructor(check: string, what: string) {
    super(`${check}: ${what}`);
    this.check = check;
  }
}

/** Throws a {@link InvariantViolation} if `holds` is false. */
export function assertInvariant(holds: boolean, check: string, what: () => string): asserts holds {
  if (!holds) throw new InvariantViolation(check, what());
}
