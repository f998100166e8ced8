import type { BlockId } from '@rfs/base/ids';
import { roundUpToPages } from '../disk/space.js';
import type { DataFileInfo } from './data-file.js';

/** A data file, and the replicas that share it. */
interface Entry {
  file: DataFileInfo;
  readonly blockIds: Set<BlockId>;
}

/**
 * Tracks the replicas of a volume that are compressed or hard-linked, and the space saved. Other replicas use no memory
 * here. The state is not persisted; the startup scan rebuilds it. No data depends on it, because the file system counts
 * the links.
 */
export class SpaceSavings {
  /** The space that compression saves. A shared file counts once. */
  compressionBytes = 0;
  /** The space that the additional replicas of each shared file would need as plain files. */
  sharingBytes = 0;
  private readonly byBlock = new Map<BlockId, Entry>();
  private readonly byFile = new Map<string, Entry>();

  /** Undefined for a plain replica that is not shared. */
  fileOf(blockId: BlockId): DataFileInfo | undefined {
    return this.byBlock.get(blockId)?.file;
  }

  /** The replicas with the same data file, this one included; none for a plain replica that is not shared. */
  sharers(blockId: BlockId): ReadonlySet<BlockId> {
    return this.byBlock.get(blockId)?.blockIds ?? NONE;
  }

  /** True when the data file is compressed, or has had other links. It must not be changed in place. */
  isCompressedOrShared(blockId: BlockId): boolean {
    return this.byBlock.has(blockId);
  }

  isShared(blockId: BlockId): boolean {
    return this.sharers(blockId).size > 1;
  }

  /** Records the replica's current data file. */
  set(blockId: BlockId, file: DataFileInfo): void {
    this.delete(blockId);
    if (file.links === 1 && file.sizeBytes === file.lengthBytes) return;
    const entry = this.byFile.get(file.id) ?? { file, blockIds: new Set() };
    this.count(entry, -1);
    entry.file = file;
    entry.blockIds.add(blockId);
    this.count(entry, 1);
    this.byBlock.set(blockId, entry);
    this.byFile.set(file.id, entry);
  }

  /** Removes a replica that was deleted or now has its own plain file. */
  delete(blockId: BlockId): void {
    const entry = this.byBlock.get(blockId);
    if (entry === undefined) return;
    this.count(entry, -1);
    entry.blockIds.delete(blockId);
    this.count(entry, 1);
    this.byBlock.delete(blockId);
    if (entry.blockIds.size === 0) this.byFile.delete(entry.file.id);
  }

  private count({ file, blockIds }: Entry, sign: 1 | -1): void {
    if (blockIds.size === 0) return;
    const plainBytes = roundUpToPages(file.lengthBytes);
    this.compressionBytes += sign * (plainBytes - roundUpToPages(file.sizeBytes));
    this.sharingBytes += sign * (blockIds.size - 1) * plainBytes;
  }
}

const NONE: ReadonlySet<BlockId> = new Set();
