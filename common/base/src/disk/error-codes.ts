import { userInfo } from 'node:os';

/** True when an error of Node.js has this code, such as ENOENT. */
export function hasErrorCode(error: unknown, code: string): boolean {
  return (error as NodeJS.ErrnoException).code === code;
}

/** Waits for `operation`. If it fails because the file does not exist, returns `absent` instead. */
export async function catchFileNotFound<T>(operation: Promise<T>, absent: T): Promise<T> {
  try {
    return await operation;
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT')) return absent;
    throw error;
  }
}

/** The message of an error for the operator of a daemon, with the remedy if the user may not access a file. */
export function explainFileError(error: Error): string {
  const { path } = error as NodeJS.ErrnoException;
  if (path === undefined || !(hasErrorCode(error, 'EACCES') || hasErrorCode(error, 'EPERM'))) return error.message;
  return `the user ${userInfo().username} cannot access ${path} (${error.message}). Change its owner to this user with chown`;
}
