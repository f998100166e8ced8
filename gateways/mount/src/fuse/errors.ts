import { constants } from 'node:os';
import type { Errno } from '@rfs/client/errno';

/** The error that the system call of a program gets. */
export class ErrnoError extends Error {
  override readonly name = 'ErrnoError';
  readonly errno: Errno;

  /** @param reason is for the log, because the program gets only an errno. Routine errors such as ENOENT have none */
  constructor(errno: Errno, reason = '') {
    super(reason);
    this.errno = errno;
  }

  get number(): number {
    return constants.errno[this.errno];
  }
}
