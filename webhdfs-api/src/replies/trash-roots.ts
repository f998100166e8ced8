import { HdfsFileStatusProto_FileType as FileType, type HdfsFileStatusProto } from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonInteger,
  jsonLong,
  jsonNullable,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

/** The fields of JsonUtil.toJsonMap(FileStatus). */
const trashRoot = jsonObject({
  blocksize: jsonLong,
  owner: jsonString,
  path: jsonString,
  length: jsonLong,
  permission: jsonString,
  modification_time: jsonLong,
  isdir: jsonBoolean,
  block_replication: jsonInteger,
  access_time: jsonLong,
  group: jsonString,
});
export type TrashRootJson = JsonOf<typeof trashRoot>;

/** `null` when there is no trash. */
export const trashRootsReply = withJsonRootKey('Paths', jsonNullable(jsonArray(trashRoot)));

export function trashRootJson(path: string, status: HdfsFileStatusProto): TrashRootJson {
  return {
    owner: status.owner,
    path,
    length: status.length,
    isdir: status.fileType === FileType.IS_DIR,
    block_replication: status.block_replication ?? 0,
    blocksize: status.blocksize ?? 0,
    modification_time: status.modification_time,
    access_time: status.access_time,
    permission: (status.permission.perm & 0o1777).toString(8),
    group: status.group,
  };
}
