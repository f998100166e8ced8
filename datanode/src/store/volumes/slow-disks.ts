import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { DiskSet } from '../disk/disk-set.js';
import { CLIENT_DATA_IO_CLASSES, type IoClass } from '../disk/scheduler/policy.js';
import type { Volume } from './volume.js';
import type { VolumeChoosingPolicy } from './volume-choice.js';

/** A slow disk needs more than this multiple of the median time of the others (OutlierDetector.MEDIAN_MULTIPLIER). */
const MEDIAN_MULTIPLIER = 3;

export type SlowDiskSettings = Readonly<ReturnType<typeof slowDiskSettings>>;

/** Reads the settings of the detection of slow disks. */
export function slowDiskSettings(config: Config) {
  return {
    /** A disk whose service time is below this (ms per seek or MiB) is never slow. */
    minServiceMs: config.get(options.slowDiskMinimumMs),
    minDisks: config.get(options.slowDiskMinimumDisks),
    maxExcluded: config.get(options.slowDisksToExclude) ?? Number.POSITIVE_INFINITY,
  };
}

/** What the schedulers know about the disk of a data directory. */
type DiskMeasurements = Pick<DiskSet, 'averageServiceMs' | 'hasStuckRequest' | 'isWriting'>;

export interface SlowDisk {
  readonly volume: Volume;
  /** The class of requests in which the disk is slowest, and its service time in ms per seek or MiB. */
  readonly ioClass: IoClass;
  readonly serviceMs: number;
}

/**
 * Finds the disks that are much slower than the other disks of their storage type, and keeps new replicas off them
 * (DataNodeDiskMetrics). It compares service times and not latencies, so a long queue alone does not make a disk slow.
 * The measurements of an avoided disk expire, and then it is tried again.
 */
export class SlowDiskDetector {
  private readonly disks: DiskMeasurements;
  private readonly settings: SlowDiskSettings;

  constructor(disks: DiskMeasurements, settings: SlowDiskSettings) {
    this.disks = disks;
    this.settings = settings;
  }

  /** The slow ones among `volumes`, slowest first. */
  findSlow(volumes: readonly Volume[]): SlowDisk[] {
    const working = volumes.filter(({ failure }) => failure === null);
    const outliers = CLIENT_DATA_IO_CLASSES.flatMap((ioClass) => this.outliers(working, ioClass));
    return outliers
      .sort((a, b) => b.serviceMs - a.serviceMs)
      .filter(({ volume }, at) => outliers.findIndex((other) => other.volume === volume) === at);
  }

  /**
   * Restricts a policy to the volumes that are not slow, as long as one of them has room. A disk with a stuck request is
   * avoided too, because measuring it takes so long that all writers would meanwhile end up waiting for it. Of the
   * others, those on which no replica waits for a write are preferred, so that writers do not share a disk while one is idle.
   */
  avoidedBy(policy: VolumeChoosingPolicy): VolumeChoosingPolicy {
    return {
      choose: (candidates, neededBytes) => {
        const slow = this.findSlow(candidates).map(({ volume }) => volume);
        const stuck = candidates.filter(({ directory }) => this.disks.hasStuckRequest(directory));
        const excluded = [...new Set([...slow, ...stuck])].slice(0, this.settings.maxExcluded);
        const others = candidates.filter((volume) => !excluded.includes(volume));
        const idle = others.filter(({ written, directory }) => written.size === 0 || !this.disks.isWriting(directory));
        const preferred = [idle, others].find((some) =>
          some.some(({ availableBytes }) => availableBytes > neededBytes),
        );
        return policy.choose(preferred ?? candidates, neededBytes);
      },
    };
  }

  private outliers(volumes: readonly Volume[], ioClass: IoClass): SlowDisk[] {
    const { minServiceMs, minDisks } = this.settings;
    const measured = volumes.flatMap((volume) => {
      const serviceMs = this.disks.averageServiceMs(volume.directory, ioClass);
      return serviceMs === undefined ? [] : [{ volume, ioClass, serviceMs }];
    });
    return measured.filter(({ volume, serviceMs }) => {
      if (serviceMs < minServiceMs) return false;
      const others = measured
        .filter((other) => other.volume !== volume && other.volume.storageType === volume.storageType)
        .map((other) => other.serviceMs)
        .sort((a, b) => a - b);
      return others.length + 1 >= minDisks && serviceMs > MEDIAN_MULTIPLIER * others[others.length >> 1]!;
    });
  }
}
