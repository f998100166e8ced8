import { join } from 'node:path';
import { usableCores } from '@rfs/base/system';
import { type ClusterTlsFiles, clusterTlsFilesIn, secureClientProperties, secureDaemonProperties } from './security.js';

/** The number of namenodes and journal nodes. All of them vote. */
export interface NamenodeCounts {
  readonly namenodes: number;
  readonly journals: number;
}

/** The options that the user has given to `rfs up`. */
export interface LocalClusterOptions {
  readonly directory: string;
  readonly nameservices: number;
  /** In each nameservice. */
  readonly namenodes: NamenodeCounts;
  readonly spares: number;
  readonly datanodes: number;
  /** Give each datanode its own loopback address. */
  readonly ownHosts: boolean;
  /** Serve Arrow Flight. */
  readonly flight: boolean;
  /** Require a token or the cluster's certificate from every client, and encrypt all connections. */
  readonly secure: boolean;
  /** Run a KMS for encryption zones. */
  readonly kms: boolean;
  /** Run an S3 gateway. */
  readonly s3: boolean;
  /** Each datanode has a second directory, of the storage type ARCHIVE. */
  readonly archive?: boolean;
  /** Offer short-circuit reads to clients. */
  readonly shortCircuit: boolean;
  /** Properties for all daemons and for clients. They have priority over the ones that rfs up sets. */
  readonly properties: Readonly<Record<string, string>>;
}

export type RaftGroupPorts = readonly { readonly rpc: number; readonly http: number; readonly flight: number }[];

/** The ports of a cluster. They are stored in its directory, so that it has the same addresses after a restart. */
export interface LocalClusterPorts {
  readonly kms?: number | undefined;
  readonly s3?: { readonly api: number; readonly admin: number } | undefined;
  readonly namenodes: RaftGroupPorts;
  /** The ports of the additional nameservices. */
  readonly furtherGroups: readonly RaftGroupPorts[];
  readonly spares: RaftGroupPorts;
  readonly datanodes: readonly {
    readonly data: number;
    readonly http: number;
    readonly ipc: number;
    readonly flight: number;
  }[];
}

/** One daemon to run: its subcommand, directories and configuration. */
export interface DaemonPlan {
  readonly id: string;
  readonly command: 'namenode' | 'datanode' | 'kms' | 's3';
  readonly directory: string;
  readonly confDirectory: string;
  readonly logFile: string;
  /** A namenode with an empty directory creates the filesystem. Only true at the first start. */
  readonly bootstraps: boolean;
  /** True for a journal node, which only votes. */
  readonly isJournal: boolean;
  /** Set only for the namenodes and journal nodes of a federation. */
  readonly nameservice?: string | undefined;
  readonly addresses: Readonly<Record<string, string>>;
  readonly properties: Readonly<Record<string, string>>;
}

/** The plan of a cluster. */
export interface LocalClusterPlan {
  readonly hdfs: string;
  readonly webhdfs: string;
  /** Undefined for an insecure cluster. */
  readonly tls: ClusterTlsFiles | undefined;
  readonly clientConfDirectory: string;
  readonly clientProperties: Readonly<Record<string, string>>;
  /** The file with the secret that only the namenodes know. */
  readonly secretFile: string;
  /** For each nameservice its namenodes, followed by its journal nodes. The first is the root group. */
  readonly groups: readonly (readonly DaemonPlan[])[];
  readonly spares: readonly DaemonPlan[];
  readonly datanodes: readonly DaemonPlan[];
  readonly kms: DaemonPlan | undefined;
  readonly s3: DaemonPlan | undefined;
}

export const LOCAL_NAMENODE_HOST = '127.0.0.1';
/** The name of the filesystem when it has several namenodes. */
const NAMESERVICE = 'rfs';
/** HDFS keeps three replicas if there are enough datanodes. */
const FULL_REPLICATION = 3;
/** The default number of workers of a datanode with one disk. */
const MAX_WORKERS = 4;

/**
 * A datanode counts as dead after 2 x recheck + 10 x heartbeat (`DatanodeManager.heartbeatExpireInterval`). These
 * settings make that 15 s, because HDFS's default of 10.5 minutes is too long for trying things out.
 */
const QUICK_DEATH = { 'dfs.heartbeat.interval': '1', 'dfs.namenode.heartbeat.recheck-interval': '2500' };

/**
 * Settings that make spares replace dead members quickly. Users who start spares do not want to wait ten minutes to see
 * them used.
 */
const QUICK_REPLACEMENT = {
  'rfs.federation.controller.acts': 'members',
  'rfs.federation.controller.dead-member': '15s',
};

/** docs/use/clients.md#recommended-client-configuration gives the reasons. */
export const RECOMMENDED_CLIENT_PROPERTIES = {
  'ipc.client.rpc-timeout.ms': '60000',
  'ipc.client.connect.timeout': '5000',
  'hadoop.caller.context.enabled': 'true',
  'dfs.client.failover.random.order': 'true',
  'dfs.client.block.write.replace-datanode-on-failure.min-replication': '2',
  'dfs.client.write.exclude.nodes.cache.expiry.interval.millis': '30000',
};

/** The datanodes share the cores of one machine, and each of their workers costs memory and time at the start. */
function workersOfEach(datanodes: number): number {
  return Math.max(1, Math.min(MAX_WORKERS, Math.floor((usableCores() - 1) / datanodes)));
}

/** The address a datanode listens on. */
export function localDatanodeHost(index: number, ownHosts: boolean): string {
  return ownHosts ? `127.0.0.${index + 2}` : '127.0.0.1';
}

/**
 * Plans the directories, addresses and configuration of a cluster. The first namenode of a group bootstraps the group
 * only if `isNew` is true for its members' ids. A namenode that has lost its directory joins the others.
 */
export function planLocalCluster(
  options: LocalClusterOptions,
  ports: LocalClusterPorts,
  isNew: (ids: readonly string[]) => boolean,
): LocalClusterPlan {
  const { directory, secure } = options;
  const scheme = secure ? 'https' : 'http';
  const groups = [ports.namenodes, ...ports.furtherGroups].map((each, number) =>
    layOutNamenodes(options, each, number),
  );
  const namenodes = groups[0] as NamenodeLayout[];
  const kmsUri = options.kms ? `kms://${scheme}@${LOCAL_NAMENODE_HOST}:${ports.kms}/kms` : undefined;
  const s3 = ports.s3 && {
    api: `${LOCAL_NAMENODE_HOST}:${ports.s3.api}`,
    admin: `${LOCAL_NAMENODE_HOST}:${ports.s3.admin}`,
  };
  const clientProperties: Record<string, string> = {
    ...RECOMMENDED_CLIENT_PROPERTIES,
    ...(kmsUri && { 'hadoop.security.key.provider.path': kmsUri }),
    ...(s3 && { 'rfs.s3.admin-address': s3.admin }),
    ...addressProperties(namenodes, scheme, NAMESERVICE),
    ...(secure && secureClientProperties(directory)),
    ...(options.shortCircuit && {
      'dfs.client.read.shortcircuit': 'true',
      'dfs.domain.socket.path': join(directory, 'socket._PORT'),
    }),
    'dfs.replication': String(Math.max(1, Math.min(FULL_REPLICATION, options.datanodes))),
    ...options.properties,
  };
  const common = {
    ...QUICK_DEATH,
    ...(options.spares > 0 && QUICK_REPLACEMENT),
    'dfs.namenode.safemode.extension': '0',
    'dfs.namenode.datanode.registration.ip-hostname-check': 'false',
    'hadoop.tmp.dir': join(directory, 'tmp'),
    ...(secure && secureDaemonProperties(directory)),
    ...clientProperties,
  };
  const daemon = (
    id: string,
    command: DaemonPlan['command'],
    addresses: Readonly<Record<string, string>>,
    own: Readonly<Record<string, string>>,
    kind: Pick<DaemonPlan, 'bootstraps' | 'isJournal' | 'nameservice'> = { bootstraps: false, isJournal: false },
  ): DaemonPlan => ({
    id,
    command,
    directory: join(directory, id),
    confDirectory: join(directory, id, 'conf'),
    logFile: join(directory, 'logs', `${id}.log`),
    ...kind,
    addresses,
    properties: { ...common, ...own },
  });
  const secretFile = join(directory, 'cluster-secret');
  const root = { 'rfs.federation.root': namenodes.flatMap((each) => (each.isJournal ? [] : [each.rpc])).join(',') };
  const storage = (id: string) => ({
    'dfs.namenode.name.dir': fileUrl(directory, `${id}/name`),
    'rfs.cluster.secret-file': secretFile,
  });
  return {
    hdfs: clientProperties['fs.defaultFS'] as string,
    webhdfs: `${scheme}://${namenodes[0]?.http}`,
    tls: secure ? clusterTlsFilesIn(directory) : undefined,
    clientConfDirectory: join(directory, 'conf'),
    clientProperties,
    secretFile,
    kms:
      kmsUri === undefined
        ? undefined
        : daemon(
            'kms',
            'kms',
            { uri: kmsUri },
            {
              'hadoop.kms.http.host': LOCAL_NAMENODE_HOST,
              'hadoop.kms.http.port': String(ports.kms),
              'rfs.kms.dir': join(directory, 'kms'),
              'rfs.kms.secret.file': join(directory, 'kms-secret'),
            },
          ),
    s3: s3 && daemon('s3', 's3', { endpoint: `${scheme}://${s3.api}`, http: s3.admin }, { 'rfs.s3.address': s3.api }),
    groups: groups.map((members, number) =>
      members.map(({ id, rpc, http, flight, isJournal }, index) => {
        const nameservice = groups.length === 1 ? undefined : nameserviceName(number);
        const own = {
          ...flightProperties(flight),
          ...storage(id),
          ...(nameservice && { 'dfs.nameservice.id': nameservice }),
          ...(number > 0 && {
            ...addressProperties(members, scheme, nameserviceName(number)),
            ...root,
          }),
          ...(members.length === 1 ? {} : memberProperties(members, index, scheme)),
        };
        return daemon(id, 'namenode', { rpc, http, ...(flight === undefined ? {} : { flight }) }, own, {
          bootstraps: index === 0 && isNew(members.map((each) => each.id)),
          isJournal,
          nameservice,
        });
      }),
    ),
    spares: ports.spares.map((own, index) => {
      const id = `spare${index + 1}`;
      const addresses = { rpc: `${LOCAL_NAMENODE_HOST}:${own.rpc}`, http: `${LOCAL_NAMENODE_HOST}:${own.http}` };
      return daemon(id, 'namenode', addresses, {
        ...storage(id),
        ...root,
        'rfs.federation.spare': 'true',
        'dfs.ha.namenode.id': id,
        'dfs.namenode.rpc-address': addresses.rpc,
        [`dfs.namenode.${scheme}-address`]: addresses.http,
      });
    }),
    datanodes: ports.datanodes.map((own, index) => {
      const id = `datanode${index + 1}`;
      const host = localDatanodeHost(index, options.ownHosts);
      const addresses = { data: `${host}:${own.data}`, http: `${host}:${own.http}`, ipc: `${host}:${own.ipc}` };
      const flight = options.flight ? `${host}:${own.flight}` : undefined;
      const archive = options.archive ? `,[ARCHIVE]${fileUrl(directory, `${id}/archive`)}` : '';
      return daemon(id, 'datanode', flight === undefined ? addresses : { ...addresses, flight }, {
        ...flightProperties(flight),
        'dfs.datanode.data.dir': fileUrl(directory, `${id}/data`) + archive,
        'dfs.datanode.address': addresses.data,
        [`dfs.datanode.${scheme}.address`]: addresses.http,
        'dfs.datanode.ipc.address': addresses.ipc,
        'dfs.datanode.hostname': host,
        'rfs.datanode.workers':
          clientProperties['rfs.datanode.workers'] ?? String(workersOfEach(ports.datanodes.length)),
      });
    }),
  };
}

interface NamenodeLayout {
  readonly id: string;
  readonly rpc: string;
  readonly http: string;
  readonly flight: string | undefined;
  readonly isJournal: boolean;
}

/** @param number 0 for the root group */
export function nameserviceName(number: number): string {
  return `ns${number + 1}`;
}

function layOutNamenodes(options: LocalClusterOptions, ports: RaftGroupPorts, number: number): NamenodeLayout[] {
  const { namenodes: counts } = options;
  const prefix = number === 0 ? '' : `${nameserviceName(number)}-`;
  return ports.map(({ rpc, http, flight }, index) => {
    const isJournal = index >= counts.namenodes;
    return {
      id: prefix + (isJournal ? `journalnode${index + 1 - counts.namenodes}` : `namenode${index + 1}`),
      rpc: `${LOCAL_NAMENODE_HOST}:${rpc}`,
      http: `${LOCAL_NAMENODE_HOST}:${http}`,
      flight: options.flight && !isJournal ? `${LOCAL_NAMENODE_HOST}:${flight}` : undefined,
      isJournal,
    };
  });
}

/** How clients find the namenodes: a single one by its address, several ones as a nameservice. */
function addressProperties(namenodes: readonly NamenodeLayout[], scheme: string, name: string): Record<string, string> {
  const [only] = namenodes;
  if (namenodes.length === 1 && only !== undefined) {
    return {
      'fs.defaultFS': `hdfs://${only.rpc}`,
      'dfs.namenode.rpc-address': only.rpc,
      [`dfs.namenode.${scheme}-address`]: only.http,
    };
  }
  const serving = namenodes.filter(({ isJournal }) => !isJournal);
  const properties: Record<string, string> = {
    'fs.defaultFS': `hdfs://${name}`,
    'dfs.nameservices': name,
    [`dfs.ha.namenodes.${name}`]: serving.map(({ id }) => id).join(','),
    [`dfs.client.failover.proxy.provider.${name}`]:
      'org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider',
    // Hadoop's haadmin -failover requires a fencing method. The group of rfs does not need one.
    'dfs.ha.fencing.methods': 'shell(/bin/true)',
  };
  for (const { id, rpc, http } of serving) {
    properties[`dfs.namenode.rpc-address.${name}.${id}`] = rpc;
    properties[`dfs.namenode.${scheme}-address.${name}.${id}`] = http;
  }
  return properties;
}

/** Additional properties for one of several namenodes. */
function memberProperties(namenodes: readonly NamenodeLayout[], index: number, scheme: string): Record<string, string> {
  const { id, rpc, http, isJournal } = namenodes[index] as NamenodeLayout;
  return {
    'dfs.ha.namenode.id': id,
    'dfs.namenode.rpc-address': rpc,
    [`dfs.namenode.${scheme}-address`]: http,
    'rfs.raft.peers': namenodes.map((each) => each.rpc).join(','),
    ...(isJournal ? { 'rfs.namenode.role': 'journal' } : {}),
  };
}

function flightProperties(address: string | undefined): Record<string, string> {
  return address === undefined ? {} : { 'rfs.flight.address': address };
}

function fileUrl(directory: string, inside: string): string {
  return `file://${join(directory, inside)}`;
}
