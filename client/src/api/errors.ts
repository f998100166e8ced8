import { constants } from 'node:os';

/**
 * The error of a failed call. It has the fields of the errors of `node:fs`, and the exception of Hadoop. As in Node.js, a wrong
 * argument causes a `TypeError` instead, and a signal an `AbortError`.
 */
export class HdfsError extends Error {
  /** The name of the class. */
  override readonly name: 'HdfsError' = 'HdfsError';
  /** What a local file system would say, such as `ENOENT`. It is `ENOTSUP` for what HDFS cannot do, and `EIO` if nothing fits. */
  readonly code: keyof typeof constants.errno;
  /** The negative number of `code`. */
  readonly errno: number;
  /** The operation, such as `open` or `rename`. */
  readonly syscall: string;
  /** The path as the caller gave it. */
  readonly path: string;
  /** The second path of `rename` and `copyFile`. */
  readonly dest: string | undefined;
  /** The Java class of Hadoop's exception, such as `java.io.FileNotFoundException`. Undefined when only this client refuses. */
  readonly exception: string | undefined;

  /** Makes an error, for example in a mock. `reason` becomes the middle of the message. */
  constructor(
    reason: string,
    facts: Pick<HdfsError, 'code' | 'syscall' | 'path'> & Partial<Pick<HdfsError, 'dest' | 'exception'>>,
  ) {
    const { code, syscall, path, dest, exception } = facts;
    super(`${code}: ${reason}, ${syscall} '${path}'${dest === undefined ? '' : ` -> '${dest}'`}`);
    this.code = code;
    this.errno = -constants.errno[code];
    this.syscall = syscall;
    this.path = path;
    this.dest = dest;
    this.exception = exception;
  }
}
