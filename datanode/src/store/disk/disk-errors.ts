import { isResourceExhausted } from './resource-exhaustion.js';

/** Errors that concern the whole disk: it is read-only, missing, or has been unresponsive for too long. */
const DISK_ERRORS: ReadonlySet<string> = new Set(['EROFS', 'ENODEV', 'ENXIO', 'ETIME']);
/** The errnos EBADMSG and EUCLEAN, with which Linux reports a damaged inode. Node.js has no codes for them. */
const DAMAGED_INODE: ReadonlySet<number | undefined> = new Set([-74, -117]);

/** True when the error proves that the whole disk has failed. */
export function isWholeDiskFailure(error: unknown): boolean {
  return DISK_ERRORS.has((error as NodeJS.ErrnoException).code ?? '');
}

/**
 * True for a system error that may affect only one file or directory, such as EIO for a bad sector. Only a volume check
 * can tell whether the failure is wider. EBUSY is excluded, because it indicates a stalled disk.
 */
export function isSingleFileError(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code !== undefined && code !== 'EBUSY' && !isWholeDiskFailure(error) && !isResourceExhausted(error);
}

/** True if the datanode's user may not access a file or directory. */
export function isPermissionError(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EACCES' || code === 'EPERM';
}

/** True when the content of a file is lost: it lies on a bad sector, or its inode is damaged. */
export function isMediaError(error: unknown): boolean {
  const { code, errno } = error as NodeJS.ErrnoException;
  return code === 'EIO' || DAMAGED_INODE.has(errno);
}
