import {
  type HdfsFileStatusProto,
  HdfsFileStatusProto_FileType,
  HdfsFileStatusProto_Flags,
  statusFlagsOf,
} from '@rfs/protocol/messages';

/** The status of a file, directory or link in any file system. */
export interface FileStatus {
  readonly kind: 'file' | 'directory' | 'link';
  /** The absolute path, decoded, without scheme and authority. */
  readonly path: string;
  /** 0 for directories. */
  readonly lengthBytes: number;
  /** 0 for directories. */
  readonly replication: number;
  /** 0 for directories. */
  readonly blockSizeBytes: number;
  readonly modifiedMs: number;
  /** 0 for directories. */
  readonly accessedMs: number;
  /** The permission bits and the sticky bit (0o1777). */
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
  readonly hasAcl: boolean;
  readonly isErasureCoded: boolean;
  readonly isEncrypted: boolean;
  /** The inode id; 0 if the file system has none. */
  readonly fileId: number;
  readonly linkTarget: string | undefined;
}

/** A name may begin with U+FEFF, which a decoder drops by default. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** The status in a namenode's response. `path` is the full path that was requested or listed. */
export function statusFromProto(proto: HdfsFileStatusProto, path: string): FileStatus {
  const flags = statusFlagsOf(proto);
  return {
    kind: kindOf(proto),
    path,
    lengthBytes: proto.length,
    replication: proto.block_replication ?? 0,
    blockSizeBytes: proto.blocksize ?? 0,
    modifiedMs: proto.modification_time,
    accessedMs: proto.access_time,
    mode: proto.permission.perm & 0o1777,
    owner: proto.owner,
    group: proto.group,
    hasAcl: (flags & HdfsFileStatusProto_Flags.HAS_ACL) !== 0,
    isErasureCoded: (flags & HdfsFileStatusProto_Flags.HAS_EC) !== 0,
    isEncrypted: (flags & HdfsFileStatusProto_Flags.HAS_CRYPT) !== 0,
    fileId: proto.fileId ?? 0,
    linkTarget: proto.symlink === undefined ? undefined : decoder.decode(proto.symlink),
  };
}

/** The name of an entry in the listed directory. It is empty for a file that was itself listed. */
export function entryNameFromProto(proto: HdfsFileStatusProto): string {
  return decoder.decode(proto.path);
}

function kindOf(proto: HdfsFileStatusProto): FileStatus['kind'] {
  switch (proto.fileType) {
    case HdfsFileStatusProto_FileType.IS_DIR:
      return 'directory';
    case HdfsFileStatusProto_FileType.IS_SYMLINK:
      return 'link';
    default:
      return 'file';
  }
}
