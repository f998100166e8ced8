import { FailureError } from '@rfs/base/failure';

export { UsageError } from '../../../options/index.js';

/** The terminal was closed, or the reader of the output has exited. The program then exits without a message. */
export class OutputClosed extends Error {
  override readonly name = 'OutputClosed';
}

export interface PathErrorDetails {
  readonly operation?: string;
  readonly target?: string;
  /** Shown at the end of the message if it differs from the path that the user typed. */
  readonly qualified?: string;
}

/**
 * One path has failed, and the command continues with the next one. The messages are those of Hadoop's PathIOException.
 */
export class PathError extends Error {
  override readonly name = 'PathError';

  constructor(path: string, problem: string, details: PathErrorDetails = {}) {
    const operation = details.operation === undefined ? '' : `${details.operation} `;
    const target = details.target === undefined ? '' : ` to \`${details.target}'`;
    const qualified = details.qualified === undefined || details.qualified === path ? '' : `: \`${details.qualified}'`;
    super(`${operation}\`${path}'${target}: ${problem}${qualified}`);
  }
}

/** An error that does not belong to a path. Its message is shown unchanged. */
export class ShellError extends Error {
  override readonly name = 'ShellError';
}

export const pathNotFoundError = (path: string, details?: PathErrorDetails): PathError =>
  new PathError(path, 'No such file or directory', details);
export const pathExistsError = (path: string): PathError => new PathError(path, 'File exists');
export const pathIsDirectoryError = (path: string): PathError => new PathError(path, 'Is a directory');
export const pathIsNotDirectoryError = (path: string): PathError => new PathError(path, 'Is not a directory');
export const pathIoError = (path: string, details?: PathErrorDetails): PathError =>
  new PathError(path, 'Input/output error', details);

/** True for errors about one path or the filesystem. The command reports them and continues. */
export function isExpectedShellError(error: unknown): error is Error {
  return error instanceof PathError || error instanceof ShellError || error instanceof FailureError;
}

/** True when the filesystem reports that something does not exist. */
export function isNotFoundError(error: unknown): boolean {
  return error instanceof FailureError && error.failure.code === 'FileNotFoundException';
}
