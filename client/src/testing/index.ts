/// <reference types="node" preserve="true" />
import { nativePackageRequire } from '@rfs/base/system';
import { LocalClusterProcess } from '@rfs/client/local-cluster';
import type { ConnectOptions, FileSystem } from '../api/index.js';
import { connect } from '../connect.js';
import { checkOptionsStrictly } from '../session/index.js';

/** The fields of `rfs up --json` that are needed here. */
interface Description {
  readonly hdfs: string;
  readonly webhdfs: string;
  readonly conf: string;
  readonly tls?: { readonly directory: string };
}

/** The environment variables that could point the daemons at the configuration or data of a real cluster. */
const CLUSTER_VARIABLE = /^(HADOOP|RFS)_/;

/**
 * From `rfs-hdfs-client/testing`: starts a cluster of rfs for tests, on free ports of the loopback address, with its data in a
 * temporary directory. It needs the package `rfs-hdfs`. The cluster does not keep the process alive, and it stops and removes its
 * data when the process ends, even by SIGKILL.
 */
export async function startCluster(options?: ClusterOptions): Promise<TestCluster> {
  const checked = checkOptionsStrictly(options, ['datanodes', 'namenodes', 'secure', 'config', 'program']);
  const { datanodes = 1, namenodes = 1, secure = false, config = {}, program = installedProgram() } = checked;
  const words = [
    ...['--no-flight', '--datanodes', String(datanodes), '--namenodes', String(namenodes)],
    ...(secure ? ['--secure'] : []),
    ...Object.entries(config).flatMap(([key, value]) => ['-D', `${key}=${value}`]),
  ];
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !CLUSTER_VARIABLE.test(name)));
  const up = await LocalClusterProcess.start<Description>(program, words, { env: inherited, signal: checked.signal });
  const { hdfs, webhdfs, conf, tls } = up.description;
  const env = { HADOOP_CONF_DIR: conf, ...(tls && { RFS_TLS_DIRECTORY: tls.directory }) };
  const stop = async (): Promise<void> => void (await up.stop('SIGTERM'));
  return {
    url: hdfs,
    webUrl: webhdfs,
    env,
    connect: (more) => connect(hdfs, { env, ...more }),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** The options of `startCluster`. */
export interface ClusterOptions {
  /** Stops the cluster, or its start. */
  readonly signal?: AbortSignal | undefined;
  /** The number of datanodes. By default 1. */
  readonly datanodes?: number | undefined;
  /** The number of namenodes. By default 1. */
  readonly namenodes?: 1 | 3 | undefined;
  /** The cluster requires authentication and encrypts all connections. */
  readonly secure?: boolean | undefined;
  /** Hadoop's settings for the daemons and their clients. */
  readonly config?: ConnectOptions['config'];
  /** The path of the command `rfs`, if `rfs-hdfs` is not installed beside this package. */
  readonly program?: string | undefined;
}

/** A running cluster. The user of this process is its superuser. */
export interface TestCluster extends AsyncDisposable {
  /** The `hdfs://` URL of the file system. */
  readonly url: string;
  /** The URL of WebHDFS and the console. */
  readonly webUrl: string;
  /** The environment variables with which `connect()`, `rfs` and Hadoop's tools find the cluster. */
  readonly env: Readonly<Record<string, string>>;
  /** Connects to the cluster, as the superuser unless `user` is given. */
  connect(options?: ConnectOptions): Promise<FileSystem>;
  /** Stops the cluster and removes its data. `await using` calls it. */
  stop(): Promise<void>;
}

function installedProgram(): string {
  try {
    return nativePackageRequire().resolve('rfs-hdfs/tools/rfs/bin/rfs.js');
  } catch (cause) {
    throw new Error('A test cluster needs the package rfs-hdfs. Run: npm install --save-dev rfs-hdfs', { cause });
  }
}
