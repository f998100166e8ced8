import type { Abortable, Mode, Stats } from './stats.js';

/** An entry of an access control list, as `hdfs dfs -getfacl` prints it: `user:alice:r-x`, `group::r--`, `default:other::---`. */
export type AclEntry = `${'' | 'default:'}${'user' | 'group' | 'mask' | 'other'}:${string}`;

/** The methods of a `FileSystem` for status, permissions, access control lists (ACLs) and extended attributes. */
export interface AttributeCalls {
  /** The status of a file or directory. */
  stat(path: string, options?: Abortable): Promise<Stats>;
  /** Like `stat`, but does not follow a symbolic link. */
  lstat(path: string, options?: Abortable): Promise<Stats>;
  /** Fails unless the path exists and this user has the rights in `mode`: `R_OK`, `W_OK` and `X_OK` of `node:fs`. */
  access(path: string, mode?: number, options?: Abortable): Promise<void>;
  /** Sets the permissions and the sticky bit. HDFS has no setuid and setgid bits. */
  chmod(path: string, mode: Mode, options?: Abortable): Promise<void>;
  /** Sets the names of the owner and the group. Undefined, -1 and 0, which is the `uid` and `gid` of every entry, leave one as it is. Other numbers fail with `ENOTSUP`. */
  chown(path: string, owner: string | number | undefined, group?: string | number, options?: Abortable): Promise<void>;
  /** Sets the times. As in `node:fs`, a number is in seconds since 1970. */
  utimes(
    path: string,
    atime: Date | number | string,
    mtime: Date | number | string,
    options?: Abortable,
  ): Promise<void>;
  /** The whole ACL, with the entries that the mode stands for. */
  getAcl(path: string, options?: Abortable): Promise<AclEntry[]>;
  /** Replaces the ACL. It must have entries for the owner, the group and others. */
  setAcl(path: string, entries: readonly AclEntry[], options?: Abortable): Promise<void>;
  /** Adds entries, or changes those for the same users and groups. */
  modifyAcl(path: string, entries: readonly AclEntry[], options?: Abortable): Promise<void>;
  /** Removes entries, which are named without their rights: `user:alice`. */
  removeAclEntries(path: string, entries: readonly AclEntry[], options?: Abortable): Promise<void>;
  /** Removes the entries that a directory passes on to new children. */
  removeDefaultAcl(path: string, options?: Abortable): Promise<void>;
  /** Removes all entries but those for the owner, the group and others. */
  removeAcl(path: string, options?: Abortable): Promise<void>;
  /** The value of an extended attribute. Its name has a namespace: `user.origin`. Fails with `ENODATA` if it is missing. */
  getXattr(path: string, name: string, options?: Abortable): Promise<Buffer>;
  /** All extended attributes that this user may read, by their names. */
  getXattrs(path: string, options?: Abortable): Promise<Record<string, Buffer>>;
  /** Creates or replaces an extended attribute. A string is stored as UTF-8. */
  setXattr(path: string, name: string, value: string | NodeJS.ArrayBufferView, options?: Abortable): Promise<void>;
  /** Removes an extended attribute. Fails with `ENODATA` if it is missing. */
  removeXattr(path: string, name: string, options?: Abortable): Promise<void>;
}
