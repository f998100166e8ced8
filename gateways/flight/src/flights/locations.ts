import { formatAddress, isLoopback, isWildcard } from '@rfs/base/address';
import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { HttpClient } from '@rfs/client/http';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';

/** How long the Flight address of a datanode is cached. */
const VALID_MS = 60_000;
/** A datanode that does not respond within this time is omitted from the locations. */
const ANSWER_MS = 1000;
const MAX_DATANODES = 10_000;

interface Known {
  readonly uri: Promise<string | undefined>;
  readonly untilMs: number;
}

/**
 * Finds the Flight ports of datanodes. HDFS's protocols do not have such a port, so each datanode is queried for it on
 * its HTTP port (`/flight`). Apache's datanodes have none.
 */
export class Locations {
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
    const uri = askFor(this.http, url).then((address) => {
      const reachable = address && reachableAt(address, ip, name);
      return reachable && `${scheme}://${formatAddress(reachable)}`;
    });
    this.known.set(key, { uri, untilMs: nowMs + VALID_MS });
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
  if (isWildcard(host)) return { host: name, port };
  const isLocal = (each: string): boolean => each === 'localhost' || isLoopback(each);
  return isLocal(host) && !isLocal(ip) ? undefined : address;
}

/** Resolves to undefined when there is no response: then the client gets the data from another server. */
async function askFor(http: HttpClient, url: URL): Promise<FlightAddress | undefined> {
  try {
    const answer = await http.fetchWithoutLogin(url, { signal: AbortSignal.timeout(ANSWER_MS) });
    const { host, port } = (await answer.json()) as Partial<FlightAddress>;
    return typeof host === 'string' && Number.isInteger(port) ? { host, port: port as number } : undefined;
  } catch {
    return undefined;
  }
}
