import { type BlockId, idToText } from '@rfs/base/ids';
import { findBadChunk } from '@rfs/datanode/store';
import type { DatanodeMachine } from '../machines/datanode.js';
import type { SimDisk, SimInode } from '../machines/disk.js';

export const META_HEADER_BYTES = 7;
export const CHECKSUM_BYTES = 4;
const META_FILE = /\/(?:rbw|finalized)\/(?:.*\/)?blk_(-?\d+)_(\d+)\.meta$/;

/** The files of a replica in `rbw` or `finalized`. */
export class DiskReplica {
  readonly machine: DatanodeMachine;
  readonly disk: SimDisk;
  /** The block's id, as in the names of the files. */
  readonly idText: string;
  readonly stamp: number;
  readonly data: SimInode;
  readonly meta: SimInode;
  readonly isFinalized: boolean;

  constructor(machine: DatanodeMachine, disk: SimDisk, name: MetaFileName, data: SimInode, meta: SimInode) {
    this.machine = machine;
    this.disk = disk;
    this.idText = name.idText;
    this.stamp = name.stamp;
    this.data = data;
    this.meta = meta;
    this.isFinalized = name.isFinalized;
  }

  /** One of the files has lost unsynced data at some time. */
  get isTorn(): boolean {
    return this.data.isTorn || this.meta.isTorn;
  }

  /** The disk has failed, or a flipped bit keeps the data from matching its checksums. A sync protects from neither. */
  get isUnreadable(): boolean {
    const { flipped } = this.machine;
    if (this.disk.condition === 'failed') return true;
    // A start cuts an unfinalized replica before its damage.
    if (!this.isFinalized && (flipped.has(this.data) || flipped.has(this.meta))) return true;
    return flipped.size > 0 && this.firstDamagedOffset() >= 0;
  }

  /** The offset of the first chunk that does not match its checksum; negative if there is none. */
  firstDamagedOffset(): number {
    const { data, meta } = this;
    const bytes = Buffer.from(meta.bytes);
    if (bytes.length < META_HEADER_BYTES || bytes.readUInt32BE(3) === 0) return 0;
    const format = { type: bytes[2] as never, bytesPerChecksum: bytes.readUInt32BE(3) };
    // Missing checksums are zeros.
    const sums = Buffer.alloc(bytes.length + data.bytes.length);
    sums.set(bytes.subarray(META_HEADER_BYTES));
    return findBadChunk(format, data.bytes, sums) * format.bytesPerChecksum;
  }
}

interface MetaFileName {
  readonly idText: string;
  readonly stamp: number;
  readonly isFinalized: boolean;
}

/** PERF: the checks scan far more often than a directory changes. */
const scans = new WeakMap<SimDisk, { readonly directoryChanges: number; readonly replicas: readonly DiskReplica[] }>();

/** The replicas on all disks of a machine. */
export function replicasOn(machine: DatanodeMachine): DiskReplica[] {
  return machine.disks.flatMap((disk) => {
    const { directoryChanges } = disk;
    if (scans.get(disk)?.directoryChanges !== directoryChanges)
      scans.set(disk, { directoryChanges, replicas: scanDisk(machine, disk) });
    return scans.get(disk)!.replicas;
  });
}

/** Reads all disks. The result finds the replicas of a block, whatever their generation stamps. */
export function scanDisks(machines: readonly DatanodeMachine[]): (id: number) => DiskReplica[] {
  const all = machines.flatMap(replicasOn);
  return (id) => {
    const text = idToText(id as BlockId);
    return all.filter(({ idText }) => idText === text);
  };
}

function scanDisk(machine: DatanodeMachine, disk: SimDisk): DiskReplica[] {
  const found: DiskReplica[] = [];
  for (const [path, meta] of disk.files) {
    const [, idText, stamp] = (path.endsWith('.meta') && META_FILE.exec(path)) || [];
    if (idText === undefined) continue;
    // Between two renames, the data file is in the other directory.
    const data = disk.files.get(path.slice(0, path.lastIndexOf('_'))) ?? dataFileOf(disk, idText);
    const name = { idText, stamp: Number(stamp), isFinalized: path.includes('/finalized/') };
    if (data !== undefined) found.push(new DiskReplica(machine, disk, name, data, meta));
  }
  return found;
}

function dataFileOf({ files }: SimDisk, id: string): SimInode | undefined {
  return [...files].find(([path]) => path.endsWith(`/blk_${id}`) && /\/(?:rbw|finalized)\//.test(path))?.[1];
}
