import { posix } from 'node:path';
import type { Random } from '@rfs/base/env';
import type { SimDisk, SimInode } from '../data-path/machines/disk.js';
import type { FaultKind } from '../faults/kinds.js';
import { drawKind, type Mix } from '../world/swarm.js';
import type { SimVolumeHost } from './machine.js';

const DISKS = 3;

/** Makes mistakes with the directories of a datanode while it is down, and lets its files decay. */
export class VolumeMistakeInjector {
  /** The content that each file of a backup with hard links had when it was made. */
  readonly linked = new Map<SimInode, Uint8Array>();
  /** How often each mistake was made. */
  readonly made: Record<string, number> = {};
  private readonly machine: SimVolumeHost;
  private readonly faults: Mix<FaultKind>;
  private readonly random: Random;
  private readonly disks: SimDisk[];
  /** An earlier copy of each disk. */
  private readonly backups: SimDisk[];

  constructor(machine: SimVolumeHost, faults: Mix<FaultKind>, random: Random) {
    this.machine = machine;
    this.faults = faults;
    this.random = random;
    this.disks = Array.from({ length: DISKS }, () => machine.newVolume());
    this.backups = Array.from({ length: DISKS }, () => machine.newVolume());
    this.mountAll();
  }

  /** Undoes the mistakes with mounts and makes up to two new ones. So one disk is always left as it is. */
  act(): void {
    this.mountAll();
    this.machine.hasSharedLocks = this.random.below(3) > 0;
    for (let left = this.random.below(DISKS); left > 0; left--) {
      const name = drawKind(this.random, this.faults) as FaultKind<'directories'> | undefined;
      if (name === undefined) return;
      this.made[name] = (this.made[name] ?? 0) + 1;
      this.mistakes[name](this.random.below(DISKS));
    }
  }

  private readonly mistakes: Readonly<Record<FaultKind<'directories'>, (disk: number) => void>> = {
    'missing directory': (disk) => this.mount(disk, this.machine.newVolume()),
    'old directory': (disk) => this.mount(disk, this.machine.copyOf(this.backups[disk]!)),
    'copied directory': (disk) => this.mountAnother(this.machine.copyOf(this.disks[disk]!)),
    'old directory beside the new one': (disk) => this.mountAnother(this.machine.copyOf(this.backups[disk]!)),
    'disk mounted twice': (disk) => this.mountAnother(this.machine.mounts.get(`/data${disk}`)!),
    'empty VERSION file': (disk) => {
      const copy = this.machine.copyOf(this.disks[disk]!);
      this.pickFile(copy, /VERSION$/, (_, inode) => this.cut(inode, 0));
      this.mount(disk, copy);
    },
    backup: (disk) => {
      this.backups[disk] = this.machine.copyOf(this.disks[disk]!);
    },
    'backup with hard links': (disk) => {
      for (const [path, inode] of this.disks[disk]!.files) {
        if (!path.includes('/blk_')) continue;
        inode.links++;
        this.linked.set(inode, inode.bytes);
      }
    },
    'file cut short': (disk) =>
      this.pickFile(this.disks[disk]!, /subdir\d+\/blk_\d+$/, (_, inode) => this.cut(inode, inode.sizeBytes >> 1)),
    'bad sector': (disk) =>
      this.pickFile(this.disks[disk]!, /(blk_\d+|rfs-digests|rfs-boot-id)$/, (_, inode) => {
        inode.isBad = true;
      }),
    'replica copied to a wrong directory': (disk) => {
      const volume = this.disks[disk]!;
      this.pickFile(volume, /subdir0\/subdir\d\/blk_\d+$/, (path) => {
        const right = posix.dirname(path);
        const wrong = this.pick([`${posix.dirname(right)}/subdir31`, right.replace(/\d$/, '0$&')])!;
        volume.makeDirectories(wrong);
        for (const [from, { bytes }] of [...volume.files]) {
          if (from.startsWith(path)) volume.create(from.replace(right, wrong), bytes);
        }
      });
    },
    reboot: () => {
      this.machine.bootId++;
    },
  };

  private mountAll(): void {
    this.machine.mounts.clear();
    for (const [disk, volume] of this.disks.entries()) this.mount(disk, volume);
  }

  private mount(disk: number, volume: SimDisk): void {
    this.machine.mounts.set(`/data${disk}`, volume);
  }

  /** At the beginning or at the end of `dfs.datanode.data.dir`. */
  private mountAnother(volume: SimDisk): void {
    const { mounts } = this.machine;
    const others = [...mounts];
    mounts.set(`/extra${mounts.size}`, volume);
    if (this.random.below(2) === 0) return;
    for (const [point, other] of others) {
      mounts.delete(point);
      mounts.set(point, other);
    }
  }

  private cut(inode: SimInode, lengthBytes: number): void {
    inode.resize(lengthBytes);
    this.linked.delete(inode);
  }

  private pickFile(volume: SimDisk, pattern: RegExp, change: (path: string, inode: SimInode) => void): void {
    const file = this.pick([...volume.files].filter(([path]) => pattern.test(path)));
    if (file !== undefined) change(...file);
  }

  private pick<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.random.below(items.length)];
  }
}
