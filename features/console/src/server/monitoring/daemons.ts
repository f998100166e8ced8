import type { PeerHttpClient, RelayedResponse } from '@rfs/namenode/endpoints';
import { arraySchema, countSchema, stringSchema } from '@rfs/namenode/endpoints';
import { Type } from '@sinclair/typebox';
import { Check } from '@sinclair/typebox/value';
import type { NodeDetailsJson } from '../contract/node.js';

/** A namenode, journal node or datanode. */
export interface MonitoredDaemon {
  readonly name: string;
  readonly role: 'namenode' | 'journal' | 'datanode';
  /** host:port of its HTTP port. */
  readonly http: string;
}

const DATANODE_BEAN = '/jmx?qry=Hadoop:service=DataNode,name=DataNodeInfo';
const beans = Type.Object({
  beans: arraySchema(Type.Object({ DNStartedTimeInMillis: countSchema, VolumeInfo: stringSchema })),
});
const volumes = Type.Record(
  stringSchema,
  Type.Object({
    usedSpace: countSchema,
    freeSpace: countSchema,
    storageType: stringSchema,
    rfsCapacity: Type.Optional(countSchema),
  }),
);

/** Fetches a daemon's description. Apache's datanodes have only /jmx. */
export async function fetchDaemonDetails(
  others: PeerHttpClient,
  daemon: MonitoredDaemon,
): Promise<Omit<NodeDetailsJson, 'atMs'>> {
  const [metrics, jmx] = await Promise.all([
    read(others, daemon, '/metrics'),
    daemon.role === 'datanode' ? read(others, daemon, DATANODE_BEAN) : undefined,
  ]);
  const lines = metrics?.status === 200 ? metrics.body : '';
  const gauge = (name: string): number | null => {
    const value = Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(lines)?.[1]);
    return Number.isFinite(value) ? value : null;
  };
  const datanode = jmx?.status === 200 ? datanodeOf(jmx.body) : undefined;
  const startSeconds = gauge('process_start_time_seconds');
  return {
    failure: failureOf(daemon.role === 'datanode' ? jmx : metrics) ?? null,
    release: /^rfs_build_info\{version="([^"]{1,64})"\}/m.exec(lines)?.[1] ?? null,
    startedMs: startSeconds === null ? (datanode?.startedMs ?? null) : Math.round(startSeconds * 1000),
    memoryBytes: gauge('process_resident_memory_bytes'),
    openFiles: gauge('process_open_fds'),
    term: gauge('rfs_raft_term'),
    restarts: gauge('rfs_member_restarts_total'),
    readsServed: gauge('rfs_reads_served_total'),
    disks: datanode?.disks ?? [],
  };
}

/** The metrics and the settings of a daemon, or why they are missing. The daemon hides the secrets in its settings. */
export async function fetchDaemonDiagnostics(others: PeerHttpClient, daemon: MonitoredDaemon): Promise<object> {
  const page = async (path: string): Promise<readonly string[] | string | undefined> => {
    const response = await read(others, daemon, path);
    return failureOf(response) ?? response?.body.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  };
  const [metrics, settings] = await Promise.all([page('/metrics'), daemon.role === 'journal' ? [] : page('/conf')]);
  return { ...daemon, metrics, settings };
}

function read(
  others: PeerHttpClient,
  { role, http }: MonitoredDaemon,
  path: string,
): Promise<RelayedResponse | undefined> {
  return others.read(http, path, role === 'namenode' ? undefined : 'own credentials');
}

function failureOf(response: RelayedResponse | undefined): string | undefined {
  if (response === undefined) return 'The daemon does not respond.';
  if (response.status === 401 || response.status === 403) return 'The daemon rejects the credentials of this namenode.';
  return response.status === 200 ? undefined : `The daemon responded with status ${response.status}.`;
}

/** Undefined for a response of another shape. */
function datanodeOf(body: string): (Pick<NodeDetailsJson, 'disks'> & { readonly startedMs: number }) | undefined {
  try {
    const response: unknown = JSON.parse(body);
    const bean = Check(beans, response) ? response.beans[0] : undefined;
    const found: unknown = bean && JSON.parse(bean.VolumeInfo);
    if (bean === undefined || !Check(volumes, found)) return undefined;
    const disks = Object.entries(found).map(([path, { usedSpace, freeSpace, storageType, rfsCapacity }]) => ({
      path,
      type: storageType,
      capacityBytes: rfsCapacity ?? null,
      usedBytes: usedSpace,
      remainingBytes: freeSpace,
    }));
    return { startedMs: bean.DNStartedTimeInMillis, disks };
  } catch {
    return undefined;
  }
}
