import { SimulatedFileSystem, type SimulatedInode } from '@rfs/base/disk';
import type { Clock } from '@rfs/base/env';

export type SimInode = SimulatedInode;
export type SimDiskChange = Parameters<NonNullable<SimDisk['onChange']>>[0];

/** A disk of a datanode, with a journaling file system. */
export class SimDisk extends SimulatedFileSystem {
  /** Differs between the disks of a machine. */
  readonly device: string;
  /** How the disk responds to `SimFileCalls`. A failed disk refuses all calls, and a hung one completes none. */
  condition: 'good' | 'slow' | 'hung' | 'full' | 'failed' = 'good';
  /** True if the datanode's last measurement of the free space has found none. */
  wasFullWhenMeasured = false;
  /** The files that an earlier run of the datanode has left. */
  inherited: ReadonlySet<SimInode> = new Set();

  constructor(root: string, clock: Pick<Clock, 'nowMs'>, device: string = root) {
    super(root, clock, 'journaled');
    this.device = device;
  }

  markInherited(): void {
    this.inherited = new Set(this.files.values());
  }
}
