import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { Random } from '@rfs/base/env';
import { maxWorkersForMemory, usableCores } from '@rfs/base/system';
import { type ClientSettings, clientSettings } from '@rfs/client/settings';
import { QOP_OF_PROTECTION } from '@rfs/protocol/sasl';
import { blockTokenFormatOf } from '@rfs/protocol/tokens';
import type { RepairLimits } from '../commands/index.js';
import {
  AvailableSpacePolicy,
  type DiskTimeouts,
  RoundRobinPolicy,
  type VolumeChoosingPolicy,
  type VolumeLocation,
} from '../store/index.js';
import { type BandwidthLimits, type BlockAccessSettings, transferSettings } from '../transfer/index.js';

import type { ReconstructionSettings } from '../workers/index.js';

/** One worker moves about 1 GB/s, and less with encryption. So a fast disk needs several. */
const WORKERS_PER_DISK = 4;
const MAX_DEFAULT_WORKERS = 32;
/** The memory per worker: its heap and buffers, plus its share of the main thread's memory. */
const WORKER_BYTES = 256 << 20;

/** rfs.datanode.workers. By default one core is left for the main thread, and for the threads that perform disk I/O. */
export function workerCount(config: Config, cores = usableCores()): number {
  const forDisks = WORKERS_PER_DISK * config.get(options.dataDirs).length;
  return (
    config.get(options.workers) ??
    Math.max(1, Math.min(cores - 1, forDisks, maxWorkersForMemory(WORKER_BYTES), MAX_DEFAULT_WORKERS))
  );
}

export function diskSettings(config: Config): { timeouts: DiskTimeouts; syncsBehindWrites: boolean } {
  return {
    // The stall timeout must be shorter than the socket timeout, or a neighbouring datanode would be blamed.
    timeouts: { stallMs: transferSettings(config).readTimeoutMs / 2, failureMs: config.get(options.diskTimeoutMs) },
    syncsBehindWrites: config.get(options.syncBehindWrites),
  };
}

export function bandwidthSettings(config: Config): BandwidthLimits {
  return {
    read: config.get(options.readBandwidth),
    write: config.get(options.writeBandwidth),
    transfer: config.get(options.transferBandwidth),
  };
}

export function accessSettings(config: Config): BlockAccessSettings {
  return {
    requiresTokens: config.get(options.blockTokens),
    tokenFormat: blockTokenFormatOf(config),
    encrypts: config.get(options.encryptDataTransfer),
    qops: (config.get(options.dataTransferProtection) ?? []).map((level) => QOP_OF_PROTECTION[level]),
    aesKeyBytes: Number(config.get(options.dataCipherBits)) / 8,
    allowsOldCiphers:
      config.get(options.dataCipherSuite) === undefined || config.get(options.dataCipherAlgorithm) !== undefined,
  };
}

/** The settings with which the datanode reads internal blocks from other datanodes. */
export function stripedReadSettings(config: Config): ClientSettings {
  const useDatanodeHostname = config.get(options.useHostname);
  return {
    ...clientSettings(config),
    useDatanodeHostname,
    socketTimeoutMs: transferSettings(config).readTimeoutMs,
    slowInternalBlockMs: config.get(options.stripedReadTimeoutMs),
  };
}

export function reconstructionSettings(config: Config): ReconstructionSettings & RepairLimits {
  return {
    maxReconstructions: config.get(options.reconstructions),
    xmitsWeight: config.get(options.reconstructionXmitsWeight),
    readBytesPerSecond: config.get(options.reconstructionReadBandwidth) || Number.POSITIVE_INFINITY,
    writeBytesPerSecond: config.get(options.reconstructionWriteBandwidth) || Number.POSITIVE_INFINITY,
  };
}

/** dfs.datanode.fsdataset.volume.choosing.policy */
export function createVolumeChoosingPolicy(config: Config, random: Random): VolumeChoosingPolicy {
  if (config.get(options.volumeChoice).endsWith('.RoundRobinVolumeChoosingPolicy')) return new RoundRobinPolicy();
  return new AvailableSpacePolicy(random, {
    balancedWithinBytes: config.get(options.volumesBalancedWithin),
    preference: config.get(options.emptierVolumePreference),
  });
}

/** dfs.datanode.failed.volumes.tolerated. With -1, one working volume is enough. */
export function toleratedVolumeFailures(config: Config): number {
  const tolerated = config.get(options.failedVolumesTolerated);
  return tolerated < 0 ? config.get(options.dataDirs).length - 1 : tolerated;
}

/** dfs.datanode.data.dir */
export function volumeLocations(config: Config): readonly VolumeLocation[] {
  return config.get(options.dataDirs).map(({ type, path }) => ({ directory: path, storageType: type }));
}

/**
 * The space on a volume that is left for other programs. The most specific key applies: for the directory and the storage
 * type, for the directory, or for the type (ReservedSpaceCalculator.getReservedFromConf). Throws ConfigError.
 */
export function reservedSpaceOf(
  config: Config,
  { directory, storageType }: VolumeLocation,
): { bytes: number; percent: number } {
  const type = storageType.toLowerCase();
  const valueFor = (option: typeof options.reservedBytes): number =>
    config.suffixed(option, directory, type) ??
    config.suffixed(option, directory) ??
    config.suffixed(option, type) ??
    config.get(option);
  return { bytes: valueFor(options.reservedBytes), percent: valueFor(options.reservedPercent) };
}
