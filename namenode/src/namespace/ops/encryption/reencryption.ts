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
import { putXAttrs, putZone } from '../../batch/attribute-rows.js';
import type { BatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type OpContext } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt, subtreeAt } from '../../commands/footprint.js';
import { edekRanges, firstOf, inodeIdRange, keyVersionRange, NO_RANGES, range } from '../../commands/ranges.js';
import { NOT_CACHED, SUCCESS } from '../../commands/replies.js';
import { InodeKind, pathOf } from '../../inodes/inode.js';
import { NO_SPANS } from '../../inodes/snapshot-spans.js';
import { isSameXAttr } from '../../inodes/xattr.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import { getZoneRoot } from '../../reads/encryption-zones.js';
import type { Refusal } from '../../refusal.js';
import { Table } from '../../rows/keys.js';
import { xattrsOf } from '../../tree/attributes.js';
import {
  EDEK_XATTR,
  type EncryptionZone,
  edekIn,
  edekXAttr,
  isBeingReencrypted,
  keyNameOf,
  zoneAt,
  zoneOf,
} from '../../tree/encryption.js';
import { checkVersionOfKey } from './zones.js';

const NO_BYTES = new Uint8Array(0);
const IN_SAFE_MODE = 'NameNode in safemode, cannot re-encrypt ';

/** The maximum number of files that one command re-encrypts. */
export const MAX_REENCRYPTED_FILES = 1000;
const sliceRange = range('number of files in a slice', 0, MAX_REENCRYPTED_FILES);

export const reencryptionCommands = {
  [CommandKind.START_REENCRYPTION]: command({
    codec: StartReencryptionCommand,
    ranges: ({ ezKeyVersionName: name }) => (name === undefined ? undefined : keyVersionRange(name.length)),
    footprint: ({ path }) => subtreeAt(path),
    reply: SUCCESS,
    apply: startReencryption,
  }),
  [CommandKind.CANCEL_REENCRYPTION]: command({
    codec: CancelReencryptionCommand,
    ranges: NO_RANGES,
    footprint: ({ path }) => entryAt(path),
    reply: SUCCESS,
    apply: cancelReencryption,
  }),
  [CommandKind.REENCRYPT_FILES]: command({
    codec: ReencryptFilesCommand,
    ranges: (c) =>
      inodeIdRange(c.zoneId) ??
      sliceRange(c.files.length + c.failures) ??
      firstOf(c.files, ({ edek }) => edekRanges(edek)),
    footprint: ({ zoneId }) => ({ ...subtreeAt(zoneId), scans: true }),
    reply: NOT_CACHED,
    apply: reencryptFiles,
  }),
};

/**
 * Starts re-encrypting all EDEKs of a zone with the newest version of its key
 * (EncryptionZoneManager.reencryptEncryptionZone).
 */
function startReencryption(context: OpContext, command: StartReencryptionCommand): true | Refusal {
  const { ezKeyVersionName } = command;
  const zone = changeableZone(context, command.path);
  if (isFailure(zone)) return zone;
  if (isBeingReencrypted(zone)) {
    return failure('IOException', `Zone ${pathOf(zone.root)} is already submitted for re-encryption.`);
  }
  if (ezKeyVersionName === undefined)
    return failure('RetriableException', `The zone ${command.path} has just been made`);
  const foreign = checkVersionOfKey(ezKeyVersionName, zone.info.keyName);
  if (foreign !== undefined) return foreign;
  const submissionTime = context.view.state.timeMs;
  save(context.view, zone, { ezKeyVersionName, submissionTime, canceled: false, numReencrypted: 0, numFailures: 0 });
  return true;
}

/** Cancels a re-encryption. Files that have the new version keep it. */
function cancelReencryption(context: OpContext, command: CancelReencryptionCommand): true | Refusal {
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
function reencryptFiles(context: OpContext, command: ReencryptFilesCommand): boolean | Refusal {
  const { view } = context;
  const { zoneId, upTo } = command;
  const refusal = checkSafeMode(context, IN_SAFE_MODE, 'a zone');
  if (refusal !== undefined) return refusal;
  const zone = zoneAt(view.tree, view.tree.byId(zoneId));
  if (zone === undefined) {
    view.setRow(view.tree.keys.ofInode(Table.REENCRYPTIONS, zoneId), undefined, NO_SPANS);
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
function replaceEdek(view: BatchView, zone: EncryptionZone, { inodeId, oldKey, edek }: ReencryptedFile): boolean {
  const file = view.tree.byId(inodeId);
  if (file?.kind !== InodeKind.FILE || zoneOf(view.tree, file)?.root.id !== zone.root.id) return false;
  const xattrs = xattrsOf(view.tree, file);
  const old = edekIn(xattrs);
  if (old === undefined || Buffer.compare(old.key, oldKey) !== 0 || Buffer.compare(old.iv, edek.iv) !== 0) return false;
  if (edek.key.length !== old.key.length || keyNameOf(edek.ezKeyVersionName) !== zone.info.keyName) return false;
  putXAttrs(view, file, [edekXAttr(edek), ...xattrs.filter((xattr) => !isSameXAttr(xattr, EDEK_XATTR))]);
  view.save(file);
  return true;
}

function changeableZone(context: OpContext, path: string): EncryptionZone | Refusal {
  const { view, caller } = context;
  return (
    checkSuperuser(caller, 'reencryptEncryptionZone') ??
    checkSafeMode(context, IN_SAFE_MODE, path) ??
    getZoneRoot(view.tree, caller, path)
  );
}

function save(view: BatchView, { root, info }: EncryptionZone, reencryptionProto: ReencryptionInfoProto): void {
  putZone(view, root, { ...info, reencryptionProto });
  const row = reencryptionProto.completionTime === undefined ? NO_BYTES : undefined;
  view.setRow(view.tree.keys.ofInode(Table.REENCRYPTIONS, root.id), row, NO_SPANS);
}
