import { FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { depthOf, parentOf } from './paths.js';
import type { Changes } from './plan.js';

/** HdfsConstants.MAX_PATH_LENGTH and MAX_PATH_DEPTH. A rename of a directory can take the paths below it beyond them. */
const LIMITS = { chars: 8000, levels: 1000 };

/** Any user can cause these, and no operator can mend them. The words are those of HDFS. */
const PERMANENT = /^[^/]*Pathname too long|^Access is denied for .* the superuser is not allowed/;

/** Throws what the namenode would throw for a rename to this absolute path, which would be after the commit point. */
export function checkPathLength(path: string): void {
  if (path.length <= LIMITS.chars && depthOf(path.slice(1)) <= LIMITS.levels) return;
  const text = `Pathname too long. Limit ${LIMITS.chars} characters, ${LIMITS.levels} levels`;
  throw new FailureError(failure('IOException', text));
}

/** The entries that a round could not copy. The target keeps what it has of them, and the next round tries again. */
export class Skipped {
  /** The cause, by the path. */
  readonly causes = new Map<string, string>();
  private readonly skipsAll: boolean;
  private readonly passedOn = new Set<unknown>();

  /** @param skipsAll also skips for causes that may pass, or that an operator can mend */
  constructor(skipsAll: boolean) {
    this.skipsAll = skipsAll;
  }

  /** Notes the entry, or throws an error that names it. */
  add(path: string, error: unknown): void {
    if (!(error instanceof FailureError) || this.passedOn.has(error)) throw error;
    const cause = error.failure.message.split('\n', 1)[0]!;
    if (!this.skipsAll && !PERMANENT.test(cause)) {
      const text = `./${path} cannot be copied: ${cause}. If that lasts, remove it from the source, or use --skip-failed`;
      this.failRound(new FailureError(failure('IOException', text)));
    }
    this.causes.set(path, cause);
  }

  /** Throws the error, for which none of the directories above is then skipped. */
  failRound(error: unknown): never {
    this.passedOn.add(error);
    throw error;
  }
}

/** Drops the changes below new directories that will not reach the target. */
export function withoutTrees({ vacated, placed, updates }: Changes, absent: ReadonlySet<string>): Changes {
  const arrives = (path: string): boolean => path === '' || (!absent.has(path) && arrives(parentOf(path)));
  return {
    vacated,
    placed: placed.filter(({ to }) => arrives(to)),
    updates: updates.filter(({ path }) => arrives(path)),
  };
}
