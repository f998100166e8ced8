import {
  aclFromProto,
  encodeXAttrValue,
  formatAclEntry,
  formatXAttrName,
  type XAttrEncoding,
} from '@rfs/protocol/attributes';
import type { AclStatusProto, XAttrProto } from '@rfs/protocol/messages';
import { jsonArray, jsonBoolean, jsonNullable, jsonObject, jsonString, withJsonRootKey } from './json-serializer.js';

/** The fields of JsonUtil.toJsonString(AclStatus). */
interface AclStatusJson {
  readonly entries: readonly string[];
  readonly group: string;
  readonly owner: string;
  readonly permission: string | undefined;
  readonly stickyBit: boolean;
}

export const aclStatusReply = withJsonRootKey(
  'AclStatus',
  jsonObject<AclStatusJson>(
    {
      entries: jsonArray(jsonString),
      group: jsonString,
      owner: jsonString,
      permission: jsonString,
      stickyBit: jsonBoolean,
    },
    ['permission'],
  ),
);

export function aclStatusJson({ owner, group, sticky, entries, permission }: AclStatusProto): AclStatusJson {
  return {
    entries: aclFromProto(entries).map(formatAclEntry),
    group,
    owner,
    permission: permission?.perm.toString(8),
    stickyBit: sticky,
  };
}

interface XAttrJson {
  readonly name: string;
  readonly value: string | null;
}

export const xattrsReply = withJsonRootKey(
  'XAttrs',
  jsonArray(jsonObject<XAttrJson>({ name: jsonString, value: jsonNullable(jsonString) })),
);

export function xattrsJson(xattrs: readonly XAttrProto[], encoding: XAttrEncoding): XAttrJson[] {
  return xattrs.map((xattr) => ({
    name: formatXAttrName(xattr),
    value: xattr.value === undefined ? null : encodeXAttrValue(xattr.value, encoding),
  }));
}

/** Apache writes the names as JSON inside a string. */
export const xattrNamesReply = withJsonRootKey('XAttrNames', jsonString);

export function xattrNamesJson(xattrs: readonly XAttrProto[]): string {
  return jsonArray(jsonString).write(xattrs.map(formatXAttrName));
}
