import { unlessAbsent } from '@rfs/base/disk';
import { type BlockId, type GenerationStamp, idFromText, idToText } from '@rfs/base/ids';
import { BlockLocks } from '../block-locks.js';
import { inspectData } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/files.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { spaceOf } from '../disk/space.js';

/** A checkpoint takes replicas for this long, and at most this many, so that one listing is short. */
const CHECKPOINT_MS = 60_000;
const MAX_CHECKPOINT_REPLICAS = 1000;
const CHECKPOINT_NAME = /^[1-9]\d{0,14}$/;
const DATA_NAME = /^(-?\d{1,19})_(\d{1,16})\.(finalized|rbw)$/;

/** What the names of its files tell about a replica. */
export interface ReplicaName {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly isFinalized: boolean;
}

/** One directory of a trash, with replicas that arrived at about the same time. They expire together. */
export interface Checkpoint {
  readonly directory: string;
  /** Until when it takes more replicas, in monotonic ms. Their time in the trash counts from here. */
  readonly closedAtMs: number;
  replicas: number;
  bytes: number;
}

/**
 * The replica trash of one volume. It keeps replicas whose deletion may be a mistake (docs/explanation/deletions.md).
 * Nothing is copied: the files only get other names. The format is in docs/reference/formats/datanode.md.
 *
 * No time is stored. After a start, all replicas get the full interval again. So neither a wrong clock nor a long outage
 * empties the trash before an operator could restore it.
 */
export class ReplicaTrash {
  private readonly files: FileSystem;
  private readonly directory: string;
  private readonly all: Checkpoint[] = [];
  private lastNumber = 0;
  private readonly turns = new BlockLocks();

  constructor(files: FileSystem, directory: string) {
    this.files = files;
    this.directory = directory;
  }

  /** Oldest first. */
  get checkpoints(): readonly Checkpoint[] {
    return this.all;
  }

  get replicas(): number {
    return this.all.reduce((sum, { replicas }) => sum + replicas, 0);
  }

  /** The disk space of the replicas. */
  get bytes(): number {
    return this.all.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Finds what is in the trash at a start.
   * @param guard runs each step, and decides whether its error ends the start
   */
  async load(nowMs: number, guard: (path: string, step: () => Promise<void>) => Promise<void>): Promise<void> {
    await guard(this.directory, async () => {
      const numbers = (await this.files.list(this.directory)).filter((name) => CHECKPOINT_NAME.test(name)).map(Number);
      for (const number of numbers.sort((a, b) => a - b)) this.addCheckpoint(number, nowMs);
    });
    for (const checkpoint of this.all) {
      await guard(checkpoint.directory, async () => {
        const paths = (await this.list(checkpoint)).map((name) => pathsIn(checkpoint, name).data);
        for (const stats of await this.files.stats(paths)) count(checkpoint, stats?.sizeBytes ?? 0, 1);
      });
    }
  }

  async list({ directory }: Checkpoint): Promise<ReplicaName[]> {
    return (await this.files.list(directory)).flatMap((text) => {
      const [, id, stamp, state] = DATA_NAME.exec(text) ?? [];
      if (id === undefined) return [];
      const [blockId, generationStamp] = [idFromText(id) as BlockId, Number(stamp) as GenerationStamp];
      return Number.isNaN(blockId) ? [] : [{ blockId, generationStamp, isFinalized: state === 'finalized' }];
    });
  }

  /** The length of a replica's data; null when it has left the trash. */
  async lengthOf(checkpoint: Checkpoint, name: ReplicaName): Promise<number | null> {
    return (await inspectData(this.files, pathsIn(checkpoint, name)))?.lengthBytes ?? null;
  }

  /** Moves the files at `from`, which are on this volume, into the trash. If it throws, they are where they were. */
  put(name: ReplicaName, from: ReplicaPaths, nowMs: number): Promise<void> {
    return this.serialized(async () => {
      const lengthBytes = await this.files.sizeBytes(from.data);
      if (lengthBytes !== null) {
        const checkpoint = await this.checkpointFor(name, nowMs);
        await this.move(from, pathsIn(checkpoint, name));
        count(checkpoint, lengthBytes, 1);
      }
      await this.files.remove(from.meta);
    });
  }

  /** Moves a replica to `to`. Returns false when it has left the trash meanwhile, or `to` is taken. */
  takeOut(checkpoint: Checkpoint, name: ReplicaName, to: ReplicaPaths): Promise<boolean> {
    return this.serialized(async () => {
      const from = pathsIn(checkpoint, name);
      const lengthBytes = await this.files.sizeBytes(from.data);
      if (lengthBytes === null || (await this.files.sizeBytes(to.data)) !== null) return false;
      await this.move(from, to);
      count(checkpoint, lengthBytes, -1);
      await this.files.remove(from.meta);
      return true;
    });
  }

  /**
   * Deletes replicas of a checkpoint for good, until `wantedBytes` are free or the checkpoint is gone. A checkpoint that
   * cannot be deleted is forgotten until the next start, so that it does not hold up the others.
   */
  expunge(checkpoint: Checkpoint, wantedBytes: number): Promise<void> {
    return this.serialized(async () => {
      const keptBytes = checkpoint.bytes - wantedBytes;
      let isKept = false;
      try {
        for (const name of keptBytes > 0 ? await this.list(checkpoint) : []) {
          const { data, meta } = pathsIn(checkpoint, name);
          count(checkpoint, (await this.files.sizeBytes(data)) ?? 0, -1);
          await this.files.remove(data);
          await this.files.remove(meta);
          isKept = checkpoint.bytes <= keptBytes;
          if (isKept) return;
        }
        await this.files.removeTree(checkpoint.directory);
      } finally {
        if (!isKept && this.all.includes(checkpoint)) this.all.splice(this.all.indexOf(checkpoint), 1);
      }
    });
  }

  /** The checksums get a second name first. So after a crash, the data has its checksums beside it wherever it is. */
  private async move(from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
    await this.files.remove(to.meta);
    await unlessAbsent(this.files.link(from.meta, to.meta), undefined);
    await this.files.rename(from.data, to.data);
  }

  private async checkpointFor(name: ReplicaName, nowMs: number): Promise<Checkpoint> {
    const last = this.all.at(-1);
    if (last !== undefined && nowMs < last.closedAtMs && last.replicas < MAX_CHECKPOINT_REPLICAS) {
      // Two replicas with one name may differ, and the earlier one may be the good one.
      const namesakes = [true, false].map((isFinalized) => pathsIn(last, { ...name, isFinalized }).data);
      if ((await this.files.stats(namesakes)).every((stats) => stats === null)) return last;
    }
    const number = this.lastNumber + 1;
    await this.files.makeDirectory(`${this.directory}/${number}`);
    return this.addCheckpoint(number, nowMs + CHECKPOINT_MS);
  }

  private addCheckpoint(number: number, closedAtMs: number): Checkpoint {
    const checkpoint = { directory: `${this.directory}/${number}`, closedAtMs, replicas: 0, bytes: 0 };
    this.lastNumber = number;
    this.all.push(checkpoint);
    return checkpoint;
  }

  private serialized<T>(action: () => Promise<T>): Promise<T> {
    return this.turns.run(0, action);
  }
}

/** The names do not begin with `blk_`, so that no tool takes the files for replicas in use. */
function pathsIn({ directory }: Checkpoint, { blockId, generationStamp, isFinalized }: ReplicaName): ReplicaPaths {
  const stem = `${directory}/${idToText(blockId)}_${generationStamp}`;
  return { data: `${stem}.${isFinalized ? 'finalized' : 'rbw'}`, meta: `${stem}.meta` };
}

function count(checkpoint: Checkpoint, lengthBytes: number, change: 1 | -1): void {
  checkpoint.replicas += change;
  checkpoint.bytes += change * spaceOf(lengthBytes);
}
