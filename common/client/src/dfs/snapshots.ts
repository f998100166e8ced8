import { isPathWithin } from '@rfs/base/text';
import { refusalError } from '@rfs/protocol/exceptions';
import { OpenFilesTypeProto, type SnapshotDiffReportEntryProto, snapshottablePaths } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/**
 * One line of a snapshot diff (SnapshotDiffReport.DiffReportEntry). Paths are relative to the directory, whose own path is
 * empty. `path` is that of the earlier state: a created entry has the earlier path of its parent. `to` is that of the later state.
 */
export type SnapshotDiffEntry =
  | { readonly kind: 'created' | 'deleted' | 'modified'; readonly path: string }
  | { readonly kind: 'renamed'; readonly path: string; readonly to: string };

/** Calls for the snapshots of snapshottable directories. */
export class DfsSnapshots {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /** Makes a directory snapshottable, if it is not yet. Only superusers may. */
  async allow(directory: string): Promise<void> {
    await this.namenodes.call('allowSnapshot', { snapshotRoot: directory });
  }

  /** Undoes `allow`. Throws SnapshotException while the directory has snapshots. */
  async disallow(directory: string): Promise<void> {
    await this.namenodes.call('disallowSnapshot', { snapshotRoot: directory });
  }

  /** The changes between two snapshots. Without `to`, those up to the present state. */
  async diff(directory: string, from: string, to = ''): Promise<SnapshotDiffEntry[]> {
    const request = { snapshotRoot: directory, fromSnapshot: from, toSnapshot: to };
    return (await this.namenodes.call('getSnapshotDiffReport', request)).diffReport.diffReportEntries.map(diffEntryOf);
  }

  /** Creates a snapshot and returns its path. Without a name, the snapshot is named after the current time. */
  async create(directory: string, name?: string): Promise<string> {
    const request = { snapshotRoot: directory, snapshotName: name };
    return (await this.namenodes.call('createSnapshot', request)).snapshotPath;
  }

  async rename(directory: string, oldName: string, newName: string): Promise<void> {
    const names = { snapshotOldName: oldName, snapshotNewName: newName };
    await this.namenodes.call('renameSnapshot', { snapshotRoot: directory, ...names });
  }

  async remove(directory: string, name: string): Promise<void> {
    await this.namenodes.call('deleteSnapshot', { snapshotRoot: directory, snapshotName: name });
  }

  /** The paths of the files below a directory that are being written, and so may still grow in its snapshots. For superusers. */
  async openFiles(directory: string): Promise<string[]> {
    const paths: string[] = [];
    for (let id = 0; ;) {
      const types = [OpenFilesTypeProto.ALL_OPEN_FILES];
      const { entries, hasMore } = await this.namenodes.call('listOpenFiles', { id, types, path: directory });
      // The namenode also lists /ab for /a.
      for (const { path } of entries) if (isPathWithin(path, directory)) paths.push(path);
      if (!hasMore || entries.length === 0) return paths;
      id = entries.at(-1)!.id;
    }
  }

  /** Returns the paths of the user's snapshottable directories; a superuser gets all. */
  async directories(): Promise<string[]> {
    return snapshottablePaths(await this.namenodes.call('getSnapshottableDirListing', {}));
  }
}

const KINDS: Readonly<Record<string, 'created' | 'deleted' | 'modified'>> = {
  '+': 'created',
  '-': 'deleted',
  M: 'modified',
};

function diffEntryOf({
  modificationLabel: label,
  fullpath,
  targetPath,
}: SnapshotDiffReportEntryProto): SnapshotDiffEntry {
  const path = relativePath(fullpath);
  if (label === 'R' && targetPath !== undefined) return { kind: 'renamed', path, to: relativePath(targetPath) };
  const kind = KINDS[label];
  if (kind === undefined)
    throw refusalError('IOException', `A snapshot diff has the unknown change "${label}" for ${path}`);
  return { kind, path };
}

function relativePath(bytes: Uint8Array): string {
  const path = Buffer.from(bytes).toString();
  if (!/(^|\/)\.\.?(\/|$)/.test(path)) return path;
  throw refusalError('InvalidPathException', `A snapshot diff has the invalid path "${path}"`);
}
