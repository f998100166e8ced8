import { MalformedBytes } from '@rfs/base/bytes';
import { asLocalFault } from '@rfs/base/failure';
import { RetryCacheHashTable } from './call-table.js';

const CLIENT_ID_BYTES = 16;
const NEIGHBOUR_BITS = 3;
const MULTIPLIER = 0x9e3779b1;
/** A power of two. */
const CLIENT_SLOTS = 1 << 16;

/**
 * A table with fewer slots than this grows in place, which blocks the event loop for a few milliseconds. When a larger
 * table is full, a new one is started.
 */
const MAX_GROWING = 1 << 20;
/** 128 MB, for eight million calls. */
const MAX_SLOTS = 1 << 24;
const NO_GROUPS: readonly number[] = [];
/** Each member has its own hash seed, so an error of the index must never become a command's result. */
const COMPONENT = 'the index of the retry cache';

/**
 * Finds the groups of calls by a 32-bit hash of client id and call id. Calls are not removed one by one: a table is
 * removed as a whole when all its groups have expired. Each new table has as many slots as all remaining older ones
 * together, up to a limit, so that there are only few tables.
 */
export class RetryCacheIndex {
  /** The tables, newest first. Calls are added to the first one. */
  readonly tables: RetryCacheHashTable[] = [new RetryCacheHashTable(1024)];
  private newest = this.tables[0] as RetryCacheHashTable;
  private readonly highest = new HighestCallIdByClient();

  /** Adds a call. `client` is the hash of its client id. Groups below `oldestKept` do not have to be found any more. */
  add(client: number, callId: number, group: number, oldestKept: number): void {
    try {
      if (this.newest.isFull) {
        this.forget(oldestKept);
        if (this.newest.slots < MAX_GROWING) this.newest.grow();
        else this.begin();
      }
      this.highest.add(client, callId);
      this.newest.add(hashRetryCacheKey(client, callId), group);
    } catch (error) {
      throw asLocalFault(COMPONENT, error);
    }
  }

  /** All groups that have the call, and possibly some others. `openGroup` is the group of the current log entry. */
  candidateGroups(client: number, callId: number, openGroup: number): readonly number[] {
    try {
      if (this.highest.isNew(client, callId)) return NO_GROUPS;
      const hash = hashRetryCacheKey(client, callId);
      const groups: number[] = [];
      for (const calls of this.tables) {
        for (let slot = calls.first(hash); slot >= 0; slot = calls.next(hash, slot)) {
          const group = calls.groupAt(slot, openGroup);
          if (group !== groups.at(-1)) groups.push(group);
        }
      }
      return groups;
    } catch (error) {
      throw asLocalFault(COMPONENT, error);
    }
  }

  private forget(oldestKept: number): void {
    const { tables } = this;
    while (tables.length > 1 && tables[tables.length - 1]!.newestGroup < oldestKept) tables.pop();
  }

  private begin(): void {
    let slots = 0;
    for (const table of this.tables) slots += table.slots;
    this.newest = new RetryCacheHashTable(Math.min(2 ** Math.floor(Math.log2(slots)), MAX_SLOTS));
    this.tables.unshift(this.newest);
  }
}

/** A hash of a client id, which is the 16 bytes of `bytes` from `at` on. */
export function hashClientId(bytes: Uint8Array, at: number, seed: number): number {
  if (bytes.length < at + CLIENT_ID_BYTES) throw new MalformedBytes(`a client id of ${bytes.length - at} bytes`);
  let hash = seed;
  for (let word = at; word < at + CLIENT_ID_BYTES; word += 4) {
    hash ^=
      ((bytes[word] as number) << 24) |
      ((bytes[word + 1] as number) << 16) |
      ((bytes[word + 2] as number) << 8) |
      (bytes[word + 3] as number);
    // One round would let a client cancel a change in the high bits with the next word.
    hash = Math.imul(hash ^ (hash >>> 15), MULTIPLIER);
    hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  }
  return hash ^ (hash >>> 15);
}

/**
 * A hash of 32 bits for a call. `client` is the hash of its client id.
 *
 * PERF: calls with consecutive numbers from one client share a cache line of the processor, eight at a time.
 */
function hashRetryCacheKey(client: number, callId: number): number {
  let hash = Math.imul(client ^ (callId >>> NEIGHBOUR_BITS), MULTIPLIER);
  hash ^= hash >>> 15;
  return (hash << NEIGHBOUR_BITS) | (callId & ((1 << NEIGHBOUR_BITS) - 1));
}

/**
 * The highest call id of each client with stored calls. Clients number their calls upwards, so a higher id than this is
 * a new call. PERF: one number per client fits into the CPU cache, unlike the index of all calls. Clients whose hashes
 * end with the same bits share a number, which is then the highest of all of them.
 */
class HighestCallIdByClient {
  private readonly ids = new Int32Array(CLIENT_SLOTS).fill(-1);

  isNew(client: number, callId: number): boolean {
    return callId > (this.ids[client & (CLIENT_SLOTS - 1)] as number);
  }

  add(client: number, callId: number): void {
    if (this.isNew(client, callId)) this.ids[client & (CLIENT_SLOTS - 1)] = callId;
  }
}
