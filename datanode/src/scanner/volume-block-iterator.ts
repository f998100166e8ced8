import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  type FileSystem,
  isSingleFileError,
  parseReplicaFileName,
  type ReplicaFileName,
  subdirOf,
  subdirPath,
  type Volume,
} from '../store/index.js';
import { type ScanCursor, SUBDIR_NAME } from './cursor.js';

/**
 * Visits the finalized block files on a volume, sorted by their names as text. HDFS uses the same order, so its cursors
 * have the same meaning. Only the names of one directory are in memory at a time.
 */
export class VolumeBlockIterator {
  private readonly files: FileSystem;
  private readonly volume: Volume;
  private readonly cursor: ScanCursor;
  private readonly name: ReplicaFileName = {
    kind: 'other',
    blockId: 0 as BlockId,
    generationStamp: 0 as GenerationStamp,
  };
  private entries: string[] | null = null;
  private index = 0;
  /** The block file that was returned last. The cursor moves there when the caller is done with it. */
  private pending: string | null = null;

  /** @param cursor where to begin; it is updated during the walk */
  constructor(files: FileSystem, volume: Volume, cursor: ScanCursor) {
    this.files = files;
    this.volume = volume;
    this.cursor = cursor;
  }

  /**
   * The next block. Calling this means that the caller is done with the previous one. Returns null at the end, and the
   * cursor shows that too.
   */
  async next(): Promise<BlockId | null> {
    const { cursor } = this;
    if (this.pending !== null) cursor.entry = this.pending;
    this.pending = null;
    for (;;) {
      this.entries ??= await this.readDirectory();
      while (this.index < this.entries.length) {
        const entry = this.entries[this.index++]!;
        const { blockId } = parseReplicaFileName(entry, this.name);
        // Readers do not look for a block in this directory, so the file is not a replica.
        if (subdirPath(subdirOf(blockId)) !== `${cursor.directory}/${cursor.subdirectory}`) continue;
        this.pending = entry;
        return blockId;
      }
      if (!(await this.nextDirectory())) {
        cursor.atEnd = true;
        return null;
      }
    }
  }

  private async readDirectory(): Promise<string[]> {
    const { directory, subdirectory, entry } = this.cursor;
    this.index = 0;
    if (directory === null || subdirectory === null) return [];
    const names = await this.list(`${this.volume.directories.finalized}/${directory}/${subdirectory}`);
    return names
      .filter((name) => parseReplicaFileName(name, this.name).kind === 'block' && (entry === null || name > entry))
      .sort();
  }

  /**
   * An unreadable directory is treated as empty, so that the walk continues. The directory scanner reports the error.
   */
  private list(directory: string): Promise<string[]> {
    return this.files.list(directory).catch((error: Error) => {
      if (!isSingleFileError(error)) throw error;
      return [];
    });
  }

  private async nextDirectory(): Promise<boolean> {
    const { cursor } = this;
    const root = this.volume.directories.finalized;
    this.entries = null;
    cursor.entry = null;
    if (cursor.directory !== null) {
      cursor.subdirectory = after(await this.list(`${root}/${cursor.directory}`), cursor.subdirectory);
      if (cursor.subdirectory !== null) return true;
    }
    cursor.subdirectory = null;
    cursor.directory = after(await this.files.list(root), cursor.directory);
    return cursor.directory !== null;
  }
}

/** The first directory after `last`; null when there is none. */
function after(names: readonly string[], last: string | null): string | null {
  let next: string | null = null;
  for (const name of names) {
    if (SUBDIR_NAME.test(name) && (last === null || name > last) && (next === null || name < next)) next = name;
  }
  return next;
}
