import { type AclEntry, aclFromProto, aclToProto } from '@rfs/protocol/attributes';
import { type XAttrProto, XAttrSetFlagProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/**
 * Access control lists and extended attributes of one file system. `@rfs/protocol/attributes` has their text format.
 */
export class DfsAttributes {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /** The entries that are not part of the file mode. */
  async aclEntries(path: string): Promise<AclEntry[]> {
    return aclFromProto((await this.namenodes.call('getAclStatus', { src: path })).result.entries);
  }

  /** Adds entries. An existing entry for the same user, group or mask is replaced. */
  async modifyAcl(path: string, entries: readonly AclEntry[]): Promise<void> {
    await this.namenodes.call('modifyAclEntries', { src: path, aclSpec: aclToProto(entries) });
  }

  /** Removes the entries for the same users, groups or masks. */
  async removeAclEntries(path: string, entries: readonly AclEntry[]): Promise<void> {
    await this.namenodes.call('removeAclEntries', { src: path, aclSpec: aclToProto(entries) });
  }

  /** Replaces the whole list of each scope that has entries. */
  async setAcl(path: string, entries: readonly AclEntry[]): Promise<void> {
    await this.namenodes.call('setAcl', { src: path, aclSpec: aclToProto(entries) });
  }

  async removeDefaultAcl(path: string): Promise<void> {
    await this.namenodes.call('removeDefaultAcl', { src: path });
  }

  /** Removes all entries except owner, group and others. */
  async removeAcl(path: string): Promise<void> {
    await this.namenodes.call('removeAcl', { src: path });
  }

  /** The wanted attributes, or all attributes that this user may see. */
  async xattrs(path: string, wanted: readonly XAttrProto[] = []): Promise<XAttrProto[]> {
    return (await this.namenodes.call('getXAttrs', { src: path, xAttrs: [...wanted] })).xAttrs;
  }

  /** Sets an attribute. `flag` says whether it may be new, may exist, or both (the default). */
  async setXAttr(
    path: string,
    xattr: XAttrProto,
    flag = XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE,
  ): Promise<void> {
    await this.namenodes.call('setXAttr', { src: path, xAttr: xattr, flag });
  }

  async removeXAttr(path: string, xattr: XAttrProto): Promise<void> {
    await this.namenodes.call('removeXAttr', { src: path, xAttr: xattr });
  }
}
