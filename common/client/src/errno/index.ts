import type { constants } from 'node:os';
import type { Failure } from '@rfs/base/failure';
import type { ExceptionCode } from '@rfs/protocol/exceptions';

/** The name of an error number of POSIX, such as ENOENT. */
export type Errno = keyof typeof constants.errno;

const BY_EXCEPTION: Partial<Record<ExceptionCode, Errno>> = {
  AccessControlException: 'EACCES',
  AclException: 'EINVAL',
  AlreadyBeingCreatedException: 'EBUSY',
  AuthorizationException: 'EACCES',
  DSQuotaExceededException: 'EDQUOT',
  FileAlreadyExistsException: 'EEXIST',
  FileNotFoundException: 'ENOENT',
  HadoopIllegalArgumentException: 'EINVAL',
  IllegalArgumentException: 'EINVAL',
  InvalidPathException: 'EINVAL',
  InvalidPathHandleException: 'ESTALE',
  InvalidToken: 'EACCES',
  MaxDirectoryItemsExceededException: 'ENOSPC',
  NSQuotaExceededException: 'EDQUOT',
  ParentNotDirectoryException: 'ENOTDIR',
  PathComponentTooLongException: 'ENAMETOOLONG',
  PathIsNotDirectoryException: 'ENOTDIR',
  PathIsNotEmptyDirectoryException: 'ENOTEMPTY',
  QuotaByStorageTypeExceededException: 'EDQUOT',
  QuotaExceededException: 'EDQUOT',
  RecoveryInProgressException: 'EBUSY',
  SafeModeException: 'EROFS',
  SnapshotAccessControlException: 'EROFS',
  SnapshotException: 'EPERM',
  UnsupportedOperationException: 'ENOTSUP',
  XAttrNotFoundException: 'ENODATA',
};

/**
 * HDFS distinguishes these cases only by the message. A pattern is anchored, because a message may contain any file
 * name.
 */
const BY_MESSAGE: readonly (readonly [RegExp, Errno])[] = [
  [/^File for given inode path does not exist/, 'ESTALE'],
  [/^Path is not a file: |^Cannot append to directory /, 'EISDIR'],
  [/^\/.* \(is not a directory\)(\n|$)/s, 'ENOTDIR'],
  [/^rename destination directory is not empty/, 'ENOTEMPTY'],
  // mv copies the file when it gets this error.
  [/^\/.* can't be moved (from|into|because) (an )?encryption zone/s, 'EXDEV'],
  [/^XAttr: .* already exists\. The REPLACE/s, 'EEXIST'],
  [/^XAttr: .* does not exist\. The CREATE|^No matching attributes found/s, 'ENODATA'],
  [/^Cannot add additional XAttr|^File \/.* could only be written to \d+ of the/s, 'ENOSPC'],
  [/^\w+: Pathname too long/, 'ENAMETOOLONG'],
  [/^This is not supported across nameservices/, 'ENOTSUP'],
];

/** The error that a local file system would give for a refusal of HDFS; EIO if it has none. */
export function errnoOfFailure({ code, message }: Failure): Errno {
  return BY_MESSAGE.find(([pattern]) => pattern.test(message))?.[1] ?? BY_EXCEPTION[code as ExceptionCode] ?? 'EIO';
}
