import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { Layout, supports } from '@rfs/protocol/layouts';
import { readIdentifier, readSized, readVariableLong } from '@rfs/protocol/tokens';
import { AclEditLogProto, XAttrEditLogProto } from '../../generated/edits.js';
import type { EditFields, EditKind, EditOp, FileState } from './ops.js';
import {
  aclEntries,
  blocks,
  cacheDirective,
  cachePool,
  compactBlocks,
  delimited,
  fromCall,
  limit,
  list,
  ownership,
  storageType,
  string,
} from './values.js';

/** The length of an op's RPC ids (client id and call id), without and with a client id. */
const CALL_BYTES = [6, 22];

/** Options.Rename.OVERWRITE */
const OVERWRITE = 1;

type Body<Fields> = readonly [opcode: number, read: (r: ByteReader, layout: number) => Fields];

/** The opcode of each kind, and its fields in the order of the file (FSEditLogOp.readFields). */
const BODIES: { readonly [Kind in EditKind]: Body<EditFields[Kind]> } = {
  ADD: [
    0,
    (r, layout) => ({
      ...fileState(r),
      ...attributes(r),
      ...writer(r),
      overwrite: r.uint8() !== 0,
      storagePolicyId: r.uint8(),
      ecPolicyId: supports(layout, Layout.ERASURE_CODING) ? r.uint8() : 0,
      ...fromCall(r),
    }),
  ],
  RENAME_OLD: [1, (r) => ({ ...renaming(r), ...fromCall(r) })],
  DELETE: [2, (r) => ({ path: string(r), timeMs: r.int64(), ...fromCall(r) })],
  MKDIR: [
    3,
    (r) => {
      const entry = { inodeId: r.int64(), path: string(r), modificationTimeMs: r.int64() };
      // The access time, which a directory does not have.
      r.skip(8);
      return { ...entry, ...ownership(r), ...attributes(r) };
    },
  ],
  SET_REPLICATION: [4, (r) => ({ path: string(r), replication: r.uint16() })],
  SET_PERMISSIONS: [7, (r) => ({ path: string(r), mode: r.uint16() })],
  SET_OWNER: [8, (r) => ({ path: string(r), owner: string(r), group: string(r) })],
  CLOSE: [9, fileState],
  SET_GENSTAMP_V1: [10, (r) => ({ stamp: r.int64() })],
  TIMES: [13, (r) => ({ path: string(r), ...times(r) })],
  SET_QUOTA: [14, (r) => ({ path: string(r), nameQuota: limit(r), spaceQuota: limit(r) })],
  RENAME: [15, (r) => ({ ...renaming(r), overwrite: r.bytes(r.int32()).includes(OVERWRITE), ...fromCall(r) })],
  CONCAT_DELETE: [
    16,
    (r) => ({ path: string(r), sources: list(r, r.int32(), string), timeMs: r.int64(), ...fromCall(r) }),
  ],
  SYMLINK: [
    17,
    (r) => ({ inodeId: r.int64(), path: string(r), target: string(r), ...times(r), ...ownership(r), ...fromCall(r) }),
  ],
  GET_DELEGATION_TOKEN: [18, tokenWithExpiry],
  RENEW_DELEGATION_TOKEN: [19, tokenWithExpiry],
  CANCEL_DELEGATION_TOKEN: [20, (r) => ({ token: token(r) })],
  UPDATE_MASTER_KEY: [21, (r) => ({ id: readVariableLong(r), expiryMs: readVariableLong(r), key: readSized(r) })],
  REASSIGN_LEASE: [22, (r) => ({ holder: string(r), path: string(r), newHolder: string(r) })],
  END_LOG_SEGMENT: [23, () => ({})],
  START_LOG_SEGMENT: [24, () => ({})],
  UPDATE_BLOCKS: [25, (r) => ({ path: string(r), blocks: compactBlocks(r), ...fromCall(r) })],
  CREATE_SNAPSHOT: [26, (r, layout) => ({ path: string(r), name: string(r), ...snapshotEnd(r, layout) })],
  DELETE_SNAPSHOT: [27, (r, layout) => ({ path: string(r), name: string(r), ...snapshotEnd(r, layout) })],
  RENAME_SNAPSHOT: [
    28,
    (r, layout) => ({ path: string(r), name: string(r), newName: string(r), ...snapshotEnd(r, layout) }),
  ],
  ALLOW_SNAPSHOT: [29, (r) => ({ path: string(r) })],
  DISALLOW_SNAPSHOT: [30, (r) => ({ path: string(r) })],
  SET_GENSTAMP_V2: [31, (r) => ({ stamp: r.int64() })],
  ALLOCATE_BLOCK_ID: [32, (r) => ({ blockId: r.id64() })],
  ADD_BLOCK: [
    33,
    (r) => {
      const path = string(r);
      const [block, previous, ...more] = compactBlocks(r).reverse();
      if (block === undefined || more.length > 0) throw new MalformedBytes('it must have one or two blocks');
      return { path, previous, block, ...fromCall(r) };
    },
  ],
  ADD_CACHE_DIRECTIVE: [34, (r) => ({ directive: cacheDirective(r), ...fromCall(r) })],
  REMOVE_CACHE_DIRECTIVE: [35, (r) => ({ id: r.int64(), ...fromCall(r) })],
  ADD_CACHE_POOL: [36, (r) => ({ pool: cachePool(r), ...fromCall(r) })],
  MODIFY_CACHE_POOL: [37, (r) => ({ pool: cachePool(r), ...fromCall(r) })],
  REMOVE_CACHE_POOL: [38, named],
  MODIFY_CACHE_DIRECTIVE: [39, (r) => ({ directive: cacheDirective(r), ...fromCall(r) })],
  SET_ACL: [
    40,
    (r) => {
      const { src, entries } = delimited(r, AclEditLogProto);
      return { path: src, acl: entries };
    },
  ],
  ROLLING_UPGRADE_START: [41, (r) => ({ timeMs: r.int64() })],
  ROLLING_UPGRADE_FINALIZE: [42, (r) => ({ timeMs: r.int64() })],
  SET_XATTR: [43, xattrChange],
  REMOVE_XATTR: [44, xattrChange],
  SET_STORAGE_POLICY: [45, (r) => ({ path: string(r), storagePolicyId: r.uint8() })],
  TRUNCATE: [
    46,
    (r) => ({ path: string(r), ...writer(r), lengthBytes: r.int64(), timeMs: r.int64(), block: compactBlocks(r)[0] }),
  ],
  APPEND: [47, (r) => ({ path: string(r), ...writer(r), newBlock: r.uint8() !== 0, ...fromCall(r) })],
  SET_QUOTA_BY_STORAGETYPE: [48, (r) => ({ path: string(r), storageType: storageType(r), spaceQuota: limit(r) })],
  ADD_ERASURE_CODING_POLICY: [
    49,
    (r) => {
      const units = { codecName: string(r), dataUnits: r.int32(), parityUnits: r.int32() };
      const cellBytes = r.int32();
      const options = list(r, r.int32(), () => ({ key: string(r), value: string(r) }));
      return { schema: { ...units, options }, cellBytes, ...fromCall(r) };
    },
  ],
  ENABLE_ERASURE_CODING_POLICY: [50, named],
  DISABLE_ERASURE_CODING_POLICY: [51, named],
  REMOVE_ERASURE_CODING_POLICY: [52, named],
};

const BY_OPCODE = new Map(Object.entries(BODIES).map(([kind, [opcode, read]]) => [opcode, { kind, read }]));

/** Decodes the body of an op, which must fill the reader. The op keeps none of its bytes. Throws MalformedBytes. */
export function decodeOp(opcode: number, txid: number, reader: ByteReader, layout: number): EditOp {
  const body = BY_OPCODE.get(opcode);
  if (body === undefined) throw new MalformedBytes(`opcode ${opcode} is unknown`);
  const op = { kind: body.kind, txid, ...body.read(reader, layout) };
  if (reader.remaining > 0) throw new MalformedBytes(`${reader.remaining} bytes follow the fields of ${body.kind}`);
  return op as EditOp;
}

function times(r: ByteReader) {
  return { modificationTimeMs: r.int64(), accessTimeMs: r.int64() };
}

function fileState(r: ByteReader): FileState {
  const head = { inodeId: r.int64(), path: string(r), replication: r.uint16(), ...times(r) };
  return { ...head, blockSizeBytes: r.int64(), blocks: blocks(r), ...ownership(r) };
}

function attributes(r: ByteReader) {
  return { acl: aclEntries(r), xattrs: delimited(r, XAttrEditLogProto).xAttrs };
}

function writer(r: ByteReader) {
  return { clientName: string(r), clientMachine: string(r) };
}

function renaming(r: ByteReader) {
  return { path: string(r), destination: string(r), timeMs: r.int64() };
}

function named(r: ByteReader) {
  return { name: string(r), ...fromCall(r) };
}

/**
 * Reads the end of a snapshot op. Hadoop 3.3.0 logs the time but has the layout of 3.2 (HDFS-15566), so only the op's
 * length reveals the field.
 */
function snapshotEnd(r: ByteReader, layout: number) {
  const isOf330 = layout === Layout.EXPANDED_STRING_TABLE && !CALL_BYTES.includes(r.remaining);
  return {
    timeMs: isOf330 || supports(layout, Layout.SNAPSHOT_MODIFICATION_TIME) ? r.int64() : undefined,
    ...fromCall(r),
  };
}

function xattrChange(r: ByteReader) {
  const { src = '', xAttrs } = delimited(r, XAttrEditLogProto);
  return { path: src, xattrs: xAttrs, ...fromCall(r) };
}

function token(r: ByteReader) {
  const version = r.uint8();
  if (version !== 0) throw new MalformedBytes(`version ${version} of a delegation token is unknown`);
  return readIdentifier(r);
}

function tokenWithExpiry(r: ByteReader) {
  return { token: token(r), expiryMs: r.int64() };
}
