import type { Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { deduplicateReplica, setReplicaCompression } from '@rfs/datanode/compress-dedup';
import {
  ABANDONED,
  ChecksumType,
  checksumsOf,
  createRbw,
  endWrite,
  type FileSystem,
  invalidateReplica,
  isMediaError,
  openReplicaForAppend,
  type ReplicaStore,
  type ReplicaView,
  type ReplicaWriteClient,
  ReplicaWriter,
  restoreReplicasFromTrash,
  type WritableReplica,
  type WriteOutcome,
} from '@rfs/datanode/store';
import { RfsCodecProto } from '@rfs/protocol/messages';
import { assertInvariant } from '../world/invariant.js';

const FORMAT = { type: ChecksumType.CRC32C, bytesPerChecksum: 512 } as const;
/** Few blocks, so that disks which come back have replicas of the same ones. They are in four directories. */
const BLOCKS = Array.from({ length: 12 }, (_, i) => (100 + i * 64) as BlockId);

/** The content of some new blocks. It is long enough to be compressed. */
const COMMON = Buffer.alloc(5000, 'rfs');

/** What clients and namenodes do with a datanode between two starts. */
export class VolumeSimWorkload {
  private readonly random: Random;
  private stamp = 1000;

  constructor(random: Random) {
    this.random = random;
  }

  async run(store: ReplicaStore): Promise<void> {
    for (let left = this.random.below(10); left > 0; left--) {
      try {
        await this.step(store, BLOCKS[this.random.below(BLOCKS.length)]!);
      } catch (error) {
        // The operator has damaged some replicas.
        if (!(error instanceof FailureError) && !isMediaError(error)) throw error;
      }
    }
  }

  private async step(store: ReplicaStore, blockId: BlockId): Promise<void> {
    const view = store.view(blockId);
    const choice = this.random.below(5);
    if (view === null || (choice < 2 && view.state === 'FINALIZED')) await this.write(store, blockId, view);
    else if (choice === 2) await invalidateReplica(store, blockId, view.generationStamp);
    else if (choice === 3) await this.reduce(store, view);
    else await trashAndRestore(store, view);
  }

  /** Changes the codec of a replica, and lets the others of its length share its data. */
  private async reduce(store: ReplicaStore, view: ReplicaView): Promise<void> {
    const context = { store, pace: {} };
    const { poolId } = store;
    await setReplicaCompression(
      context,
      { ...view, poolId },
      this.random.below(4) > 0 ? RfsCodecProto.LZ4 : RfsCodecProto.NONE,
    );
    for (const other of BLOCKS.map((blockId) => store.view(blockId))) {
      if (other?.lengthBytes === view.lengthBytes)
        await deduplicateReplica(context, { ...other, poolId }, { ...view, poolId });
    }
  }

  /** Creates a replica or appends to it. Some writers never finish. */
  private async write(store: ReplicaStore, blockId: BlockId, old: ReplicaView | null): Promise<void> {
    const stamp = ++this.stamp as GenerationStamp;
    const block = {
      poolId: store.poolId,
      blockId,
      generationStamp: old?.generationStamp ?? stamp,
      lengthBytes: 1 << 20,
    };
    const pipeline = new Pipeline(store.files);
    if (old === null)
      await createRbw(store, block, 0 as GenerationStamp, { storageType: 'DISK', format: FORMAT }, pipeline);
    else await openReplicaForAppend(store, block, stamp, old.lengthBytes, pipeline);
    // A packet that begins within a chunk ends with it.
    const room = FORMAT.bytesPerChecksum - ((old?.lengthBytes ?? 0) % FORMAT.bytesPerChecksum);
    const { writer } = await pipeline.write(
      old === null && this.random.below(3) > 0
        ? COMMON
        : this.random.bytes(1 + this.random.below(old === null ? 2000 : room)),
    );
    const isFinished = this.random.below(5) > 0;
    await pipeline.endWrite(isFinished ? { kind: 'finalized', digest: writer.digest(), isSynced: false } : ABANDONED);
  }
}

/** A namenode does not know the block, and the operator corrects that. */
async function trashAndRestore(store: ReplicaStore, old: ReplicaView): Promise<void> {
  await invalidateReplica(store, old.blockId, old.generationStamp, true);
  assertInvariant(store.view(old.blockId) === null, 'trash', () => `block ${old.blockId} is still served`);
  await restoreReplicasFromTrash(store);
  const now = store.view(old.blockId);
  // An earlier mistake may have left a better replica in the trash.
  const isBack = now !== null && (now.lengthBytes >= old.lengthBytes || now.generationStamp > old.generationStamp);
  assertInvariant(isBack, 'trash', () => `block ${old.blockId} has not come back`);
}

interface Written extends WritableReplica {
  readonly writer: ReplicaWriter;
}

class Pipeline implements ReplicaWriteClient {
  private readonly files: FileSystem;
  private open!: Written;
  private done: (error?: Error) => void = () => undefined;

  constructor(files: FileSystem) {
    this.files = files;
  }

  opened({ store, replica, files }: WritableReplica): void {
    const target = { ...files, progress: replica.progress, directory: replica.volume.directories.rbw };
    this.open = { store, replica, files, writer: new ReplicaWriter(this.files, target, this) };
  }

  written(lengthBytes: number): void {
    this.open.replica.progress.acknowledge(lengthBytes);
    this.done();
  }

  failed(error: Error): void {
    this.done(error);
  }

  write(data: Uint8Array): Promise<Written> {
    return new Promise((resolve, reject) => {
      this.done = (error) => (error === undefined ? resolve(this.open) : reject(error));
      const { writer } = this.open;
      const sums = Buffer.from(checksumsOf(FORMAT, data));
      if (writer.lengthBytes % FORMAT.bytesPerChecksum > 0) sums.writeUInt32BE(writer.sumAfter(data));
      writer.append(data, sums);
    });
  }

  stop(): Promise<void> {
    return this.endWrite(ABANDONED);
  }

  async endWrite(outcome: WriteOutcome): Promise<void> {
    await this.open.writer.stop();
    await endWrite(this.open, outcome);
  }
}
