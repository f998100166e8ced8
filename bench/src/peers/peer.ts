/** A file system to measure. */
export interface BenchmarkedSystem {
  readonly name: string;
  /** host:port of Hadoop RPC. */
  readonly rpc: string;
  /** http://host:port, or https://host:port. */
  readonly http: string;
  /** A delegation token for WebHDFS, if the peer is secured. */
  readonly token?: string;
  readonly namenodePid: number;
  readonly datanodePids: readonly number[];
  /** ip:port of their data ports, in the same order. A secured peer does not tell them. */
  readonly datanodeAddresses?: readonly string[];
  /** The directory with core-site.xml and hdfs-site.xml for clients. */
  readonly conf: string;
  stop(): Promise<void>;
}

export interface BenchmarkedSystemOptions {
  readonly directory: string;
  /** Number of real datanodes that the peer runs, in addition to the benchmark's fake ones. */
  readonly datanodes: number;
  readonly properties: Readonly<Record<string, string>>;
  /** The cores that the daemons may use. They choose their numbers of threads by these. */
  readonly cores: readonly number[];
}

/**
 * What `--peers` names: `apache`, `apache-sync` for Apache with durable files, `rfs`, `rfs@MAJOR` for rfs on another version of
 * Node.js, or `NAME=DIRECTORY` for a built checkout of another version of rfs.
 */
export interface BenchmarkedSystemName {
  readonly name: string;
  /** The directory of the checkout; undefined stands for this one. */
  readonly checkout?: string | undefined;
  /** The major version of Node.js; undefined stands for the running one. */
  readonly nodeVersion?: string | undefined;
}

/** The settings that each of Apache's names stands for. */
export const APACHE_MODES: ReadonlyMap<string, Readonly<Record<string, string>>> = new Map([
  ['apache', {}],
  ['apache-sync', { 'dfs.datanode.synconclose': 'true' }],
]);

export function parseSystemName(text: string): BenchmarkedSystemName {
  const [name = '', checkout] = text.split('=');
  const nodeVersion = /^rfs@(\d+)$/.exec(name)?.[1];
  if (checkout === undefined && nodeVersion === undefined && !APACHE_MODES.has(name) && name !== 'rfs') {
    throw new Error(`--peers: ${text} is not apache, apache-sync, rfs, rfs@MAJOR or NAME=DIRECTORY`);
  }
  return { name, checkout, nodeVersion };
}

/** The core for the servers; the load runs on the other one. */
export const SERVER_CORE = 0;
export const LOAD_GENERATOR_CORE = 1;
export const SERVER_AND_LOAD_CORES: readonly number[] = [SERVER_CORE, LOAD_GENERATOR_CORE];
