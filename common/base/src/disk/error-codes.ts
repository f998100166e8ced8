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
