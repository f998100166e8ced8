import { refusalError } from '@rfs/protocol/exceptions';

/** Converts an error of the operating system about a path. The messages are those of Hadoop's local filesystem. */
export function translateLocalFsError(error: unknown, path: string): unknown {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  switch (code) {
    case undefined:
      return error;
    case 'ENOENT':
      return refusalError('FileNotFoundException', `File ${path} does not exist`);
    case 'EACCES':
    case 'EPERM':
      return refusalError('IOException', `${path} (Permission denied)`);
    case 'EISDIR':
      return refusalError('IOException', `${path} (Is a directory)`);
    case 'ENOTDIR':
      return refusalError('ParentNotDirectoryException', `Parent path is not a directory: ${path}`);
    case 'ENOSPC':
      return refusalError('IOException', `${path}: No space left on device`);
    default:
      return code.startsWith('E') ? refusalError('IOException', `${path}: ${(error as Error).message}`) : error;
  }
}

/** Runs a call on a local path, and translates its error. */
export async function on<T>(path: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw translateLocalFsError(error, path);
  }
}
