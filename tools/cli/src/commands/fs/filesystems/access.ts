import { FailureError } from '@rfs/base/failure';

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
