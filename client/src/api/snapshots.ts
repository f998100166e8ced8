import type { Abortable } from './stats.js';

/** The methods of a `FileSystem` for snapshots. A snapshot is read like any directory, and `readdir` of `DIRECTORY/.snapshot` lists them. */
export interface SnapshotCalls {
  /** Makes a directory snapshottable. Only for superusers. */
  allowSnapshots(directory: string, options?: Abortable): Promise<void>;
  /** Undoes `allowSnapshots`. The directory must have no snapshots. Only for superusers. */
  disallowSnapshots(directory: string, options?: Abortable): Promise<void>;
  /** Takes a snapshot and returns its path. By default it is named after the time. */
  createSnapshot(directory: string, name?: string, options?: Abortable): Promise<string>;
  /** Gives a snapshot another name. */
  renameSnapshot(directory: string, oldName: string, newName: string, options?: Abortable): Promise<void>;
  /** Deletes a snapshot. */
  deleteSnapshot(directory: string, name: string, options?: Abortable): Promise<void>;
  /** The changes between two snapshots. Without `to`, those up to now. */
  snapshotDiff(directory: string, from: string, to?: string, options?: Abortable): Promise<SnapshotChange[]>;
}

/** A line of a snapshot diff. Paths are relative to the directory, whose own path is empty. */
export type SnapshotChange =
  | { readonly kind: 'created' | 'deleted' | 'modified'; readonly path: string }
  | { readonly kind: 'renamed'; readonly path: string; readonly to: string };
