import { FailureError } from '@rfs/base/failure';
import { type NamenodeConnector, reservedInodePath, type WalkedFile } from '@rfs/client/data-movement';
import { DedupOriginalIndex, deduplicationKey } from './duplicates.js';
import { ReplicaStorageInspector } from './stored-blocks.js';
import { addBlockStorageUsage, emptyStorageUsage } from './usage.js';

/** The size of a datanode's frames (docs/contributing/formats/datanode.md). */
const SAMPLE_BYTES = 32 * 1024;
const SAMPLES = 256;

/**
 * What compression and deduplication would each save, whatever the settings are. Equal blocks are counted exactly, from
 * the datanodes' digests. Compression is tried on samples at even distances in the data of all files.
 */
export class CompressionDedupEstimate {
  readonly usage = emptyStorageUsage();
  readonly stored: ReplicaStorageInspector;
  /** The bytes of all replicas of blocks that are equal to an earlier one. */
  dedupBytes = 0;
  sampledBytes = 0;
  private packedBytes = 0;
  private seenBytes = 0;
  private readonly strideBytes: number;
  private readonly connector: NamenodeConnector;
  private readonly originals: DedupOriginalIndex;
  private readonly packedSize: (bytes: Uint8Array) => number;

  /** `lengthBytes` is the length of all files together. `packedSize` is the size of some bytes after compression. */
  constructor(connector: NamenodeConnector, lengthBytes: number, packedSize: (bytes: Uint8Array) => number) {
    this.connector = connector;
    this.packedSize = packedSize;
    this.strideBytes = Math.max(1, Math.ceil(lengthBytes / SAMPLES));
    this.stored = new ReplicaStorageInspector(connector);
    this.originals = new DedupOriginalIndex(connector.random);
  }

  get compressionBytes(): number {
    return this.sampledBytes === 0 ? 0 : this.usage.logicalBytes * (1 - this.packedBytes / this.sampledBytes);
  }

  /** Throws FailureError. */
  async add({ status }: WalkedFile): Promise<void> {
    const file = await this.stored.locate(status.fileId);
    if (file === undefined) return;
    for (const block of await this.stored.describe(file)) {
      addBlockStorageUsage(this.usage, block);
      const key = deduplicationKey(file.status, undefined, block);
      if (key !== undefined && this.originals.offer(key, file.status, block)) {
        this.dedupBytes += block.replicas.length * (block.block.numBytes ?? 0);
      }
    }
    try {
      await this.sample(status.fileId, status.length);
    } catch (error) {
      // An owner can forbid superusers to read a file. The samples of the other files stand for it.
      if (!(error instanceof FailureError) || error.failure.code !== 'AccessControlException') throw error;
    }
  }

  /** Each sample stands for one stride of data, also if its file is shorter than a frame. */
  private async sample(fileId: number | undefined, lengthBytes: number): Promise<void> {
    const first = (this.strideBytes - (this.seenBytes % this.strideBytes)) % this.strideBytes;
    this.seenBytes += lengthBytes;
    if (first >= lengthBytes) return;
    const input = await this.connector.files.open(reservedInodePath(fileId), { raw: true });
    const frame = new Uint8Array(SAMPLE_BYTES);
    for (let at = first; at < lengthBytes; at += this.strideBytes) {
      const read = await input.read(at - (at % SAMPLE_BYTES), frame);
      if (read === 0) return;
      this.sampledBytes += this.strideBytes;
      this.packedBytes += this.strideBytes * Math.min(1, this.packedSize(frame.subarray(0, read)) / read);
    }
  }
}
