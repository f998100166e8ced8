import { lookup, lookupService } from 'node:dns/promises';
import { isIpAddress } from '../address/index.js';
import type { Clock } from '../env/index.js';
import { unrefClock } from '../system/index.js';

/** The C library waits 5 s for each name server that is down, and again for each search domain. */
export const RESOLVE_TIMEOUT_MS = 20_000;
/** The system's resolver does not report the TTL of a record. This one is short, because a restarted pod has a new address. */
const CACHE_TTL_MS = 5000;
/** An expired DNS result is used once its refresh has taken this long (the client response timer of RFC 8767). */
const REFRESH_WAIT_MS = 500;
const MAX_CACHED_NAMES = 10_000;

type Addresses = readonly string[];

interface Entry {
  /** The last successful result. */
  addresses?: Addresses;
  expiresMs: number;
  isSlow?: boolean;
  /** Set while a query runs. It settles with the response that callers get meanwhile. */
  pending?: Promise<Addresses> | undefined;
}

/** A cache of resolved names. It runs one query for a name at a time, and falls back to the last successful result. */
export class DnsCache {
  private readonly query: (host: string) => Promise<Addresses>;
  private readonly clock: Clock;
  private readonly entries = new Map<string, Entry>();

  constructor(query: (host: string) => Promise<Addresses>, clock: Clock) {
    this.query = query;
    this.clock = clock;
  }

  /** Rejects only if the name has never been resolved. */
  async resolve(host: string): Promise<Addresses> {
    const entry = this.entries.get(host) ?? this.add(host);
    if (entry.addresses !== undefined && this.clock.monotonicMs() < entry.expiresMs) return entry.addresses;
    entry.pending ??= this.refresh(host, entry);
    return entry.pending;
  }

  /** Moves an address that has accepted a connection to the front, so that the next connection tries it first. */
  prefer(host: string, address: string | undefined): void {
    const entry = this.entries.get(host);
    if (entry?.addresses !== undefined) entry.addresses = withFirst(entry.addresses, address);
  }

  /** Whether the next connection should wait long for each address of a name. */
  isSlow(host: string): boolean {
    return this.entries.get(host)?.isSlow === true;
  }

  /** Sets `isSlow` for a name that was resolved. */
  setSlow(host: string, isSlow: boolean): void {
    const entry = this.entries.get(host);
    if (entry !== undefined) entry.isSlow = isSlow;
  }

  private add(host: string): Entry {
    if (this.entries.size >= MAX_CACHED_NAMES) this.entries.delete(this.entries.keys().next().value as string);
    const entry = { expiresMs: 0 };
    this.entries.set(host, entry);
    return entry;
  }

  private refresh(host: string, entry: Entry): Promise<Addresses> {
    const last = entry.addresses;
    // A response that arrives after the callers have stopped waiting is still stored.
    const response = this.query(host)
      .then((addresses) => {
        entry.addresses = withFirst(addresses, entry.addresses?.[0]);
        entry.expiresMs = this.clock.monotonicMs() + CACHE_TTL_MS;
        return entry.addresses;
      })
      .finally(() => {
        entry.pending = undefined;
      });
    if (last === undefined) return within(this.clock, RESOLVE_TIMEOUT_MS, host, response);
    return within(this.clock, REFRESH_WAIT_MS, host, response).catch(() => last);
  }
}

/** The cache of this thread. */
export const dnsCache = new DnsCache(querySystem, unrefClock);

/**
 * Queries the system's resolver (/etc/hosts, DNS) for all addresses of a host, IPv4 first. An IP address resolves to
 * itself.
 * @throws an error with the `code` of getaddrinfo (ENOTFOUND, EAI_AGAIN), or ETIMEOUT after {@link RESOLVE_TIMEOUT_MS}
 */
export function resolveUncached(host: string): Promise<Addresses> {
  return within(unrefClock, RESOLVE_TIMEOUT_MS, host, querySystem(host));
}

/** The host name of an IP address, or the address itself if no name is found in time, like Java's getHostName. */
export async function reverseLookup(address: string): Promise<string> {
  try {
    return (await within(unrefClock, RESOLVE_TIMEOUT_MS, address, lookupService(address, 0))).hostname;
  } catch {
    return address;
  }
}

/** IPv4 comes first because a datanode is registered at the address it calls from, and Hadoop's scripts disable IPv6. */
async function querySystem(host: string): Promise<Addresses> {
  if (isIpAddress(host)) return [host];
  const found = await lookup(host, { all: true });
  return [...new Set(found.sort((a, b) => a.family - b.family).map(({ address }) => address))];
}

function withFirst(addresses: Addresses, first: string | undefined): Addresses {
  if (first === undefined || !addresses.includes(first)) return addresses;
  return [first, ...addresses.filter((address) => address !== first)];
}

function within<T>(clock: Clock, timeoutMs: number, host: string, response: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => {
      const error = new Error(`could not resolve ${host} within ${timeoutMs} ms; check the name servers`);
      reject(Object.assign(error, { code: 'ETIMEOUT' }));
    });
    void response.then(resolve, reject).finally(() => timer.cancel());
  });
}
