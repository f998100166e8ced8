import { ByteWriter } from '@rfs/base/bytes';
import type { GenerationStamp } from '@rfs/base/ids';
import {
  BACKGROUND_IO_CLIENT,
  type Block,
  type ChecksumFormat,
  checksumsOf,
  isMediaError,
  type ReadableReplica,
  type ReplicaReaderFactory,
} from '../../store/index.js';
import { roundDownToChunks } from '../sending/block-sender.js';
import { type MerkleTree, merkleTree } from './merkle-tree.js';

/** The amount of the replica that is discarded for a bad sector or a damaged frame. */
const DISCARD_BYTES = 64 * 1024;
/** The amount whose checksums are computed in one event-loop iteration. */
const SLICE_BYTES = 1024 * 1024;

/** The damaged or outdated replica from which a repair reuses data. Neither its data nor its checksums are trusted. */
export class RepairBaseReplica {
  /** The usable length, limited to the length of the block. */
  readonly lengthBytes: number;
  private readonly replica: ReadableReplica;

  private constructor(replica: ReadableReplica, block: Block) {
    this.replica = replica;
    this.lengthBytes = Math.min(replica.endBytes, block.lengthBytes);
  }

  /** Null when there is no replica, or when it cannot be opened. The result must be closed. */
  static open(readers: ReplicaReaderFactory, block: Block): Promise<RepairBaseReplica | null> {
    return readers.open({ ...block, generationStamp: 0 as GenerationStamp }, 0, true).then(
      (replica) => new RepairBaseReplica(replica, block),
      () => null,
    );
  }

  /** Builds the Merkle tree of the data currently on disk, using checksums of this format. */
  tree(format: ChecksumFormat): MerkleTree {
    const stepBytes = roundDownToChunks(SLICE_BYTES, format);
    return merkleTree(async (first, count) => {
      const endBytes = Math.min(this.lengthBytes, (first + count) * format.bytesPerChecksum);
      const leaves = new ByteWriter();
      for (let at = first * format.bytesPerChecksum; at < endBytes; at += stepBytes) {
        leaves.bytes(checksumsOf(format, await this.read(at, Math.min(endBytes, at + stepBytes))));
      }
      return leaves.written();
    });
  }

  /** Bytes that cannot be read are zero. */
  async read(startBytes: number, endBytes: number): Promise<Uint8Array> {
    const bytes = Buffer.alloc(endBytes - startBytes);
    if (await this.fill(bytes, startBytes)) return bytes;
    for (let at = startBytes, end = at; at < endBytes; at = end) {
      end = Math.min(endBytes, at - (at % DISCARD_BYTES) + DISCARD_BYTES);
      const slice = bytes.subarray(at - startBytes, end - startBytes);
      if (!(await this.fill(slice, at))) slice.fill(0);
    }
    return bytes;
  }

  close(): Promise<void> {
    return this.replica.close();
  }

  /** Resolves to false when the range is damaged on disk. */
  private fill(into: Uint8Array, position: number): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const done = (error: Error | null) =>
        error === null || isMediaError(error) ? resolve(error === null) : reject(error);
      this.replica.data.read(into, position, done, BACKGROUND_IO_CLIENT);
    });
  }
}
