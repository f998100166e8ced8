import { option } from '../../option.js';
import { boolean, integer, size } from '../../types.js';

/** Settings for ACLs, extended attributes and symbolic links. */
export const attributeOptions = {
  aclsEnabled: option({
    key: 'dfs.namenode.acls.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether access control lists may be read and changed. Existing ones are enforced in any case.',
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
    help: 'The most extended attributes that one file or directory may have in the namespaces user and trusted.',
  }),
  maxXAttrBytes: option({
    key: 'dfs.namenode.fs-limits.max-xattr-size',
    type: size(1, 32_768),
    default: '16384',
    help: 'The largest size of an extended attribute, name and value together.',
  }),
  symlinksEnabled: option({
    key: 'rfs.namenode.symlinks.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether clients may create symbolic links. In HDFS they never can; only its tests switch this on.',
  }),
};
