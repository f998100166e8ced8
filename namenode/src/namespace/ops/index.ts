import { CommandKind } from '../../generated/command.js';
import type { Operation } from '../batch/context.js';
import type { CommandMessage } from '../commands/commands.js';
import { touchAccessTimes } from './attributes/access-times.js';
import { changeAcl } from './attributes/change-acl.js';
import { removeXAttr, setXAttr } from './attributes/change-xattr.js';
import { setOwner, setPermission, setTimes } from './attributes/owner-and-times.js';
import { setQuota } from './attributes/set-quota.js';
import { setReplication } from './attributes/set-replication.js';
import { setStoragePolicy } from './attributes/set-storage-policy.js';
import { bootstrap, configure, raiseVersion, setSafeMode, skipIds } from './bootstrap.js';
import { cancelReencryption, reencryptFiles, startReencryption } from './encryption/reencryption.js';
import { createEncryptionZone } from './encryption/zones.js';
import { addEcPolicies, setEcPolicy, setEcPolicyState } from './erasure-coding/policies.js';
import { swapBlocks } from './erasure-coding/swap-blocks.js';
import { abortImport, importPage } from './federation/import.js';
import { decide, installTable } from './federation/install.js';
import { prepare } from './federation/prepare.js';
import { abandonBlock } from './files/abandon-block.js';
import { addBlock } from './files/add-block.js';
import { append } from './files/append.js';
import { commitBlockSynchronization } from './files/commit-synchronization.js';
import { complete } from './files/complete.js';
import { concat } from './files/concat.js';
import { create } from './files/create.js';
import { fsync } from './files/fsync.js';
import { updateBlockForPipeline, updatePipeline } from './files/pipeline.js';
import { releaseLease } from './files/release-lease.js';
import { truncate } from './files/truncate.js';
import { createS3Key, revokeS3Key } from './s3-keys.js';
import {
  allowSnapshot,
  createSnapshot,
  deleteSnapshot,
  disallowSnapshot,
  renameSnapshot,
} from './snapshots/commands.js';
import { cancelToken, issueToken, renewToken, revokeTokens } from './tokens.js';
import { createSymlink } from './tree/create-symlink.js';
import { remove } from './tree/delete.js';
import { mkdirs } from './tree/mkdirs.js';
import { purge } from './tree/purge.js';
import { rename } from './tree/rename.js';
import { rename2 } from './tree/rename2.js';

/** The operation for each kind of command. */
export const operations: { readonly [K in CommandKind]: Operation<CommandMessage<K>> } = {
  [CommandKind.BOOTSTRAP]: bootstrap,
  [CommandKind.CONFIGURE]: configure,
  [CommandKind.SET_SAFE_MODE]: setSafeMode,
  [CommandKind.PURGE]: purge,
  [CommandKind.RAISE_VERSION]: raiseVersion,
  [CommandKind.SKIP_IDS]: skipIds,
  [CommandKind.MKDIRS]: mkdirs,
  [CommandKind.CREATE]: create,
  [CommandKind.APPEND]: append,
  [CommandKind.TRUNCATE]: truncate,
  [CommandKind.CONCAT]: concat,
  [CommandKind.RENAME]: rename,
  [CommandKind.RENAME2]: rename2,
  [CommandKind.DELETE]: remove,
  [CommandKind.SET_PERMISSION]: setPermission,
  [CommandKind.SET_OWNER]: setOwner,
  [CommandKind.SET_REPLICATION]: setReplication,
  [CommandKind.SET_TIMES]: setTimes,
  [CommandKind.TOUCH_ACCESS_TIMES]: touchAccessTimes,
  [CommandKind.SET_QUOTA]: setQuota,
  [CommandKind.SET_STORAGE_POLICY]: setStoragePolicy,
  [CommandKind.CHANGE_ACL]: changeAcl,
  [CommandKind.SET_XATTR]: setXAttr,
  [CommandKind.REMOVE_XATTR]: removeXAttr,
  [CommandKind.CREATE_SYMLINK]: createSymlink,
  [CommandKind.ALLOW_SNAPSHOT]: allowSnapshot,
  [CommandKind.DISALLOW_SNAPSHOT]: disallowSnapshot,
  [CommandKind.CREATE_SNAPSHOT]: createSnapshot,
  [CommandKind.RENAME_SNAPSHOT]: renameSnapshot,
  [CommandKind.DELETE_SNAPSHOT]: deleteSnapshot,
  [CommandKind.ISSUE_TOKEN]: issueToken,
  [CommandKind.RENEW_TOKEN]: renewToken,
  [CommandKind.CANCEL_TOKEN]: cancelToken,
  [CommandKind.REVOKE_TOKENS]: revokeTokens,
  [CommandKind.CREATE_S3_KEY]: createS3Key,
  [CommandKind.REVOKE_S3_KEY]: revokeS3Key,
  [CommandKind.CREATE_ENCRYPTION_ZONE]: createEncryptionZone,
  [CommandKind.START_REENCRYPTION]: startReencryption,
  [CommandKind.CANCEL_REENCRYPTION]: cancelReencryption,
  [CommandKind.REENCRYPT_FILES]: reencryptFiles,
  [CommandKind.ADD_EC_POLICIES]: addEcPolicies,
  [CommandKind.SET_EC_POLICY_STATE]: setEcPolicyState,
  [CommandKind.SET_EC_POLICY]: setEcPolicy,
  [CommandKind.SWAP_BLOCKS]: swapBlocks,
  [CommandKind.ADD_BLOCK]: addBlock,
  [CommandKind.ABANDON_BLOCK]: abandonBlock,
  [CommandKind.COMPLETE]: complete,
  [CommandKind.FSYNC]: fsync,
  [CommandKind.UPDATE_BLOCK_FOR_PIPELINE]: updateBlockForPipeline,
  [CommandKind.UPDATE_PIPELINE]: updatePipeline,
  [CommandKind.RELEASE_LEASE]: releaseLease,
  [CommandKind.COMMIT_BLOCK_SYNCHRONIZATION]: commitBlockSynchronization,
  [CommandKind.PREPARE]: prepare,
  [CommandKind.DECIDE]: decide,
  [CommandKind.INSTALL_TABLE]: installTable,
  [CommandKind.IMPORT_PAGE]: importPage,
  [CommandKind.ABORT_IMPORT]: abortImport,
};
