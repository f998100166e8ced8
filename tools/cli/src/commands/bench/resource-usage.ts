import { isLoopback, parseAuthority } from '@rfs/base/address';
import type { Clock } from '@rfs/base/env';
import { eventLoopBusyMs, MachineLoad, type ResourceBusyTime } from '@rfs/base/metrics';
import { configuredHttpAddresses, describeFetchError, type HttpClient, parseRemoteException } from '@rfs/client/http';

/** The busy times of one process and its machine, at one moment. */
export interface ProcessUsageSample {
  readonly role: 'client' | 'namenode' | 'datanode';
  /** For people, such as `datanode 10.0.0.7:9864`. */
  readonly name: string;
  /** True if the process is on this machine. */
  readonly isLocal: boolean;
  readonly atMs: number;
  readonly times: readonly (
    | ResourceBusyTime
    | { resource: 'main thread' | 'worker'; device: string; seconds: number }
  )[];
}

/** What the processes that take part in a measurement have reported. */
export interface ClusterResourceUsage {
  readonly readings: readonly ProcessUsageSample[];
  /** What could not be measured, and why. */
  readonly gaps: readonly string[];
}

interface Daemon {
  readonly role: 'namenode' | 'datanode';
  readonly url: URL;
}

/** The fields that are read from the console's API. */
interface Api {
  overview: { namenodes: { url: string }[]; nameservice: string | null; store?: object | null };
  federation: { nameservices: { members: { url: string | null }[] }[] };
  datanodes: { datanodes: { state: string; url: string; hostName: string }[] };
}

const TIMEOUT_MS = 3000;
const MAX_DATANODES = 200;
const CLIENT = { role: 'client', name: 'this machine', isLocal: true } as const;

/** Reads the load of this process and of the daemons. */
export class ResourceUsageReader {
  private readonly http: HttpClient;
  private readonly clock: Clock;
  private readonly machine = new MachineLoad();
  private readonly daemons: Daemon[] = [];
  private readonly gaps: string[] = [];

  constructor(http: HttpClient, clock: Clock) {
    this.http = http;
    this.clock = clock;
  }

  /** Fetches the list of daemons from a namenode. If none responds, every `ClusterResourceUsage` records that as a gap. */
  async findDaemons(authority: string): Promise<void> {
    let reason = '';
    for (const address of configuredHttpAddresses(authority, this.http.options.config)) {
      try {
        return await this.discoverDaemons(this.http.urlOf(address, '/api/v1/'));
      } catch (error) {
        reason = describeFetchError(error as Error);
      }
    }
    this.gaps.push(`no namenode lists the daemons on its HTTP port (${reason})`);
  }

  async read(withDatanodes: boolean): Promise<ClusterResourceUsage> {
    const daemons = this.daemons.filter(({ role }) => withDatanodes || role === 'namenode');
    const responses = await Promise.all([this.readOwn(), ...daemons.map((daemon) => this.readDaemon(daemon))]);
    return {
      readings: responses.filter((reply) => typeof reply !== 'string'),
      gaps: [...this.gaps, ...responses.filter((reply) => typeof reply === 'string')],
    };
  }

  private async discoverDaemons(api: URL): Promise<void> {
    const fetchJson = async <K extends keyof Api>(path: K): Promise<Api[K]> =>
      JSON.parse(await this.get(new URL(path, api)));
    const { namenodes, nameservice, store } = await fetchJson('overview');
    const members =
      nameservice === null ? namenodes : (await fetchJson('federation')).nameservices.flatMap(({ members }) => members);
    const live = (await fetchJson('datanodes')).datanodes.filter(({ state }) => state === 'live');
    for (const { url } of members) {
      if (url !== null) this.daemons.push({ role: 'namenode', url: new URL('/metrics', url) });
    }
    for (const datanode of live.slice(0, MAX_DATANODES)) {
      const url = new URL('/metrics', datanode.url);
      // Certificates are issued for host names, not for IP addresses.
      if (url.protocol === 'https:' && !isLocal(url)) url.hostname = datanode.hostName;
      this.daemons.push({ role: 'datanode', url });
    }
    if (live.length > MAX_DATANODES) this.gaps.push(`only ${MAX_DATANODES} of ${live.length} datanodes are sampled`);
    if (store) this.gaps.push('the remote store of the namespace is not measured');
  }

  private async readOwn(): Promise<ProcessUsageSample> {
    const thread = { resource: 'main thread', device: '', seconds: eventLoopBusyMs() / 1000 } as const;
    return { ...CLIENT, atMs: this.clock.monotonicMs(), times: [thread, ...(await this.machine.busyTimes())] };
  }

  private async readDaemon({ role, url }: Daemon): Promise<ProcessUsageSample | string> {
    const name = `${role} ${url.host}`;
    try {
      const times = busyTimesIn(await this.get(url));
      return { role, name, isLocal: isLocal(url), atMs: this.clock.monotonicMs(), times };
    } catch (error) {
      return `the metrics of ${name} are unavailable (${describeFetchError(error as Error)})`;
    }
  }

  private async get(url: URL): Promise<string> {
    const response = await this.http.fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const text = await response.text();
    if (response.ok) return text;
    throw new Error(parseRemoteException(text, `${url.host} responded with status ${response.status}`).message);
  }
}

function isLocal(url: URL): boolean {
  return url.hostname === 'localhost' || isLoopback(parseAuthority(url.host)?.host ?? '');
}

function busyTimesIn(metrics: string): ProcessUsageSample['times'] {
  const series = metrics.matchAll(/^rfs_(main_thread|worker|machine)_busy_seconds_total(\{.*\})? (\S+)$/gm);
  return [...series].map(([, kind, labels = '', value]) => {
    const label = (name: string): string => new RegExp(`${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
    const seconds = Number(value);
    if (kind === 'machine')
      return { resource: label('resource') as ResourceBusyTime['resource'], device: label('device'), seconds };
    return { resource: kind === 'worker' ? 'worker' : 'main thread', device: label('worker'), seconds };
  });
}
