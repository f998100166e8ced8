import { forEachConcurrently } from '@rfs/base/collections';
import type { Peer, RegionEpoch } from '../generated/pd.js';
import { type Context, type RegionError, TikvMethods } from '../generated/tikv.js';
import type { Deadline } from './deadline.js';
import {
  decodeMemcomparableKey,
  encodeMemcomparableKey,
  isKeyBeforeRangeEnd,
  type KeyRange,
  rangeContainsKey,
} from './keys.js';
import type { PlacementDriverClient } from './pd.js';
import { PeerRotation, type RegionPeers } from './peer-rotation.js';
import type { GrpcMethod, Transport } from './transport.js';

/** A range of keys that is one Raft group of TiKV, as far as the client knows. */
interface Region extends KeyRange, RegionPeers {
  readonly id: number | undefined;
  readonly epoch: RegionEpoch | undefined;
}

/** The region that has this key, or the one that has the keys just before it. */
type Place = { readonly at: Uint8Array } | { readonly before: Uint8Array };

interface Item {
  readonly key: Uint8Array;
  readonly value?: Uint8Array | undefined;
}

/** A write becomes one entry of a region's Raft log. TiKV refuses 8 MB, and is faster with far less. */
const MAX_BATCH_BYTES = 64 << 10;
const MAX_CONCURRENT_BATCHES = 8;

type Name = keyof typeof TikvMethods;
type RequestOf<N extends Name> = Parameters<(typeof TikvMethods)[N]['request']['encode']>[1];
type ResponseOf<N extends Name> = ReturnType<(typeof TikvMethods)[N]['response']['decode']>;

/** Sends calls to the leaders of regions. It caches what PD says about them, until a store says that this is stale. */
export class RegionRouter {
  readonly pd: PlacementDriverClient;
  private readonly transport: Transport;
  /** In the order of their keys, without overlaps. */
  private cached: Region[] = [];
  private readonly storeAddresses = new Map<number | undefined, string>();

  constructor(transport: Transport, pd: PlacementDriverClient) {
    this.transport = transport;
    this.pd = pd;
  }

  /**
   * Repeats a call until a leader responds without a region error. It may take effect more than once.
   * @param build makes the request for a region. It is called for each attempt, because regions split and merge.
   * @returns also the region that has responded
   */
  async call<N extends Name>(
    name: N,
    place: Place,
    build: (region: KeyRange) => RequestOf<N>,
    deadline: Deadline,
  ): Promise<[ResponseOf<N>, KeyRange]> {
    const method: GrpcMethod<{ context?: Context | undefined }, { region_error?: RegionError | undefined }> = {
      path: `/tikvpb.Tikv/${name}`,
      ...TikvMethods[name as Name],
    };
    deadline.check(`${name} was next`);
    const rotation = new PeerRotation();
    for (let attempt = 0; ; attempt++) {
      const region = await this.locate(place, deadline);
      const peer = rotation.next(region, deadline.elapsedMs);
      const address = await this.addressOf(peer, deadline);
      const startMs = deadline.elapsedMs;
      if (address === undefined) {
        rotation.failed(peer, startMs, startMs);
        this.evict(region, peer);
        await deadline.backOff(attempt, `region ${region.id}: PD knows no store ${peer.store_id}`);
        continue;
      }
      const request = build(region);
      const context = { resolved_locks: [], ...request.context, region_id: region.id, region_epoch: region.epoch };
      const response = await this.transport
        .call(address, method, { ...request, context: { ...context, peer } }, deadline.callTimeoutMs)
        .catch(({ message }: Error) => ({ region_error: { message } }));
      if (response.region_error === undefined) {
        region.leader = peer;
        return [response as ResponseOf<N>, region];
      }
      const isStillLeader = peer.store_id === region.leader.store_id && isErrorOfWorkingLeader(response.region_error);
      if (!isStillLeader) rotation.failed(peer, startMs, deadline.elapsedMs);
      this.learn(region, peer, response.region_error);
      await deadline.backOff(attempt, `region ${region.id}: ${describeRegionError(response.region_error)}`);
    }
  }

  /**
   * Like `call`, for items in any regions. They are sent in batches, several at a time.
   * @param accept says whether a batch is done. If not, it is sent again after a pause.
   */
  async callInBatches<N extends Name, T extends Item>(
    name: N,
    items: readonly T[],
    build: (batch: T[]) => RequestOf<N>,
    accept: (response: ResponseOf<N>) => Promise<boolean> | boolean,
    deadline: Deadline,
  ): Promise<void> {
    await forEachConcurrently(await this.divide(items, deadline), MAX_CONCURRENT_BATCHES, async (whole) => {
      for (let attempt = 0, batch = whole; batch.length > 0;) {
        const buildFor = (region: KeyRange) => build(batch.filter(({ key }) => rangeContainsKey(region, key)));
        const [response, region] = await this.call(name, { at: batch[0]!.key }, buildFor, deadline);
        const isDone = await accept(response);
        if (!isDone) await deadline.backOff(attempt++, 'a key is locked');
        // The region may have split since the batch was made.
        if (isDone) batch = batch.filter(({ key }) => !rangeContainsKey(region, key));
      }
    });
  }

  private async divide<T extends Item>(items: readonly T[], deadline: Deadline): Promise<T[][]> {
    const batches: T[][] = [];
    let region: Region | undefined;
    let bytes = 0;
    for (const item of items.toSorted((a, b) => Buffer.compare(a.key, b.key))) {
      if (region === undefined || !rangeContainsKey(region, item.key) || bytes >= MAX_BATCH_BYTES) {
        region = await this.locate({ at: item.key }, deadline);
        batches.push([]);
        bytes = 0;
      }
      batches.at(-1)!.push(item);
      bytes += item.key.length + (item.value?.length ?? 0);
    }
    return batches;
  }

  private learn(region: Region, called: Peer, error: RegionError): void {
    if (error.raft_entry_too_large) throw new Error(`TiKV: ${error.message}. Raise raftstore.raft-entry-max-size`);
    if (error.server_is_busy || error.disk_full) return;
    if (error.not_leader?.leader) region.leader = error.not_leader.leader;
    else this.evict(region, called);
  }

  /** For a region that has split, merged, moved or lost its leader, or whose store is unreachable. PD is queried next. */
  private evict(region: Region, called: Peer): void {
    this.cached = this.cached.filter((other) => other !== region);
    this.storeAddresses.delete(called.store_id);
  }

  private async locate(place: Place, deadline: Deadline): Promise<Region> {
    const known = this.cached[this.countStartedAt(place) - 1];
    if (known !== undefined && isPlaceOf(known, place)) return known;
    const region_key = encodeMemcomparableKey('at' in place ? place.at : place.before);
    for (let attempt = 0; ; attempt++) {
      let region = await this.fetch('GetRegion', region_key, deadline);
      if (region && !isPlaceOf(region, place)) region = await this.fetch('GetPrevRegion', region_key, deadline);
      if (region && isPlaceOf(region, place)) return region;
      await deadline.backOff(attempt, 'PD knows no region with a leader for a key');
    }
  }

  /** The number of cached regions whose start key is early enough to contain `place`. */
  private countStartedAt(place: Place): number {
    let low = 0;
    for (let high = this.cached.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (startsInTime(this.cached[middle]!, place)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private async fetch(name: 'GetRegion' | 'GetPrevRegion', region_key: Uint8Array, deadline: Deadline) {
    const { region: found, leader } = await this.pd.call(name, { region_key }, deadline);
    if (found === undefined || !leader?.store_id) return undefined;
    const [start, end] = [decodeMemcomparableKey(found.start_key), decodeMemcomparableKey(found.end_key)];
    const region: Region = { id: found.id, epoch: found.region_epoch, start, end, leader, peers: found.peers };
    this.cached = this.cached.filter(
      (other) => !isKeyBeforeRangeEnd(other.start, end) || !isKeyBeforeRangeEnd(start, other.end),
    );
    this.cached.splice(this.countStartedAt({ at: start }), 0, region);
    return region;
  }

  /** Undefined if the store has been removed from the cluster. */
  private async addressOf({ store_id }: Peer, deadline: Deadline): Promise<string | undefined> {
    const known = this.storeAddresses.get(store_id);
    const address = known ?? (await this.pd.call('GetStore', { store_id }, deadline)).store?.address;
    if (address !== undefined) this.storeAddresses.set(store_id, address);
    return address;
  }
}

function isErrorOfWorkingLeader({ epoch_not_match, server_is_busy, disk_full }: RegionError): boolean {
  return (epoch_not_match ?? server_is_busy ?? disk_full) !== undefined;
}

function describeRegionError({ message, server_is_busy, disk_full }: RegionError): string {
  return message ?? server_is_busy?.reason ?? disk_full?.reason ?? 'an error without a message';
}

function startsInTime({ start }: KeyRange, place: Place): boolean {
  return 'at' in place ? Buffer.compare(start, place.at) <= 0 : Buffer.compare(start, place.before) < 0;
}

function isPlaceOf(region: KeyRange, place: Place): boolean {
  if ('at' in place) return rangeContainsKey(region, place.at);
  return startsInTime(region, place) && (region.end.length === 0 || Buffer.compare(place.before, region.end) <= 0);
}
