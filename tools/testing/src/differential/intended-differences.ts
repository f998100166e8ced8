import type { DifferentialCall } from './steps.js';

/** An answer of rfs that differs from Apache's on purpose. */
interface WantedDifference {
  readonly calls: RegExp;
  /** The answer of rfs, and the answer of Apache. */
  readonly here: RegExp;
  readonly there: RegExp;
  readonly why: string;
  /** The two trees may differ after this call, so the run ends there. */
  readonly treesDiffer?: true;
}

/** The refusal of a name in a path: a quota or a limit does not allow another entry, or the name is invalid. */
const REFUSED_NAME =
  /^(NSQuotaExceeded|DSQuotaExceeded|QuotaByStorageTypeExceeded|MaxDirectoryItems|PathComponentTooLong|.* is a reserved name)/;

const WANTED_DIFFERENCES: readonly WantedDifference[] = [
  {
    calls: /^(getFileInfo|getListing|getLocatedFileInfo|getBatchedListing|getFileLinkInfo)$/,
    here: /"access_time":7\b/,
    there: /"access_time":"now"/,
    why: 'The test set the access time, and then read the file. rfs writes new access times up to a second later.',
  },
  {
    calls: /^(mkdirs|create|createSymlink)$/,
    here: REFUSED_NAME,
    there: REFUSED_NAME,
    why: 'Apache creates the missing parents one by one. If it refuses one, the earlier ones stay. rfs creates all or none.',
    treesDiffer: true,
  },
  {
    calls: /./,
    here: /./,
    there: /AssertionError: Absolute path required|Can not create a Path from an empty string|StringIndexOutOfBounds/,
    why: 'The path is not absolute. Apache runs into an internal error, and rfs refuses the path.',
  },
  {
    calls: /^(?!(dis)?allowSnapshot$)/,
    here: /Superuser privilege is required$/,
    there: /Superuser privilege is required for operation \w+$/,
    why: 'Below /.reserved/raw, the message of Apache names the last operation of the same thread, or "null".',
  },
  {
    calls: /./,
    here: /^AccessControlException: .*access=EXECUTE/,
    there: /^SnapshotAccessControlException/,
    why: 'Both refuse to change a snapshot. rfs checks the permissions of today first, and Apache those in the snapshot.',
  },
  {
    calls: /^create$/,
    here: /^{/,
    there: /^NSQuotaExceeded/,
    why: 'The quota is exceeded. Apache deletes the old file, and then refuses the new one. rfs replaces the file.',
    treesDiffer: true,
  },
  {
    calls: /./,
    here: /./,
    there: /^NullPointerException/,
    why: 'Apache has a bug here.',
  },
  {
    calls: /./,
    here: /^LeaseExpiredException: .* is not the lease owner \(=another user:/,
    there: /^LeaseExpiredException: .* is not the lease owner/,
    why: "Both refuse. rfs does not tell a user the name of another user's client.",
  },
  {
    calls: /^complete$/,
    here: /^LeaseExpiredException: .* is not the lease owner \(=another user:/,
    there: /^{"result":true}$/,
    why: "Apache lets a user close another user's file with that user's client name. In rfs, a lease belongs to its user.",
    treesDiffer: true,
  },
  {
    calls: /^setQuota$/,
    here: /^(IllegalArgument|UnsupportedAction)Exception/,
    there: /^(FileNotFound|AccessControl|ParentNotDirectory|SnapshotAccessControl)Exception/,
    why: 'Both the quota and the path are wrong. rfs checks the quota first, and Apache the path.',
  },
  {
    calls: /^getSnapshotDiffReport/,
    here: /^FileNotFoundException: Directory does not exist/,
    there: /^FileNotFoundException: Invalid inode path/,
    why: 'Both refuse to compare snapshots of /.reserved/.inodes, with other words.',
  },
  {
    calls: /^getSnapshotDiffReport/,
    here: /^AccessControlException: Permission denied: .*access=READ,/,
    there: /./,
    why: 'Apache checks neither the current state nor a compared subdirectory, and shows the names in private directories.',
  },
  {
    calls: /^getErasureCodingPolicy$/,
    here: /^FileNotFoundException: Path not found: (\/.reserved|.*\/.snapshot)$/,
    there: /^{}$/,
    why: 'Nothing exists at this path. Apache answers as if there were a file without a policy.',
  },
  {
    calls: /^getContentSummary$/,
    here: /^AccessControlException: Permission denied: .*access=READ_EXECUTE/,
    there: /^AccessControlException: Permission denied: .*access=READ_EXECUTE/,
    why: 'The caller may not read several directories of the tree. Each names the one that it reaches first.',
  },
  {
    calls: /^getBlockLocations$/,
    here: /^AccessControlException: .*access=EXECUTE/,
    there: /^FileNotFoundException/,
    why: 'Apache says that a file does not exist even if the caller may not look into the directory.',
  },
  {
    calls: /^getQuotaUsage$/,
    here: /./,
    there: /^AccessControlException: Permission denied by sticky bit/,
    why: 'Apache also wants the permission to delete what is in a sticky directory. For rfs, the permission to read is enough.',
  },
  {
    calls: /^rename2$/,
    here: /^AccessControlException: Permission denied by sticky bit/,
    there: /^(?!AccessControlException)/,
    why: "Apache lets a rename replace another user's entry in a sticky directory. rfs refuses that, like POSIX.",
    treesDiffer: true,
  },
];

/** Returns undefined where the answers must be equal. Otherwise says whether the two trees may differ now. */
export function findIntendedDifference(
  step: DifferentialCall,
  here: string,
  there: string,
): { readonly treesDiffer: boolean } | undefined {
  const found = WANTED_DIFFERENCES.find(
    (each) => each.calls.test(step.name) && each.here.test(here) && each.there.test(there),
  );
  return found && { treesDiffer: found.treesDiffer === true };
}
