import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import {
  dfsClientOf,
  isProcessAlive,
  killHard,
  ProcessCluster,
  runRfsInProcess,
  STABLE_LEADER_ARGS,
  until,
} from '../cluster/index.js';

const SUPERUSER = userInfo().username;

/** A user with a configuration. commands.txt chooses situations by their names. */
export interface Situation {
  readonly conf: string;
  readonly user: string;
  /** The configuration with which the superuser prepares a command. */
  readonly ownConf: string;
  /** The values of the words that begin with `$`. */
  readonly variables: Readonly<Record<string, string>>;
  /** Runs before each command. */
  readonly prepare?: () => Promise<void>;
}

/** Undefined removes a setting. */
type Properties = Readonly<Record<string, string | undefined>>;

/** Both clients give up at once when nothing listens at an address. */
const NO_RETRIES: Properties = { 'ipc.client.connect.max.retries': '0' };

/** Site files of clusters that do not run, for `getconf`. */
const SITES: Readonly<Record<string, Properties>> = {
  unconfigured: {},
  plain: {
    'fs.defaultFS': 'hdfs://one.invalid',
    'dfs.namenode.secondary.http-address': 'two.invalid:9868',
    'dfs.namenode.shared.edits.dir': 'file:///edits',
    'dfs.hosts': ' /etc/include ',
    'dfs.hosts.exclude': '/etc/exclude',
  },
  'service-port': {
    'fs.defaultFS': 'hdfs://one.invalid:8020',
    'dfs.namenode.servicerpc-address': 'inner.invalid:8022',
    'dfs.namenode.shared.edits.dir': 'qjournal://j1.invalid:8485/x',
  },
  nameservices: {
    'fs.defaultFS': 'hdfs://far',
    'dfs.nameservices': 'near,lone,far',
    'dfs.internal.nameservices': 'near,lone',
    'dfs.ha.namenodes.near': 'b,a',
    'dfs.namenode.rpc-address.near.a': 'a.invalid:8020',
    'dfs.namenode.rpc-address.near.b': 'b.invalid:8020',
    'dfs.namenode.servicerpc-address.near.b': 'inner.invalid:8022',
    'dfs.namenode.shared.edits.dir.near': 'qjournal://127.0.0.1:8485;localhost:8486/near',
    'dfs.namenode.rpc-address.lone': 'lone.invalid:8020',
    'dfs.namenode.secondary.http-address.lone': 'two.invalid:9868',
    'dfs.namenode.rpc-address.far': 'far.invalid:8020',
  },
};

/** Runs an rfs command as the superuser. Throws if it fails. */
export async function mustRun(words: readonly string[], conf: string): Promise<void> {
  const { code, err } = await runRfsInProcess(words, { HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: SUPERUSER });
  if (code !== 0) throw new Error(`rfs ${words.join(' ')}: ${err}`);
}

/** Starts a cluster without HA and one with three namenodes. Both end with this process, or with `stop`. */
export async function startSituations(directory: string) {
  const [single, ha] = await Promise.all([startCluster(directory, 1), startCluster(directory, 3)]);
  const { namenodes } = ha.cluster.description;
  const confOf = (name: string, properties: Properties, base?: string) =>
    writeConf(join(directory, name), { ...NO_RETRIES, ...properties }, base);
  const on = ({ cluster, variables }: typeof single, name: string, properties: Properties = {}): Situation => {
    const ownConf = cluster.description.conf;
    return { conf: confOf(name, properties, ownConf), user: SUPERUSER, ownConf, variables };
  };
  const hostNames = Object.fromEntries(
    namenodes.map(({ id, rpc }) => [`dfs.namenode.rpc-address.rfs.${id}`, rpc.replace('127.0.0.1', 'localhost')]),
  );
  const situations: Record<string, Situation> = {
    single: on(single, 'single'),
    'single-user': { ...on(single, 'single'), user: 'alice' },
    'single-local': on(single, 'single-local', { 'fs.defaultFS': 'file:///' }),
    ha: on(ha, 'ha', hostNames),
    'ha-user': { ...on(ha, 'ha-user'), user: 'alice' },
    'ha-local': on(ha, 'ha-local', { 'fs.defaultFS': 'file:///' }),
    'ha-other': on(ha, 'ha-other', {
      'fs.defaultFS': single.cluster.description.hdfs,
      'dfs.namenode.http-address': '127.0.0.1:1',
    }),
    'ha-federation': on(ha, 'ha-federation', { 'dfs.nameservices': 'far,rfs' }),
    'ha-automatic': on(ha, 'ha-automatic', { 'dfs.ha.automatic-failover.enabled': 'true', 'dfs.ha.zkfc.port': '1' }),
    'ha-automatic-scoped': on(ha, 'ha-automatic-scoped', {
      'dfs.ha.automatic-failover.enabled': 'false',
      'dfs.ha.automatic-failover.enabled.rfs': 'true',
      'dfs.ha.zkfc.port': '1',
    }),
    'ha-unfenced': on(ha, 'ha-unfenced', { 'dfs.ha.fencing.methods': undefined }),
    'ha-down': {
      ...on(ha, 'ha-down'),
      prepare: once(async () => {
        await mustRun(['haadmin', '-transfer', namenodes[0]!.id], ha.cluster.description.conf);
        killHard(namenodes[1]!.pid);
        await until('the namenode has exited', () => !isProcessAlive(namenodes[1]!.pid));
      }),
    },
  };
  for (const [name, properties] of Object.entries(SITES))
    situations[name] = { ...situations.single!, conf: confOf(name, properties) };
  const stop = () => Promise.all([single.stop(), ha.stop()]);
  return { situations, stop };
}

function once(work: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () => (done ??= work());
}

/** A cluster with the directory /dir, the file /dir/file, the open file /open, and /private, which only its owner can read. */
async function startCluster(directory: string, namenodeCount: number) {
  const cluster = await ProcessCluster.start(
    ...['--dir', join(directory, `cluster${namenodeCount}`), '--namenodes', String(namenodeCount)],
    ...['--no-flight', '--no-restart', ...STABLE_LEADER_ARGS],
  );
  const { conf, hdfs, namenodes, datanodes } = cluster.description;
  for (const line of ['-mkdir /dir /private /snap', `-put ${conf}/core-site.xml /dir/file`, '-chmod 700 /private'])
    await mustRun(['fs', ...line.split(' ')], conf);
  const client = dfsClientOf(cluster);
  await client.create('/open');
  if (namenodeCount > 1) await mustRun(['haadmin', '-transfer', namenodes[0]!.id], conf);
  const variables = { $HDFS: hdfs, $NAMENODE: namenodes[0]!.rpc, $DATANODE: datanodes[0]!.ipc, $LOCAL: directory };
  return {
    cluster,
    variables,
    stop: () => {
      client.close();
      return cluster.stop();
    },
  };
}

/** Writes a configuration directory with the site files of `base`, in which `properties` replace or add values. */
function writeConf(directory: string, properties: Properties, base?: string): string {
  mkdirSync(directory, { recursive: true });
  const added = Object.entries(properties)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `<property><name>${name}</name><value>${value}</value></property>\n`);
  for (const file of ['core-site.xml', 'hdfs-site.xml']) {
    const text = base === undefined ? '<configuration></configuration>' : readFileSync(join(base, file), 'utf8');
    const others = text.replace(/<property>.*?<name>(.*?)<.*?<\/property>/gs, (all, name) =>
      name in properties ? '' : all,
    );
    writeFileSync(join(directory, file), others.replace('</configuration>', `${added.join('')}$&`));
  }
  return directory;
}
