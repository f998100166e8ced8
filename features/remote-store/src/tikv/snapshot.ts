import { pushAll } from '@rfs/base/collections';
import type { KeyError, KvPair } from '../generated/tikv.js';
import type { Deadline } from './deadline.js';
import { EMPTY_KEY, intersectKeyRanges, isKeyBeforeRangeEnd, type KeyRange } from './keys.js';
import { type LockResolver, locksInKeyErrors } from './locks.js';
import type { RegionRouter } from './regions.js';

export interface KeyValuePair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** All keys as they were at one timestamp. It can be read until its deadline, which is long before garbage collection. */
export class TikvSnapshot {
  private readonly timestamp: bigint;
  private readonly regions: RegionRouter;
  private readonly resolver: LockResolver;
  private readonly deadline: Deadline;
  /** Running transactions that can only commit after the timestamp. */
  private readonly context = { resolved_locks: [] as bigint[] };

  constructor(regions: RegionRouter, resolver: LockResolver, timestamp: bigint, deadline: Deadline) {
    this.regions = regions;
    this.resolver = resolver;
    this.timestamp = timestamp;
    this.deadline = deadline;
  }

  /** The values, in the order of the keys. */
  async get(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const { context, timestamp: version } = this;
    const found = new Map<string, Uint8Array>();
    await this.regions.callInBatches(
      'KvBatchGet',
      keys.map((key) => ({ key })),
      (batch) => ({ context, version, keys: batch.map(({ key }) => key) }),
      async (response) => {
        const pairs = await this.pairsOf(response);
        for (const { key, value } of pairs ?? []) found.set(keyToString(key), value);
        return pairs !== undefined;
      },
      this.deadline,
    );
    return keys.map((key) => found.get(keyToString(key)));
  }

  /** The first `limit` pairs of a range. With `reverse` they are the last ones, from the end down, and it needs an end. */
  async scan(range: KeyRange, limit: number, reverse = false): Promise<KeyValuePair[]> {
    const { context, timestamp: version, deadline } = this;
    const found: KeyValuePair[] = [];
    let rest = range;
    for (let attempt = 0; found.length < limit && isKeyBeforeRangeEnd(rest.start, rest.end);) {
      const build = (region: KeyRange) => {
        const { start, end } = intersectKeyRanges(rest, region);
        const [start_key, end_key] = reverse ? [end, start] : [start, end];
        return { context, version, reverse, start_key, end_key, limit: limit - found.length };
      };
      const place = reverse ? { before: rest.end } : { at: rest.start };
      const [response, region] = await this.regions.call('KvScan', place, build, deadline);
      const pairs = await this.pairsOf(response);
      if (pairs === undefined) {
        await deadline.backOff(attempt++, 'a key is locked');
        continue;
      }
      pushAll(found, pairs);
      const border = reverse ? region.start : region.end;
      if (border.length === 0) break;
      rest = reverse ? { start: rest.start, end: border } : { start: border, end: rest.end };
    }
    return found;
  }

  /** Undefined if there were locks. Then the call must be repeated. */
  private async pairsOf(response: {
    error?: KeyError | undefined;
    pairs: KvPair[];
  }): Promise<KeyValuePair[] | undefined> {
    // A process that was paused for a long time must not trust its snapshot, which garbage collection may have changed.
    this.deadline.check('the response to a read arrived too late');
    const locks = locksInKeyErrors([response.error, ...response.pairs.map(({ error }) => error)]);
    if (locks.length === 0) return response.pairs.map(({ key = EMPTY_KEY, value = EMPTY_KEY }) => ({ key, value }));
    pushAll(this.context.resolved_locks, await this.resolver.resolve(locks, this.deadline, this.timestamp));
    return undefined;
  }
}

function keyToString(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
