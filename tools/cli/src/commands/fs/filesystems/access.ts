import { FailureError } from '@rfs/base/failure';
import type { ShellFileStatus, ShellFileSystem } from './contract.js';

/** Awaits an access check. Returns false if access is denied or the path does not exist. */
export async function isAccessAllowed(accessCheck: Promise<unknown>): Promise<boolean> {
  try {
    await accessCheck;
    return true;
  } catch (error) {
    const code = error instanceof FailureError ? error.failure.code : undefined;
    if (code === 'AccessControlException' || code === 'FileNotFoundException') return false;
    throw error;
  }
}

/** The status of a path; undefined if it does not exist or cannot be reached. */
export async function statusIfAllowed(files: ShellFileSystem, path: string): Promise<ShellFileStatus | undefined> {
  const status = files.status(path);
  return (await isAccessAllowed(status)) ? status : undefined;
}

/** The entries of a directory; none if it does not exist or is private. */
export async function listIfAllowed(files: ShellFileSystem, directory: string): Promise<ShellFileStatus[]> {
  const listing = Array.fromAsync(files.list(directory));
  return (await isAccessAllowed(listing)) ? listing : [];
}
