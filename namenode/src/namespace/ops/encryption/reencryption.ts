import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { ReencryptionInfoProto } from '@rfs/protocol/messages';
import {
  CancelReencryptionCommand,
  CommandKind,
  type ReencryptedFile,
  ReencryptFilesCommand,
  StartReencryptionCommand,
} from '../../../generated/command.js';
import { putEncryptionZone, putXAttrs } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint, subtreeCommandFootprint } from '../../commands/footprint.js';
import {
  checkEdekLengths,
  checkInodeIdRange,
  checkKeyVersionNameLength,
  createRangeCheck,
  findFirstRefusal,
  skipFieldRangeChecks,
} from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED, SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { InodeKind, pathOf } from '../../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { isSameXAttr } from '../../inodes/xattr.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import { getZoneRoot } from '../../reads/encryption-zones.js';
import type { Refusal } from '../../refusal.js';
import { TablePrefix } from '../../rows/keys.js';
import { xattrsOf } from '../../tree/attributes.js';
import {
  EDEK_XATTR,
  type EncryptionZone,
  edekXAttr,
  findEdekInXAttrs,
  isBeingReencrypted,
  keyNameFromVersionName,
  zoneOf,
  zoneRootedAt,
} from '../../tree/encryption.js';
import { checkVersionBelongsToKey } from './zones.js';

const NO_BYTES = new Uint8Array(0);
const IN_SAFE_MODE = 'NameNode in safemode, cannot re-encrypt ';

/** The maximum number of files that one command re-encrypts. */
export const MAX_REENCRYPTED_FILES_PER_COMMAND = 1000;
const sliceRange = createRangeCheck('number of files in a slice', 0, MAX_REENCRYPTED_FILES_PER_COMMAND);

export const reencryptionCommands = {
  [CommandKind.START_REENCRYPTION]: defineCommand({
    codec: StartReencryptionCommand,
    ranges: ({ ezKeyVersionName: name }) => (name === undefined ? undefined : checkKeyVersionNameLength(name.length)),
    footprint: ({ path }) => subtreeCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: startReencryption,
  }),
  [CommandKind.CANCEL_REENCRYPTION]: defineCommand({
    codec: CancelReencryptionCommand,
    ranges: skipFieldRangeChecks,
    footprint: ({ path }) => inodeCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: cancelReencryption,
  }),
  [CommandKind.REENCRYPT_FILES]: defineCommand({
    codec: ReencryptFilesCommand,
    ranges: (c) =>
      checkInodeIdRange(c.zoneId) ??
      sliceRange(c.files.length + c.failures) ??
      findFirstRefusal(c.files, ({ edek }) => checkEdekLengths(edek)),
    footprint: ({ zoneId }) => ({ ...subtreeCommandFootprint(zoneId), scans: true }),
    reply: REPLY_NOT_CACHED,
    apply: reencryptFiles,
  }),
};

/**
 * Starts re-encrypting all EDEKs of a zone with the newest version of its key
 * (EncryptionZoneManager.reencryptEncryptionZone).
 */
function startReencryption(context: NamespaceOpContext, command: StartReencryptionCommand): true | Refusal {
  const { ezKeyVersionName } = command;
  const zone = changeableZone(context, command.path);
  if (isFailure(zone)) return zone;
  if (isBeingReencrypted(zone)) {
    return failure('IOException', `Zone ${pathOf(zone.root)} is already submitted for re-encryption.`);
  }
  if (ezKeyVersionName === undefined)
    return failure('RetriableException', `The zone ${command.path} has just been made`);
  const foreign = checkVersionBelongsToKey(ezKeyVersionName, zone.info.keyName);
  if (foreign !== undefined) return foreign;
  const submissionTime = context.view.state.timeMs;
  save(context.view, zone, { ezKeyVersionName, submissionTime, canceled: false, numReencrypted: 0, numFailures: 0 });
  return true;
}

/** Cancels a re-encryption. Files that have the new version keep it. */
function cancelReencryption(context: NamespaceOpContext, command: CancelReencryptionCommand): true | Refusal {
  const { view } = context;
  const zone = changeableZone(context, command.path);
  if (isFailure(zone)) return zone;
  if (!isBeingReencrypted(zone)) return failure('IOException', `Zone ${pathOf(zone.root)} is not under re-encryption`);
  const before = zone.info.reencryptionProto as ReencryptionInfoProto;
  save(view, zone, { ...before, canceled: true, completionTime: view.state.timeMs, lastFile: undefined });
  return true;
}

/**
 * Gives the files of one slice their new EDEKs, and records the progress, so that the next leader can resume from
 * there. Returns false for a slice that is out of date.
 */
function reencryptFiles(context: NamespaceOpContext, command: ReencryptFilesCommand): boolean | Refusal {
  const { view } = context;
  const { zoneId, upTo } = command;
  const refusal = checkSafeMode(context, IN_SAFE_MODE, 'a zone');
  if (refusal !== undefined) return refusal;
  const zone = zoneRootedAt(view.tree, view.tree.byId(zoneId));
  if (zone === undefined) {
    view.setRow(view.tree.keys.ofInode(TablePrefix.REENCRYPTIONS, zoneId), undefined, NO_SNAPSHOT_SPANS);
    return false;
  }
  if (!isBeingReencrypted(zone)) return false;
  const before = zone.info.reencryptionProto as ReencryptionInfoProto;
  if (before.ezKeyVersionName !== command.ezKeyVersionName || (before.lastFile ?? '') !== command.after) return false;
  let { numReencrypted } = before;
  for (const file of command.files) if (replaceEdek(view, zone, file)) numReencrypted++;
  save(view, zone, {
    ...before,
    numReencrypted,
    numFailures: before.numFailures + command.failures,
    lastFile: upTo,
    completionTime: upTo === undefined ? view.state.timeMs : undefined,
  });
  return true;
}

/**
 * Replaces a file's EDEK, but only with one derived from the current EDEK, which is the only way to decrypt the file's
 * data.
 */
function replaceEdek(
  view: NamespaceBatchView,
  zone: EncryptionZone,
  { inodeId, oldKey, edek }: ReencryptedFile,
): boolean {
  const file = view.tree.byId(inodeId);
  if (file?.kind !== InodeKind.FILE || zoneOf(view.tree, file)?.root.id !== zone.root.id) return false;
  const xattrs = xattrsOf(view.tree, file);
  const old = findEdekInXAttrs(xattrs);
  if (old === undefined || Buffer.compare(old.key, oldKey) !== 0 || Buffer.compare(old.iv, edek.iv) !== 0) return false;
  if (edek.key.length !== old.key.length || keyNameFromVersionName(edek.ezKeyVersionName) !== zone.info.keyName)
    return false;
  putXAttrs(view, file, [edekXAttr(edek), ...xattrs.filter((xattr) => !isSameXAttr(xattr, EDEK_XATTR))]);
  view.save(file);
  return true;
}

function changeableZone(context: NamespaceOpContext, path: string): EncryptionZone | Refusal {
  const { view, caller } = context;
  return (
    checkSuperuser(caller, 'reencryptEncryptionZone') ??
    checkSafeMode(context, IN_SAFE_MODE, path) ??
    getZoneRoot(view.tree, caller, path)
  );
}

function save(
  view: NamespaceBatchView,
  { root, info }: EncryptionZone,
  reencryptionProto: ReencryptionInfoProto,
): void {
  putEncryptionZone(view, root, { ...info, reencryptionProto });
  const row = reencryptionProto.completionTime === undefined ? NO_BYTES : undefined;
  view.setRow(view.tree.keys.ofInode(TablePrefix.REENCRYPTIONS, root.id), row, NO_SNAPSHOT_SPANS);
}
