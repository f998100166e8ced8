import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
import { readLengthPrefixed, readTokenIdentifier, readVariableLong } from '@rfs/protocol/tokens';
import { AclEditLogProto, XAttrEditLogProto } from '../../generated/edits.js';
import {
  readAclEntries,
  readBlockArray,
  readCacheDirective,
  readCachePool,
  readCompactBlockArray,
  readDelimitedMessage,
  readList,
  readPermissionStatus,
  readQuotaOrLimit,
  readRetryCacheIds,
  readShortString,
  readStorageType,
} from './field-readers.js';
import type { AddCloseOpFields, EditOp, EditOpFields, EditOpKind } from './ops.js';

/** The length of an op's RPC ids (client id and call id), without and with a client id. */
const CALL_BYTES = [6, 22];

/** Options.Rename.OVERWRITE */
const OVERWRITE = 1;

type Body<Fields> = readonly [opcode: number, read: (r: ByteReader, layout: number) => Fields];

/** The opcode of each kind, and its fields in the order of the file (FSEditLogOp.readFields). */
const BODIES: { readonly [Kind in EditOpKind]: Body<EditOpFields[Kind]> } = {
  ADD: [
    0,
    (r, layout) => ({
      ...fileState(r),
      ...attributes(r),
      ...writer(r),
      overwrite: r.uint8() !== 0,
      storagePolicyId: r.uint8(),
      ecPolicyId: layoutSupports(layout, LayoutFeature.ERASURE_CODING) ? r.uint8() : 0,
      ...readRetryCacheIds(r),
    }),
  ],
  RENAME_OLD: [1, (r) => ({ ...renaming(r), ...readRetryCacheIds(r) })],
  DELETE: [2, (r) => ({ path: readShortString(r), timeMs: r.int64(), ...readRetryCacheIds(r) })],
  MKDIR: [
    3,
    (r) => {
      const entry = { inodeId: r.int64(), path: readShortString(r), modificationTimeMs: r.int64() };
      // The access time, which a directory does not have.
      r.skip(8);
      return { ...entry, ...readPermissionStatus(r), ...attributes(r) };
    },
  ],
  SET_REPLICATION: [4, (r) => ({ path: readShortString(r), replication: r.uint16() })],
  SET_PERMISSIONS: [7, (r) => ({ path: readShortString(r), mode: r.uint16() })],
  SET_OWNER: [8, (r) => ({ path: readShortString(r), owner: readShortString(r), group: readShortString(r) })],
  CLOSE: [9, fileState],
  SET_GENSTAMP_V1: [10, (r) => ({ stamp: r.int64() })],
  TIMES: [13, (r) => ({ path: readShortString(r), ...times(r) })],
  SET_QUOTA: [
    14,
    (r) => ({ path: readShortString(r), nameQuota: readQuotaOrLimit(r), spaceQuota: readQuotaOrLimit(r) }),
  ],
  RENAME: [15, (r) => ({ ...renaming(r), overwrite: r.bytes(r.int32()).includes(OVERWRITE), ...readRetryCacheIds(r) })],
  CONCAT_DELETE: [
    16,
    (r) => ({
      path: readShortString(r),
      sources: readList(r, r.int32(), readShortString),
      timeMs: r.int64(),
      ...readRetryCacheIds(r),
    }),
  ],
  SYMLINK: [
    17,
    (r) => ({
      inodeId: r.int64(),
      path: readShortString(r),
      target: readShortString(r),
      ...times(r),
      ...readPermissionStatus(r),
      ...readRetryCacheIds(r),
    }),
  ],
  GET_DELEGATION_TOKEN: [18, tokenWithExpiry],
  RENEW_DELEGATION_TOKEN: [19, tokenWithExpiry],
  CANCEL_DELEGATION_TOKEN: [20, (r) => ({ token: token(r) })],
  UPDATE_MASTER_KEY: [
    21,
    (r) => ({ id: readVariableLong(r), expiryMs: readVariableLong(r), key: readLengthPrefixed(r) }),
  ],
  REASSIGN_LEASE: [
    22,
    (r) => ({ holder: readShortString(r), path: readShortString(r), newHolder: readShortString(r) }),
  ],
  END_LOG_SEGMENT: [23, () => ({})],
  START_LOG_SEGMENT: [24, () => ({})],
  UPDATE_BLOCKS: [25, (r) => ({ path: readShortString(r), blocks: readCompactBlockArray(r), ...readRetryCacheIds(r) })],
  CREATE_SNAPSHOT: [
    26,
    (r, layout) => ({ path: readShortString(r), name: readShortString(r), ...snapshotEnd(r, layout) }),
  ],
  DELETE_SNAPSHOT: [
    27,
    (r, layout) => ({ path: readShortString(r), name: readShortString(r), ...snapshotEnd(r, layout) }),
  ],
  RENAME_SNAPSHOT: [
    28,
    (r, layout) => ({
      path: readShortString(r),
      name: readShortString(r),
      newName: readShortString(r),
      ...snapshotEnd(r, layout),
    }),
  ],
  ALLOW_SNAPSHOT: [29, (r) => ({ path: readShortString(r) })],
  DISALLOW_SNAPSHOT: [30, (r) => ({ path: readShortString(r) })],
  SET_GENSTAMP_V2: [31, (r) => ({ stamp: r.int64() })],
  ALLOCATE_BLOCK_ID: [32, (r) => ({ blockId: r.id64() })],
  ADD_BLOCK: [
    33,
    (r) => {
      const path = readShortString(r);
      const [block, previous, ...more] = readCompactBlockArray(r).reverse();
      if (block === undefined || more.length > 0) throw new MalformedBytes('it must have one or two blocks');
      return { path, previous, block, ...readRetryCacheIds(r) };
    },
  ],
  ADD_CACHE_DIRECTIVE: [34, (r) => ({ directive: readCacheDirective(r), ...readRetryCacheIds(r) })],
  REMOVE_CACHE_DIRECTIVE: [35, (r) => ({ id: r.int64(), ...readRetryCacheIds(r) })],
  ADD_CACHE_POOL: [36, (r) => ({ pool: readCachePool(r), ...readRetryCacheIds(r) })],
  MODIFY_CACHE_POOL: [37, (r) => ({ pool: readCachePool(r), ...readRetryCacheIds(r) })],
  REMOVE_CACHE_POOL: [38, named],
  MODIFY_CACHE_DIRECTIVE: [39, (r) => ({ directive: readCacheDirective(r), ...readRetryCacheIds(r) })],
  SET_ACL: [
    40,
    (r) => {
      const { src, entries } = readDelimitedMessage(r, AclEditLogProto);
      return { path: src, acl: entries };
    },
  ],
  ROLLING_UPGRADE_START: [41, (r) => ({ timeMs: r.int64() })],
  ROLLING_UPGRADE_FINALIZE: [42, (r) => ({ timeMs: r.int64() })],
  SET_XATTR: [43, xattrChange],
  REMOVE_XATTR: [44, xattrChange],
  SET_STORAGE_POLICY: [45, (r) => ({ path: readShortString(r), storagePolicyId: r.uint8() })],
  TRUNCATE: [
    46,
    (r) => ({
      path: readShortString(r),
      ...writer(r),
      lengthBytes: r.int64(),
      timeMs: r.int64(),
      block: readCompactBlockArray(r)[0],
    }),
  ],
  APPEND: [47, (r) => ({ path: readShortString(r), ...writer(r), newBlock: r.uint8() !== 0, ...readRetryCacheIds(r) })],
  SET_QUOTA_BY_STORAGETYPE: [
    48,
    (r) => ({ path: readShortString(r), storageType: readStorageType(r), spaceQuota: readQuotaOrLimit(r) }),
  ],
  ADD_ERASURE_CODING_POLICY: [
    49,
    (r) => {
      const units = { codecName: readShortString(r), dataUnits: r.int32(), parityUnits: r.int32() };
      const cellBytes = r.int32();
      const options = readList(r, r.int32(), () => ({ key: readShortString(r), value: readShortString(r) }));
      return { schema: { ...units, options }, cellBytes, ...readRetryCacheIds(r) };
    },
  ],
  ENABLE_ERASURE_CODING_POLICY: [50, named],
  DISABLE_ERASURE_CODING_POLICY: [51, named],
  REMOVE_ERASURE_CODING_POLICY: [52, named],
};

const BY_OPCODE = new Map(Object.entries(BODIES).map(([kind, [opcode, read]]) => [opcode, { kind, read }]));

/** Decodes the body of an op, which must fill the reader. The op keeps none of its bytes. Throws MalformedBytes. */
export function decodeEditOp(opcode: number, txid: number, reader: ByteReader, layout: number): EditOp {
  const body = BY_OPCODE.get(opcode);
  if (body === undefined) throw new MalformedBytes(`opcode ${opcode} is unknown`);
  const op = { kind: body.kind, txid, ...body.read(reader, layout) };
  if (reader.remaining > 0) throw new MalformedBytes(`${reader.remaining} bytes follow the fields of ${body.kind}`);
  return op as EditOp;
}

function times(r: ByteReader) {
  return { modificationTimeMs: r.int64(), accessTimeMs: r.int64() };
}

function fileState(r: ByteReader): AddCloseOpFields {
  const head = { inodeId: r.int64(), path: readShortString(r), replication: r.uint16(), ...times(r) };
  return { ...head, blockSizeBytes: r.int64(), blocks: readBlockArray(r), ...readPermissionStatus(r) };
}

function attributes(r: ByteReader) {
  return { acl: readAclEntries(r), xattrs: readDelimitedMessage(r, XAttrEditLogProto).xAttrs };
}

function writer(r: ByteReader) {
  return { clientName: readShortString(r), clientMachine: readShortString(r) };
}

function renaming(r: ByteReader) {
  return { path: readShortString(r), destination: readShortString(r), timeMs: r.int64() };
}

function named(r: ByteReader) {
  return { name: readShortString(r), ...readRetryCacheIds(r) };
}

/**
 * Reads the end of a snapshot op. Hadoop 3.3.0 logs the time but has the layout of 3.2 (HDFS-15566), so only the op's
 * length reveals the field.
 */
function snapshotEnd(r: ByteReader, layout: number) {
  const isOf330 = layout === LayoutFeature.EXPANDED_STRING_TABLE && !CALL_BYTES.includes(r.remaining);
  return {
    timeMs: isOf330 || layoutSupports(layout, LayoutFeature.SNAPSHOT_MODIFICATION_TIME) ? r.int64() : undefined,
    ...readRetryCacheIds(r),
  };
}

function xattrChange(r: ByteReader) {
  const { src = '', xAttrs } = readDelimitedMessage(r, XAttrEditLogProto);
  return { path: src, xattrs: xAttrs, ...readRetryCacheIds(r) };
}

function token(r: ByteReader) {
  const version = r.uint8();
  if (version !== 0) throw new MalformedBytes(`version ${version} of a delegation token is unknown`);
  return readTokenIdentifier(r);
}

function tokenWithExpiry(r: ByteReader) {
  return { token: token(r), expiryMs: r.int64() };
}
