import type {
  AclEntryProto,
  CacheDirectiveInfoProto,
  CachePoolInfoProto,
  ECSchemaProto,
  StorageTypeProto,
  XAttrProto,
} from '@rfs/protocol/messages';
import type { DelegationTokenIdentifier } from '@rfs/protocol/tokens';

/** A block or a block group. `id` has its in-memory form (@rfs/base/ids): UNREPRESENTABLE_ID if no number can represent it. */
export interface EditOpBlock {
  readonly id: number;
  readonly stamp: number;
  readonly lengthBytes: number;
}

/** PermissionStatus */
export interface PermissionStatus {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

/** The call that caused an op, for the retry cache. `clientId` is empty if no client did. */
export interface RetryCacheIds {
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

interface NewEntry extends AtPath, PermissionStatus {
  readonly inodeId: number;
  readonly modificationTimeMs: number;
}

interface Attributes {
  /** The entries that the inode stores (AclFeature), not its whole logical ACL. */
  readonly acl: readonly AclEntryProto[];
  readonly xattrs: readonly XAttrProto[];
}

/** In CLOSE, `inodeId` is 0. */
export interface AddCloseOpFields extends NewEntry {
  /** 1 for a striped file. */
  readonly replication: number;
  readonly accessTimeMs: number;
  readonly blockSizeBytes: number;
  readonly blocks: readonly EditOpBlock[];
}

interface Renaming extends AtPath, RetryCacheIds {
  readonly destination: string;
  readonly timeMs: number;
}

interface OfSnapshot extends AtPath, RetryCacheIds {
  readonly name: string;
  /** Undefined before layout -66. */
  readonly timeMs: number | undefined;
}

interface OfToken {
  readonly token: DelegationTokenIdentifier;
}

/** The fields of each kind of op. The kinds have the names of FSEditLogOpCodes, without `OP_`. */
export interface EditOpFields {
  ADD: AddCloseOpFields &
    Attributes &
    ByWriter &
    RetryCacheIds & {
      readonly overwrite: boolean;
      /** 0 to inherit. */
      readonly storagePolicyId: number;
      /** 0 for a replicated file. */
      readonly ecPolicyId: number;
    };
  CLOSE: AddCloseOpFields;
  APPEND: AtPath & ByWriter & RetryCacheIds & { readonly newBlock: boolean };
  /** `previous` is the block before the new one, with its final length. */
  ADD_BLOCK: AtPath & RetryCacheIds & { readonly previous: EditOpBlock | undefined; readonly block: EditOpBlock };
  UPDATE_BLOCKS: AtPath & RetryCacheIds & { readonly blocks: readonly EditOpBlock[] };
  /** `block` is what the last block becomes, unless the file is cut at the end of a block. */
  TRUNCATE: AtPath &
    ByWriter & { readonly lengthBytes: number; readonly timeMs: number; readonly block: EditOpBlock | undefined };
  CONCAT_DELETE: AtPath & RetryCacheIds & { readonly sources: readonly string[]; readonly timeMs: number };
  REASSIGN_LEASE: AtPath & { readonly holder: string; readonly newHolder: string };
  MKDIR: NewEntry & Attributes;
  SYMLINK: NewEntry & RetryCacheIds & { readonly target: string; readonly accessTimeMs: number };
  DELETE: AtPath & RetryCacheIds & { readonly timeMs: number };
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
  SET_XATTR: AtPath & RetryCacheIds & { readonly xattrs: readonly XAttrProto[] };
  REMOVE_XATTR: AtPath & RetryCacheIds & { readonly xattrs: readonly XAttrProto[] };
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
  ADD_CACHE_DIRECTIVE: RetryCacheIds & { readonly directive: CacheDirectiveInfoProto };
  MODIFY_CACHE_DIRECTIVE: RetryCacheIds & { readonly directive: CacheDirectiveInfoProto };
  REMOVE_CACHE_DIRECTIVE: RetryCacheIds & { readonly id: number };
  ADD_CACHE_POOL: RetryCacheIds & { readonly pool: CachePoolInfoProto };
  MODIFY_CACHE_POOL: RetryCacheIds & { readonly pool: CachePoolInfoProto };
  REMOVE_CACHE_POOL: RetryCacheIds & { readonly name: string };
  ADD_ERASURE_CODING_POLICY: RetryCacheIds & { readonly schema: ECSchemaProto; readonly cellBytes: number };
  ENABLE_ERASURE_CODING_POLICY: RetryCacheIds & { readonly name: string };
  DISABLE_ERASURE_CODING_POLICY: RetryCacheIds & { readonly name: string };
  REMOVE_ERASURE_CODING_POLICY: RetryCacheIds & { readonly name: string };
  ROLLING_UPGRADE_START: { readonly timeMs: number };
  ROLLING_UPGRADE_FINALIZE: { readonly timeMs: number };
  START_LOG_SEGMENT: object;
  END_LOG_SEGMENT: object;
}

export type EditOpKind = keyof EditOpFields;

/** A transaction of Apache's edit log (FSEditLogOp). Without a type argument: any of them. */
export type EditOp<Kind extends EditOpKind = EditOpKind> = {
  [Each in Kind]: { readonly kind: Each; readonly txid: number } & EditOpFields[Each];
}[Kind];
