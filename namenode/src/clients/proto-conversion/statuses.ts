import { ROOT_INODE_ID } from '@rfs/base/ids';
import { ecPolicyToProto } from '@rfs/protocol/erasure-coding';
import type { DirectoryListingProto, HdfsFileStatusProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import { permissionWithFlags, HdfsFileStatusProto_Flags as StatusFlag } from '@rfs/protocol/messages';
import { type FileStatus, InodeFlag, InodeKind, type Listing } from '../../namespace/index.js';

const NO_BYTES = new Uint8Array(0);

/** In HDFS the root is the only directory that may have snapshots from the start (FSDirectory.createRoot). */
function flagsOf({ id, flags, ecPolicy }: FileStatus): number {
  const acl = (flags & InodeFlag.HAS_ACL) === 0 ? 0 : StatusFlag.HAS_ACL;
  const crypt = (flags & InodeFlag.ENCRYPTED) === 0 ? 0 : StatusFlag.HAS_CRYPT;
  const snapshots = id === ROOT_INODE_ID || (flags & InodeFlag.SNAPSHOTTABLE) !== 0 ? StatusFlag.SNAPSHOT_ENABLED : 0;
  return acl | crypt | snapshots | (ecPolicy === undefined ? 0 : StatusFlag.HAS_EC);
}

/** A status without any flags, as in listings of snapshots. */
export function toPlainFileStatusProto(status: FileStatus): HdfsFileStatusProto {
  return { ...toFileStatusProto(status), permission: { perm: status.mode }, flags: 0 };
}

/** A page of a directory without locations, as a message for clients. */
export function toDirectoryListingProto({ entries, remaining }: Listing): DirectoryListingProto {
  return { partialListing: entries.map((status) => toFileStatusProto(status)), remainingEntries: remaining };
}

/** The status of an inode as a message for clients. `locations` is only given when the client requested locations. */
export function toFileStatusProto(status: FileStatus, locations?: LocatedBlocksProto): HdfsFileStatusProto {
  const flags = flagsOf(status);
  return {
    fileType: status.kind,
    path: status.name === '' ? NO_BYTES : Buffer.from(status.name, 'utf8'),
    length: status.lengthBytes,
    permission: { perm: permissionWithFlags(status.mode, flags) },
    owner: status.owner,
    group: status.group,
    modification_time: status.mtimeMs,
    access_time: status.atimeMs,
    symlink: status.kind === InodeKind.SYMLINK ? Buffer.from(status.target, 'utf8') : undefined,
    block_replication: status.replication,
    blocksize: status.blockSizeBytes,
    locations,
    fileId: status.id,
    childrenNum: status.childCount,
    fileEncryptionInfo: status.encryption,
    storagePolicy: status.storagePolicy,
    ecPolicy: status.ecPolicy && ecPolicyToProto(status.ecPolicy),
    flags,
    namespace: undefined,
  };
}
