import { HdfsFileStatusProto_Flags as Flag, type HdfsFileStatusProto } from '../generated/hdfs.js';

/** Hadoop 2 lacks the field `flags`, and has these two in the permission instead (FsPermissionExtension). */
const HADOOP_2_FLAGS = Flag.HAS_ACL | Flag.HAS_CRYPT;
const HADOOP_2_SHIFT = 12;

/** The permission of a file status, with the flags that Hadoop 2 expects there. Later versions ignore them. */
export function permissionWithFlags(mode: number, flags: number): number {
  return mode | ((flags & HADOOP_2_FLAGS) << HADOOP_2_SHIFT);
}

/** The flags of a file status from a namenode of any version. */
export function statusFlagsOf({ flags, permission }: HdfsFileStatusProto): number {
  return (flags ?? 0) | ((permission.perm >> HADOOP_2_SHIFT) & HADOOP_2_FLAGS);
}
