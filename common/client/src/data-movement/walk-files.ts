import { refusalError } from '@rfs/protocol/exceptions';
import { HdfsFileStatusProto_FileType as FileType, type HdfsFileStatusProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/** A file as it was listed. */
export interface WalkedFile {
  /** The path, for messages only. The file may have been renamed since, so calls address it by {@link reservedInodePath}. */
  readonly path: string;
  readonly status: HdfsFileStatusProto;
}

/** The path that leads to an inode wherever it is moved. */
export function reservedInodePath(fileId: number | undefined): string {
  return `/.reserved/.inodes/${fileId}`;
}

/** The cluster's internal files, such as the copies of conversions, are neither converted nor moved. */
export const SYSTEM_DIRECTORY = '/system';

/**
 * The files at and below a path, depth first. Links are not followed, and directories that `skips` names are left out.
 * Throws FailureError, with FileNotFoundException when nothing is at the path.
 */
export async function* walkFiles(
  namenodes: NamenodeCalls,
  path: string,
  skips: (directoryId: number) => boolean = () => false,
): AsyncGenerator<WalkedFile, void> {
  const { fs: status } = await namenodes.call('getFileInfo', { src: path });
  if (status === undefined) throw refusalError('FileNotFoundException', `File does not exist: ${path}`);
  if (status.fileType === FileType.IS_FILE) yield { path, status };
  else yield* filesIn(namenodes, path, skips);
}

async function* filesIn(
  namenodes: NamenodeCalls,
  directory: string,
  skips: (directoryId: number) => boolean,
): AsyncGenerator<WalkedFile, void> {
  let startAfter: Uint8Array = new Uint8Array(0);
  for (;;) {
    const { dirList } = await namenodes.call('getListing', { src: directory, startAfter, needLocation: false });
    for (const status of dirList?.partialListing ?? []) {
      const path = `${directory.replace(/\/$/, '')}/${Buffer.from(status.path).toString()}`;
      if (status.fileType === FileType.IS_FILE) yield { path, status };
      else if (status.fileType === FileType.IS_DIR && path !== SYSTEM_DIRECTORY && !skips(status.fileId ?? 0)) {
        yield* filesIn(namenodes, path, skips);
      }
    }
    const last = dirList?.partialListing.at(-1);
    if (last === undefined || dirList?.remainingEntries === 0) return;
    startAfter = last.path;
  }
}
