import {
  aclFromProto,
  encodeXAttrValue,
  formatAclEntry,
  formatXAttrName,
  type XAttrEncoding,
} from '@rfs/protocol/attributes';
import type { AclStatusProto, XAttrProto } from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonNullable,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

/** The fields of JsonUtil.toJsonString(AclStatus). */
export const aclStatusReply = withJsonRootKey(
  'AclStatus',
  jsonObject(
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

export function aclStatusJson({
  owner,
  group,
  sticky,
  entries,
  permission,
}: AclStatusProto): JsonOf<typeof aclStatusReply> {
  return {
    entries: aclFromProto(entries).map(formatAclEntry),
    group,
    owner,
    permission: permission?.perm.toString(8),
    stickyBit: sticky,
  };
}

export const xattrsReply = withJsonRootKey(
  'XAttrs',
  jsonArray(jsonObject({ name: jsonString, value: jsonNullable(jsonString) })),
);

export function xattrsJson(xattrs: readonly XAttrProto[], encoding: XAttrEncoding): JsonOf<typeof xattrsReply> {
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
