import { ByteReader } from '@rfs/base/bytes';
import { decodeCommandOrigin } from '../../generated/command.js';
import { Caller } from '../permissions/caller.js';

/** The user on whose behalf a command was made, and the client's machine. */
export interface DecodedCommandOrigin {
  readonly caller: Caller;
  /** The same caller with all permissions, for when permissions are disabled. */
  readonly privileged: Caller;
  readonly clientMachine: string;
  /** 0 for the first attempt of a call. */
  readonly attempt: number;
}

interface Known {
  readonly bytes: Uint8Array;
  readonly origin: DecodedCommandOrigin;
}

/** The number of cache slots, a power of two. With more concurrent origins than this, some are decoded repeatedly. */
const SLOTS = 256;

/**
 * Caches decoded origins of commands, found by their encoded bytes. Most commands have one of few origins. A decoded
 * origin is kept until another one with the same hash arrives.
 */
export class CommandOriginCache {
  private readonly known: (Known | undefined)[] = new Array<Known | undefined>(SLOTS).fill(undefined);
  private last: Known | undefined;
  private readonly reader = new ByteReader(new Uint8Array(0));

  /** Decodes the origin in `buffer` from `start` to `end`. */
  read(buffer: Uint8Array, start: number, end: number): DecodedCommandOrigin {
    const { last } = this;
    if (last !== undefined && isSame(last.bytes, buffer, start, end)) return last.origin;
    const slot = hashOf(buffer, start, end) & (SLOTS - 1);
    const known = this.known[slot];
    if (known !== undefined && isSame(known.bytes, buffer, start, end)) {
      this.last = known;
      return known.origin;
    }
    const bytes = Uint8Array.from(buffer.subarray(start, end));
    this.reader.reset(bytes);
    const decoded = decodeCommandOrigin(this.reader, bytes.length);
    const { user = '', groups, superuser = false, clientMachine = '', attempt = 0 } = decoded;
    const caller = new Caller(user, groups, superuser);
    const privileged = superuser ? caller : new Caller(user, groups, true, false);
    const origin = { caller, privileged, clientMachine, attempt };
    this.last = { bytes, origin };
    this.known[slot] = this.last;
    return origin;
  }

  /** Clears the cache. Caller objects cache string table ids, which have changed. */
  clear(): void {
    this.known.fill(undefined);
    this.last = undefined;
  }
}

/**
 * PERF: origins differ in their first bytes (users) or in their last ones (machines), so only these are hashed. All
 * bytes are compared.
 */
function hashOf(buffer: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let at = start; at < end && at < start + 8; at++) hash = (hash << 3) ^ (hash >>> 29) ^ (buffer[at] as number);
  for (let at = Math.max(start, end - 8); at < end; at++) hash = (hash << 3) ^ (hash >>> 29) ^ (buffer[at] as number);
  return Math.imul(hash, 0x9e3779b1) >>> 24;
}

function isSame(bytes: Uint8Array, buffer: Uint8Array, start: number, end: number): boolean {
  const length = end - start;
  if (bytes.length !== length) return false;
  for (let i = 0; i < length; i++) if (bytes[i] !== buffer[start + i]) return false;
  return true;
}
