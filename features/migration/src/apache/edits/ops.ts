import type {
  AclEntryProto,
  CacheDirectiveInfoProto,
  CachePoolInfoProto,
  ECSchemaProto,
  StorageTypeProto,
  XAttrProto,
} from '@rfs/protocol/messages';
import type { DelegationToken } from '@rfs/protocol/tokens';

/** A block or a block group. `id` has its in-memory form (@rfs/base/ids): FOREIGN_ID if no number can represent it. */
export interface EditBlock {
  readonly id: number;
  readonly stamp: number;
  readonly lengthBytes: number;
}

/** PermissionStatus */
export interface Ownership {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

/** The call that caused an op, for the retry cache. `clientId` is empty if no client did. */
export interface FromCall {
  readonly clientId: Uint8Array;
  readonly callId: number;
}

interface AtPath {
  readonly path: string;
}

interface ByWriter {
  readonly clientName: string;
  readonly clientMachine: string;
}

interface NewEntry extends AtPath, Ownership {
  readonly inodeId: number;
  readonly modificationTimeMs: number;
}

interface Attributes {
  /** The entries that the inode stores (AclFeature), not its whole logical ACL. */
  readonly acl: readonly AclEntryProto[];
  readonly xattrs: readonly XAttrProto[];
}

/** In CLOSE, `inodeId` is 0. */
export interface FileState extends NewEntry {
  /** 1 for a striped file. */
  readonly replication: number;
  readonly accessTimeMs: number;
  readonly blockSizeBytes: number;
  readonly blocks: readonly EditBlock[];
}

interface Renaming extends AtPath, FromCall {
  readonly destination: string;
  readonly timeMs: number;
}

interface OfSnapshot extends AtPath, FromCall {
  readonly name: string;
  /** Undefined before layout -66. */
  readonly timeMs: number | undefined;
}

interface OfToken {
  readonly token: DelegationToken;
}

/** The fields of each kind of op. The kinds have the names of FSEditLogOpCodes, without `OP_`. */
export interface EditFields {
  ADD: FileState &
    Attributes &
    ByWriter &
    FromCall & {
      readonly overwrite: boolean;
      /** 0 to inherit. */
      readonly storagePolicyId: number;
      /** 0 for a replicated file. */
      readonly ecPolicyId: number;
    };
  CLOSE: FileState;
  APPEND: AtPath & ByWriter & FromCall & { readonly newBlock: boolean };
  /** `previous` is the block before the new one, with its final length. */
  ADD_BLOCK: AtPath & FromCall & { readonly previous: EditBlock | undefined; readonly block: EditBlock };
  UPDATE_BLOCKS: AtPath & FromCall & { readonly blocks: readonly EditBlock[] };
  /** `block` is what the last block becomes, unless the file is cut at the end of a block. */
  TRUNCATE: AtPath &
    ByWriter & { readonly lengthBytes: number; readonly timeMs: number; readonly block: EditBlock | undefined };
  CONCAT_DELETE: AtPath & FromCall & { readonly sources: readonly string[]; readonly timeMs: number };
  REASSIGN_LEASE: AtPath & { readonly holder: string; readonly newHolder: string };
  MKDIR: NewEntry & Attributes;
  SYMLINK: NewEntry & FromCall & { readonly target: string; readonly accessTimeMs: number };
  DELETE: AtPath & FromCall & { readonly timeMs: number };
  RENAME_OLD: Renaming;
  RENAME: Renaming & { readonly overwrite: boolean };
  SET_REPLICATION: AtPath & { readonly replication: number };
  SET_PERMISSIONS: AtPath & { readonly mode: number };
  /** An empty name leaves the owner or group unchanged. */
  SET_OWNER: AtPath & { readonly owner: string; readonly group: string };
  /** A time of -1 leaves that time unchanged. */
  TIMES: AtPath & { readonly modificationTimeMs: number; readonly accessTimeMs: number };
  /** -1 clears a quota, and MAX_LONG leaves it unchanged. */
  SET_QUOTA: AtPath & { readonly nameQuota: number; readonly spaceQuota: number };
  SET_QUOTA_BY_STORAGETYPE: AtPath & { readonly storageType: StorageTypeProto; readonly spaceQuota: number };
  SET_STORAGE_POLICY: AtPath & { readonly storagePolicyId: number };
  /** The whole logical ACL. Without entries, the ACL is removed. */
  SET_ACL: AtPath & { readonly acl: readonly AclEntryProto[] };
  SET_XATTR: AtPath & FromCall & { readonly xattrs: readonly XAttrProto[] };
  REMOVE_XATTR: AtPath & FromCall & { readonly xattrs: readonly XAttrProto[] };
  ALLOW_SNAPSHOT: AtPath;
  DISALLOW_SNAPSHOT: AtPath;
  CREATE_SNAPSHOT: OfSnapshot;
  DELETE_SNAPSHOT: OfSnapshot;
  RENAME_SNAPSHOT: OfSnapshot & { readonly newName: string };
  SET_GENSTAMP_V1: { readonly stamp: number };
  SET_GENSTAMP_V2: { readonly stamp: number };
  /** A negative id is that of a block group. */
  ALLOCATE_BLOCK_ID: { readonly blockId: number };
  GET_DELEGATION_TOKEN: OfToken & { readonly expiryMs: number };
  RENEW_DELEGATION_TOKEN: OfToken & { readonly expiryMs: number };
  CANCEL_DELEGATION_TOKEN: OfToken;
  UPDATE_MASTER_KEY: { readonly id: number; readonly expiryMs: number; readonly key: Uint8Array };
  ADD_CACHE_DIRECTIVE: FromCall & { readonly directive: CacheDirectiveInfoProto };
  MODIFY_CACHE_DIRECTIVE: FromCall & { readonly directive: CacheDirectiveInfoProto };
  REMOVE_CACHE_DIRECTIVE: FromCall & { readonly id: number };
  ADD_CACHE_POOL: FromCall & { readonly pool: CachePoolInfoProto };
  MODIFY_CACHE_POOL: FromCall & { readonly pool: CachePoolInfoProto };
  REMOVE_CACHE_POOL: FromCall & { readonly name: string };
  ADD_ERASURE_CODING_POLICY: FromCall & { readonly schema: ECSchemaProto; readonly cellBytes: number };
  ENABLE_ERASURE_CODING_POLICY: FromCall & { readonly name: string };
  DISABLE_ERASURE_CODING_POLICY: FromCall & { readonly name: string };
  REMOVE_ERASURE_CODING_POLICY: FromCall & { readonly name: string };
  ROLLING_UPGRADE_START: { readonly timeMs: number };
  ROLLING_UPGRADE_FINALIZE: { readonly timeMs: number };
  START_LOG_SEGMENT: object;
  END_LOG_SEGMENT: object;
}

export type EditKind = keyof EditFields;

/** A transaction of Apache's edit log (FSEditLogOp). Without a type argument: any of them. */
export type EditOp<Kind extends EditKind = EditKind> = {
  [Each in Kind]: { readonly kind: Each; readonly txid: number } & EditFields[Each];
}[Kind];
