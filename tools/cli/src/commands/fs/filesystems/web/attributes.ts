import { orThrow } from '@rfs/base/failure';
import {
  type AclEntry,
  decodeXAttrValue,
  encodeXAttrValue,
  formatAclEntry,
  formatXAttrName,
  parseAclSpec,
  parseXAttrName,
} from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import type { AclAndXAttrApi } from '../contract.js';
import type { WebHdfsTransport } from './transport.js';

/** The length of `r-x` at the end of an ACL entry. */
const ACCESS_LENGTH = 3;

/** Access control lists and extended attributes through WebHDFS. */
export class WebHdfsAclsAndXAttrs implements AclAndXAttrApi {
  private readonly calls: WebHdfsTransport;

  constructor(calls: WebHdfsTransport) {
    this.calls = calls;
  }

  async aclEntries(path: string): Promise<AclEntry[]> {
    const { AclStatus } = await this.calls.json<{ readonly AclStatus: { readonly entries: readonly string[] } }>(
      'GET',
      'GETACLSTATUS',
      path,
    );
    return orThrow(parseAclSpec(AclStatus.entries.join(','), true));
  }

  async modifyAcl(path: string, entries: readonly AclEntry[]): Promise<void> {
    await this.calls.json('PUT', 'MODIFYACLENTRIES', path, { aclspec: entries.map(formatAclEntry).join(',') });
  }

  async removeAclEntries(path: string, entries: readonly AclEntry[]): Promise<void> {
    const names = entries.map((entry) => formatAclEntry(entry).slice(0, -ACCESS_LENGTH));
    await this.calls.json('PUT', 'REMOVEACLENTRIES', path, { aclspec: names.join(',') });
  }

  async setAcl(path: string, entries: readonly AclEntry[]): Promise<void> {
    await this.calls.json('PUT', 'SETACL', path, { aclspec: entries.map(formatAclEntry).join(',') });
  }

  async removeDefaultAcl(path: string): Promise<void> {
    await this.calls.json('PUT', 'REMOVEDEFAULTACL', path);
  }

  async removeAcl(path: string): Promise<void> {
    await this.calls.json('PUT', 'REMOVEACL', path);
  }

  async xattrs(path: string, wanted: readonly XAttrProto[] = []): Promise<XAttrProto[]> {
    const { XAttrs } = await this.calls.json<{
      readonly XAttrs: readonly { readonly name: string; readonly value: string | null }[];
    }>('GET', 'GETXATTRS', path, { 'xattr.name': wanted.map(formatXAttrName), encoding: 'HEX' });
    return XAttrs.map(({ name, value }) =>
      orThrow(parseXAttrName(name, value === null ? undefined : orThrow(decodeXAttrValue(value)))),
    );
  }

  async setXAttr(path: string, xattr: XAttrProto): Promise<void> {
    const value = xattr.value && encodeXAttrValue(xattr.value, 'HEX');
    const parameters = { 'xattr.name': formatXAttrName(xattr), 'xattr.value': value, flag: 'CREATE,REPLACE' };
    await this.calls.json('PUT', 'SETXATTR', path, parameters);
  }

  async removeXAttr(path: string, xattr: XAttrProto): Promise<void> {
    await this.calls.json('PUT', 'REMOVEXATTR', path, { 'xattr.name': formatXAttrName(xattr) });
  }
}
