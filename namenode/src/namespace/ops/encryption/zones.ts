import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type CipherSuiteProto,
  CryptoProtocolVersionProto,
  decodePerFileEncryptionInfoProto,
  decodeZoneEncryptionInfoProto,
  type ZoneEncryptionInfoProto,
} from '@rfs/protocol/messages';
import { CommandKind, type CreateCommand, CreateEncryptionZoneCommand } from '../../../generated/command.js';
import { putEncryptionZone } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { subtreeCommandFootprint } from '../../commands/footprint.js';
import { checkEdekLengths, createRangeCheck } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type Directory, type Inode, InodeKind, pathOf } from '../../inodes/inode.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { MAX_PRINCIPAL_NAME_LENGTH } from '../../rows/string-table.js';
import {
  type Edek,
  isBeingReencrypted,
  keyNameFromVersionName,
  ZONE_XATTR,
  zoneOf,
  zoneRootedAt,
  zoneRowOf,
} from '../../tree/encryption.js';
import { isReservedRawPath } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import type { InodeTree } from '../../tree/tree.js';

const NOT_EMPTY = 'Attempt to create an encryption zone for a non-empty directory.';
const NOT_A_DIRECTORY = 'Attempt to create an encryption zone for a file.';

/** AES and SM4 (CipherSuiteProto). */
const suiteRange = createRangeCheck('cipher suite', 2, 3, 'IOException');
const keyNameRange = createRangeCheck('length of the name of a key', 1, MAX_PRINCIPAL_NAME_LENGTH);

function zoneRanges({ suite, keyName }: Omit<CreateEncryptionZoneCommand, 'path'>): Refusal | undefined {
  return suiteRange(suite) ?? keyNameRange(keyName.length);
}

export const encryptionZoneCommands = {
  [CommandKind.CREATE_ENCRYPTION_ZONE]: defineCommand({
    codec: CreateEncryptionZoneCommand,
    ranges: zoneRanges,
    footprint: ({ path }) => ({ ...subtreeCommandFootprint(path), whenShared: 'IF_UNDIVIDED' }),
    reply: SUCCESS_REPLY_CODEC,
    apply: createEncryptionZone,
  }),
};

/** Makes an empty directory the root of an encryption zone (EncryptionZoneManager.createEncryptionZone). */
function createEncryptionZone(context: NamespaceOpContext, command: CreateEncryptionZoneCommand): true | Refusal {
  const { view, caller } = context;
  const refusal =
    checkSuperuser(caller, 'createEncryptionZone') ??
    checkSafeMode(context, 'Cannot create encryption zone on ', command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE);
  if (isFailure(path)) return path;
  const { last } = path;
  if (last === undefined) return failure('FileNotFoundException', `cannot find ${path.text}`);
  if (last.kind !== InodeKind.DIRECTORY) return failure('IOException', NOT_A_DIRECTORY);
  if (zoneRootedAt(view.tree, last))
    return failure('IOException', `Directory ${path.text} is already an encryption zone.`);
  if (last.childCount > 0) return failure('IOException', NOT_EMPTY);
  addZone(view, last, command.keyName, command.suite as CipherSuiteProto);
  return true;
}

function addZone(view: NamespaceBatchView, root: Directory, keyName: string, suite: CipherSuiteProto): void {
  putEncryptionZone(view, root, { suite, cryptoProtocolVersion: CryptoProtocolVersionProto.ENCRYPTION_ZONES, keyName });
  view.save(root);
  view.feed.xattrSet(root, { ...ZONE_XATTR, value: new Uint8Array(zoneRowOf(view.tree, root) as Uint8Array) }, false);
}

/**
 * Sets the attribute of a zone, as a copy below `/.reserved/raw` does. HDFS accepts any value for any directory. Here
 * the directory must have no files yet, or be a zone with the same key: otherwise its files would be unencrypted or
 * unreadable.
 */
export function setZoneXAttr(view: NamespaceBatchView, inode: Inode, value: Uint8Array): true | Refusal {
  const info = parse<ZoneEncryptionInfoProto>(decodeZoneEncryptionInfoProto, value);
  if (isFailure(info)) return info;
  const { keyName, suite } = info;
  const invalid = zoneRanges({ keyName, suite });
  if (invalid !== undefined) return invalid;
  if (inode.kind !== InodeKind.DIRECTORY) return failure('IOException', NOT_A_DIRECTORY);
  const existing = zoneRootedAt(view.tree, inode)?.info;
  if (existing !== undefined) {
    if (existing.keyName === keyName && existing.suite === suite) return true;
    return failure(
      'IOException',
      `Directory ${pathOf(inode)} is already an encryption zone with the key ${existing.keyName}. ` +
        'Its key and cipher suite cannot be changed. Copy the data to a new zone instead.',
    );
  }
  if (inode.fileCount > 0) return failure('IOException', NOT_EMPTY);
  addZone(view, inode, keyName, suite);
  return true;
}

/** Checks an EDEK that a client sets as an attribute (FSDirXAttrOp.unprotectedSetXAttrs). */
export function checkEdekXAttr(tree: InodeTree, inode: Inode, value: Uint8Array): Refusal | undefined {
  const zone = zoneOf(tree, inode);
  if (zone === undefined || inode.kind !== InodeKind.FILE) {
    return failure('IOException', 'Cannot add raw feInfo XAttr to a file in a non-encryption zone');
  }
  const edek = parse<Edek>(decodePerFileEncryptionInfoProto, value);
  return isFailure(edek)
    ? edek
    : (checkEdekLengths(edek) ?? checkVersionBelongsToKey(edek.ezKeyVersionName, zone.info.keyName));
}

export function checkVersionBelongsToKey(version: string, keyName: string): Refusal | undefined {
  if (keyNameFromVersionName(version) === keyName) return undefined;
  return failure('IllegalArgumentException', `KeyVersion '${version}' does not belong to the key '${keyName}'`);
}

function parse<T>(decode: (reader: ByteReader, end: number) => T, value: Uint8Array): T | Refusal {
  try {
    return decode(new ByteReader(value), value.length);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return failure('IOException', `The value of the attribute cannot be parsed: ${error.message}`);
  }
}

/**
 * The EDEK that a new file gets; undefined outside of zones and below `/.reserved/raw`. The leader has fetched it for
 * the zone that it saw. If the file's zone has another key by now, the client must retry.
 */
export function edekForCreate(tree: InodeTree, command: CreateCommand, path: ResolvedPath): Edek | undefined | Refusal {
  const zone = zoneOf(tree, path.dirs.at(-1));
  if (zone === undefined || isReservedRawPath(command.path)) return undefined;
  const { edek } = command;
  if (edek !== undefined && keyNameFromVersionName(edek.ezKeyVersionName) === zone.info.keyName) return edek;
  return failure(
    'RetryStartFileException',
    `Cannot create ${path.text} without a key for the encryption zone ${pathOf(zone.root)}. Either the zone has just ` +
      'changed, or the namenode has no hadoop.security.key.provider.path',
  );
}

/**
 * Rejects a rename into or out of an encryption zone, or inside one that is being re-encrypted
 * (EncryptionZoneManager.checkMoveValidity).
 */
export function checkRenameAcrossZones(
  tree: InodeTree,
  source: ResolvedPath,
  destination: ResolvedPath,
): Refusal | undefined {
  const from = zoneOf(tree, source.dirs.at(-1));
  const to = zoneOf(tree, destination.dirs.at(-1));
  const refuse = (why: string): Refusal => failure('IOException', `${source.text} can't be moved ${why}`);
  if (from === undefined) return to && refuse('into an encryption zone.');
  if (to === undefined) return refuse('from an encryption zone.');
  if (from.root.id !== to.root.id) {
    return refuse(`from encryption zone ${pathOf(from.root)} to encryption zone ${pathOf(to.root)}.`);
  }
  if (!isBeingReencrypted(from)) return undefined;
  return refuse(`because encryption zone ${pathOf(from.root)} is currently under re-encryption`);
}
