import { formatAddress, isLoopback, isWildcardAddress } from '@rfs/base/address';
import { LruCache } from '@rfs/base/collections';
import { type Clock, pause } from '@rfs/base/env';
import type { HttpClient } from '@rfs/client/http';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';

/** How long the Flight address of a datanode is cached. */
const VALID_MS = 60_000;
/** A datanode that has not responded after this time is omitted from the locations until it responds. */
const WAIT_MS = 1000;
/** The timeout of a query. A datanode that has not responded is queried again after this time. */
const TIMEOUT_MS = 5000;
const MAX_DATANODES = 10_000;

interface Known {
  readonly uri: Promise<string | undefined>;
  readonly untilMs: number;
}

/**
 * Finds the Flight ports of datanodes. HDFS's protocols do not have such a port, so each datanode is queried for it on
 * its HTTP port (`/flight`). Apache's datanodes have none.
 */
export class DatanodeFlightLocator {
  private readonly clock: Clock;
  private readonly http: HttpClient;
  private readonly known = new LruCache<string, Known>(MAX_DATANODES);

  constructor(clock: Clock, http: HttpClient) {
    this.http = http;
    this.clock = clock;
  }

  /** The addresses (grpc:// or grpc+tls://) of those datanodes that serve Flight, in the same order. */
  async of(datanodes: readonly DatanodeInfoProto[]): Promise<readonly string[]> {
    const port = this.http.scheme === 'http' ? 'infoPort' : 'infoSecurePort';
    const found = await Promise.all(datanodes.map(({ id }) => this.locate(id, id[port] ?? 0)));
    return found.filter((uri) => uri !== undefined);
  }

  private locate({ ipAddr: ip, hostName }: DatanodeInfoProto['id'], infoPort: number): Promise<string | undefined> {
    const key = formatAddress({ host: ip, port: infoPort });
    const nowMs = this.clock.monotonicMs();
    const before = this.known.get(key);
    if (before !== undefined && before.untilMs > nowMs) return before.uri;
    // A certificate is usually for the name of its host.
    const [scheme, name] = this.http.scheme === 'http' ? ['grpc', ip] : ['grpc+tls', hostName];
    const url = this.http.urlOf(
      { host: this.http.options.credentials?.certificate ? ip : name, port: infoPort },
      '/flight',
    );
    const settled = new AbortController();
    const queried = queryAddress(this.http, url).then((address) => {
      settled.abort();
      if (address === 'NO_RESPONSE') return undefined;
      const reachable = address && reachableAt(address, ip, name);
      const found = reachable && `${scheme}://${formatAddress(reachable)}`;
      this.known.set(key, { uri: Promise.resolve(found), untilMs: nowMs + VALID_MS });
      return found;
    });
    const uri = pause(this.clock, WAIT_MS, settled.signal).then(() => (settled.signal.aborted ? queried : undefined));
    this.known.set(key, { uri, untilMs: nowMs + TIMEOUT_MS });
    return uri;
  }
}

/** The response of `/flight`: where the daemon listens. */
export interface FlightAddress {
  readonly host: string;
  readonly port: number;
}

/** The Flight address to give to clients; undefined if a remote datanode listens only on loopback. */
function reachableAt(address: FlightAddress, ip: string, name: string): FlightAddress | undefined {
  const { host, port } = address;
  if (isWildcardAddress(host)) return { host: name, port };
  const isLocal = (each: string): boolean => each === 'localhost' || isLoopback(each);
  return isLocal(host) && !isLocal(ip) ? undefined : address;
}

/** Resolves to undefined if the datanode does not serve Flight. Without an address, clients use another server. */
async function queryAddress(http: HttpClient, url: URL): Promise<FlightAddress | 'NO_RESPONSE' | undefined> {
  try {
    const response = await http.fetchWithoutLogin(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const text = await response.text();
    if (response.status === 404) return undefined;
    const { host, port } = JSON.parse(text) as Partial<FlightAddress>;
    return typeof host === 'string' && Number.isInteger(port) ? { host, port: port as number } : undefined;
  } catch {
    return 'NO_RESPONSE';
  }
}
