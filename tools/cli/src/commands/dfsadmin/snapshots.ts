import type { FailureError } from '@rfs/base/failure';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  HdfsFileStatusProto_FileType as FileType,
  HdfsFileStatusProto_Flags as Flag,
  snapshottablePaths,
  trashDirectoryOf,
} from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import type { DfsAdminClient } from './connection.js';
import type { DfsAdminSubcommand } from './subcommand.js';

/** The mode of a trash directory, in which all users may create entries (HdfsAdmin.TRASH_PERMISSION). */
const TRASH_MODE = 0o1777;

export const allowSnapshotSubcommand: DfsAdminSubcommand = {
  usage: '-allowSnapshot <snapshotDir>',
  help: 'Allows snapshots of a directory.',
  arity: [1, 1],
  async run([word = ''], admin, terminal) {
    const { path, calls } = admin.at(word);
    await calls.call('allowSnapshot', { snapshotRoot: path });
    const { serverDefaults } = await calls.call('getServerDefaults', {});
    if (serverDefaults.snapshotTrashRootEnabled) await provision(admin, word);
    terminal.out(`Allowing snapshot on ${word} succeeded\n`);
    return 0;
  },
};

export const disallowSnapshotSubcommand: DfsAdminSubcommand = {
  usage: '-disallowSnapshot <snapshotDir>',
  help: 'Disallows snapshots of a directory. The directory must have no snapshots.',
  arity: [1, 1],
  async run([word = ''], admin, terminal) {
    const { path, calls } = admin.at(word);
    await removeEmptyTrash(calls, trashDirectoryOf(path));
    await calls.call('disallowSnapshot', { snapshotRoot: path });
    terminal.out(`Disallowing snapshot on ${word} succeeded\n`);
    return 0;
  },
};

export const provisionSnapshotTrashSubcommand: DfsAdminSubcommand = {
  usage: '-provisionSnapshotTrash <snapshotDir | -all>',
  help: 'Creates a shared trash directory in a snapshottable directory, or in all of them.',
  arity: [1, 1],
  async run([word = ''], admin, terminal) {
    const paths =
      word === '-all' ? snapshottablePaths(await admin.namenodes.call('getSnapshottableDirListing', {})) : [word];
    for (const path of paths) {
      terminal.out(`Successfully provisioned snapshot trash at ${await provision(admin, path)}\n`);
    }
    return 0;
  },
};

/** DistributedFileSystem.provisionSnapshotTrash. Returns the path of the trash. */
async function provision(admin: DfsAdminClient, word: string): Promise<string> {
  const { path, calls } = admin.at(word);
  const { fs: directory } = await calls.call('getFileInfo', { src: path });
  if (directory === undefined) throw refused('FileNotFoundException', `File does not exist: ${path}`);
  if (((directory.flags ?? 0) & Flag.SNAPSHOT_ENABLED) === 0) {
    throw new UsageError(`${path} is not a snapshottable directory.`);
  }
  const src = trashDirectoryOf(path);
  const { fs: trash } = await calls.call('getFileInfo', { src });
  if (trash !== undefined && (trash.permission.perm & 0o1777) !== TRASH_MODE) {
    const text = `Can't provision trash for snapshottable directory ${path} because trash path ${src} already exists.`;
    throw refused('FileAlreadyExistsException', text);
  }
  const permission = { perm: TRASH_MODE };
  await calls.call('mkdirs', { src, masked: permission, createParent: false });
  await calls.call('setPermission', { src, permission });
  return src;
}

/** DistributedFileSystem.checkTrashRootAndRemoveIfEmpty. Throws if the trash is not empty. */
async function removeEmptyTrash(calls: NamenodeCalls, trash: string): Promise<void> {
  const { fs: found } = await calls.call('getFileInfo', { src: trash });
  if (found?.fileType !== FileType.IS_DIR) return;
  const listing = { src: trash, startAfter: new Uint8Array(0), needLocation: false };
  const { dirList } = await calls.call('getListing', listing);
  if ((dirList?.partialListing.length ?? 0) > 0) {
    throw refused('IOException', `Found non-empty trash root at ${trash}. Rename or delete it, then try again.`);
  }
  await calls.call('delete', { src: trash, recursive: false });
}

const refused = (
  code: 'FileNotFoundException' | 'FileAlreadyExistsException' | 'IOException',
  text: string,
): FailureError => refusalError(code, text);
