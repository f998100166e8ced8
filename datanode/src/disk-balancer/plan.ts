import type { Volume } from '../store/index.js';

/** The properties of a volume that balancing decisions use. */
export type VolumeUtilization = Pick<
  Volume,
  'storageType' | 'failure' | 'usedBytes' | 'capacityBytes' | 'availableBytes'
>;

/** True when a volume's utilization is more than `threshold` below the mean of its storage type. */
export function areVolumesUnbalanced(volumes: readonly VolumeUtilization[], threshold: number): boolean {
  return volumes.some((volume) => works(volume) && shareOf(volume) < meanShare(volume, volumes) - threshold);
}

/**
 * Returns the volume to which a replica should move, or undefined if it should stay. A replica moves from a volume
 * above the mean utilization to the emptiest volume, but only if the target remains the emptier of the two. This
 * prevents replicas from moving back and forth.
 */
export function chooseBalancingTargetVolume<V extends VolumeUtilization>(
  { volume: source, lengthBytes }: { readonly volume: V; readonly lengthBytes: number },
  volumes: readonly V[],
  threshold: number,
): V | undefined {
  const mean = meanShare(source, volumes);
  if (!works(source) || lengthBytes === 0 || shareOf(source) <= mean) return undefined;
  const [target] = peersOf(source, volumes)
    .filter((volume) => shareOf(volume) < mean - threshold && volume.availableBytes > lengthBytes)
    .sort((a, b) => shareOf(a) - shareOf(b));
  return target !== undefined && shareOf(target, lengthBytes) <= shareOf(source, -lengthBytes) ? target : undefined;
}

function works({ failure, capacityBytes }: VolumeUtilization): boolean {
  return failure === null && capacityBytes > 0;
}

function peersOf<V extends VolumeUtilization>({ storageType }: V, volumes: readonly V[]): V[] {
  return volumes.filter((volume) => works(volume) && volume.storageType === storageType);
}

function shareOf({ usedBytes, capacityBytes }: VolumeUtilization, moreBytes = 0): number {
  return (usedBytes + moreBytes) / capacityBytes;
}

function meanShare(volume: VolumeUtilization, volumes: readonly VolumeUtilization[]): number {
  const peers = peersOf(volume, volumes);
  return peers.reduce((sum, one) => sum + one.usedBytes, 0) / peers.reduce((sum, one) => sum + one.capacityBytes, 0);
}
