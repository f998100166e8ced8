import { type BlockId, idFromText, idToText } from '@rfs/base/ids';
import { BlockLocks } from '../block-locks.js';
import type { FileSystem } from '../disk/file-system.js';

const MARKER_NAME = /^(-?\d{1,19})(?:_(\d{1,2}))?$/;

/**
 * A set of blocks that survives a restart, with one empty file for each. A marker may have a small number as its detail.
 * Changes take effect in memory at once, even if they cannot be stored. Their promises reject with the disk's error.
 */
export class PersistentBlockSet {
  private readonly files: FileSystem;
  private readonly directory: string;
  private readonly details = new Map<BlockId, number | undefined>();
  /** The blocks whose file could not be created. The next `add` tries again. */
  private readonly unsaved = new Set<BlockId>();
  private readonly locks = new BlockLocks();

  constructor(files: FileSystem, directory: string) {
    this.files = files;
    this.directory = directory;
  }

  /** The marked blocks with their details, in the order in which they were loaded or added. */
  get blocks(): ReadonlyMap<BlockId, number | undefined> {
    return this.details;
  }

  /** Reads the markers at startup. */
  async load(): Promise<void> {
    for (const name of await this.files.list(this.directory)) {
      const [, id, detail] = MARKER_NAME.exec(name) ?? [];
      const blockId = (id === undefined ? Number.NaN : idFromText(id)) as BlockId;
      if (!Number.isNaN(blockId)) this.details.set(blockId, detail === undefined ? undefined : Number(detail));
    }
  }

  /** Marks a block durably. An existing marker keeps its detail. Only the first failure to store a marker is thrown. */
  async add(blockId: BlockId, detail?: number): Promise<void> {
    const isUnsaved = this.unsaved.delete(blockId);
    if (!this.details.has(blockId)) this.details.set(blockId, detail);
    else if (!isUnsaved) return;
    const path = this.pathOf(blockId);
    try {
      await this.locks.run(0, async () => {
        await this.files.makeDirectory(this.directory);
        await (await this.files.open(path, 'create')).close();
        await this.files.syncDirectory(this.directory);
      });
    } catch (error) {
      this.unsaved.add(blockId);
      if (!isUnsaved) throw error;
    }
  }

  /** Removes the marker of a block, if it has one. A power loss may bring the marker back. */
  async delete(blockId: BlockId): Promise<void> {
    if (!this.details.has(blockId)) return;
    const path = this.pathOf(blockId);
    this.details.delete(blockId);
    this.unsaved.delete(blockId);
    await this.locks.run(0, () => this.files.remove(path));
  }

  /** Resolves when all changes so far are stored or have failed. */
  async idle(): Promise<void> {
    await this.locks.idle();
  }

  private pathOf(blockId: BlockId): string {
    const detail = this.details.get(blockId);
    return `${this.directory}/${idToText(blockId)}${detail === undefined ? '' : `_${detail}`}`;
  }
}
