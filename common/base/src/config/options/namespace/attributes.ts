import { option } from '../../option.js';
import { boolean, integer, size } from '../../types.js';

/** Settings for ACLs, extended attributes and symbolic links. */
export const attributeOptions = {
  aclsEnabled: option({
    key: 'dfs.namenode.acls.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether ACLs can be read and changed. Existing ACLs are always enforced.',
  }),
  posixAclInheritance: option({
    key: 'dfs.namenode.posix.acl.inheritance.enabled',
    type: boolean(),
    default: 'true',
    help: "Whether the client's umask is ignored where a default access control list is inherited, as in POSIX.",
  }),
  xattrsEnabled: option({
    key: 'dfs.namenode.xattrs.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether extended attributes may be read and changed.',
  }),
  maxXAttrs: option({
    key: 'dfs.namenode.fs-limits.max-xattrs-per-inode',
    type: integer(0, 0xffffffff),
    default: '32',
    help: 'Maximum number of extended attributes per file or directory, in the user and trusted namespaces.',
  }),
  maxXAttrBytes: option({
    key: 'dfs.namenode.fs-limits.max-xattr-size',
    type: size(1, 32_768),
    default: '16384',
    help: 'Maximum combined size of the name and value of an extended attribute.',
  }),
  symlinksEnabled: option({
    key: 'rfs.namenode.symlinks.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether clients can create symbolic links. HDFS enables them only in its tests.',
  }),
};
