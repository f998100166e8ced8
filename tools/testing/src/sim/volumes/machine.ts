import type { Random, Timer } from '@rfs/base/env';
import { VirtualClock } from '@rfs/base/system';
import { DiskSet, type FileSystem } from '@rfs/datanode/store';
import { SimDisk } from '../data-path/machines/disk.js';
import { SimFileCalls, SimOpenFiles } from '../data-path/machines/file-calls.js';
import { SimProcess } from '../world/process.js';
import { SimScheduler } from '../world/scheduler.js';

/** The disks of a datanode's machine, and where they are mounted. They outlive its processes. */
export class SimVolumeHost {
  /** By mount point, such as /data0. In this order they are in `dfs.datanode.data.dir`. */
  readonly mounts = new Map<string, SimDisk>();
  bootId = 1;
  /** False for a network file system whose locks do not exclude a second mount. */
  hasSharedLocks = true;
  private devices = 0;

  /** An empty disk, whose paths begin with `/` at its mount point. */
  newVolume(): SimDisk {
    return new SimDisk('/', { nowMs: () => 0 }, `device ${++this.devices}`);
  }

  /** Copies the files with their modes to a new disk. The copies have no hard links and no bad sectors. */
  copyOf({ files, directories }: SimDisk): SimDisk {
    const copy = this.newVolume();
    for (const path of directories) copy.makeDirectories(path);
    for (const [path, { bytes, mode }] of files) copy.create(path, bytes).mode = mode;
    copy.syncAll();
    return copy;
  }

  /** The disk of an absolute path, and the path on that disk. */
  resolve(path: string): [volume: SimDisk, inside: string] {
    const [, mount = '', inside] = /^(\/[^/]+)(.*)$/.exec(path) ?? [];
    const volume = this.mounts.get(mount);
    if (volume === undefined) throw new Error(`nothing is mounted at ${path}`);
    return [volume, inside || '/'];
  }
}

/** Open files whose disks are found by the mount points of a host. */
class MountedFiles extends SimOpenFiles {
  private readonly host: SimVolumeHost;

  constructor(host: SimVolumeHost, scheduler: SimScheduler, random: Random) {
    super(scheduler, random, [...host.mounts.values()], `boot ${host.bootId}`);
    this.host = host;
    this.hasSharedLocks = host.hasSharedLocks;
  }

  override resolve(path: string): [disk: SimDisk, path: string] {
    return this.host.resolve(path);
  }
}

/**
 * A datanode process with the product's local file system. System calls that wait at the same time complete in an order
 * that depends on the seed. The process can be killed before any of them. What it has written until then stays.
 */
export class SimVolumeProcess extends SimScheduler {
  readonly files: FileSystem;
  /** Resolves when the process is killed. No call completes after that. */
  readonly killed: Promise<'killed'>;
  /** How many more system calls the process lives. */
  callsLeft = Number.POSITIVE_INFINITY;
  private readonly random: Random;
  private kill = (): void => undefined;

  constructor(host: SimVolumeHost, random: Random) {
    super();
    const thread = new SimProcess(this, { rate: 1, wallMs: 0 }, (work) => work());
    const calls = new SimFileCalls(new MountedFiles(host, this, random), thread);
    const disks = new DiskSet({
      ...{ thread: 0, threads: 64, workers: 0, clock: new VirtualClock(), calls, fileCalls: calls },
      timeouts: { stallMs: 30_000, failureMs: 600_000 },
    });
    for (const mount of host.mounts.keys()) disks.add(mount);
    this.files = disks.files;
    this.random = random;
    this.killed = new Promise((resolve) => {
      this.kill = () => resolve('killed');
    });
  }

  /** Events run as microtasks, so the store's compression, which runs on real threads, cannot change their order. */
  override after(delayMs: number, run: () => void): Timer {
    void this.stepSoon();
    return super.after(delayMs, run);
  }

  private async stepSoon(): Promise<void> {
    for (let turns = this.random.below(8); turns >= 0; turns--) await undefined;
    if (this.callsLeft-- > 0) this.step();
    else this.kill();
  }
}
