import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { S3 } from '@aws-sdk/client-s3';
import { systemClock, systemRandom } from '@rfs/base/system';
import type { CreateFileOptions, DfsClient } from '@rfs/client/dfs';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { HttpClient } from '@rfs/client/http';
import { NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { ProcessCluster, runRfs, until } from '../cluster/index.js';

/**
 * The cluster whose directories are kept, with clients of its superuser. It is secure, so that tokens count. Each nameservice
 * has one namenode, because the members of a larger group could not find each other at new ports.
 */
export class ReleaseArchiveCluster {
  readonly directory: string;
  readonly processes: ProcessCluster;
  readonly client: DfsClient;
  readonly namenode: NamenodeGroup;
  readonly s3: S3;
  /** Logs in with the cluster's certificate, as alice. */
  readonly alice: HttpClient;
  /** Ends with a slash. */
  readonly kmsUrl: string;
  /** The certificate of the cluster's CA. */
  readonly ca: Buffer;
  private readonly environment: Readonly<Record<string, string>>;

  private constructor(directory: string, processes: ProcessCluster) {
    const { conf, tls, s3, kms } = processes.description;
    assert.ok(tls && s3 && kms);
    this.directory = directory;
    this.processes = processes;
    this.environment = { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls.directory };
    const login = findClientConfig({ environment: this.environment });
    this.client = openClient(login);
    this.namenode = new NamenodeGroup({
      ...login,
      name: processes.rpc,
      addresses: namenodesOf(processes.rpc, login.config),
      settings: this.client.settings,
      clock: systemClock,
      random: systemRandom(),
    });
    this.alice = new HttpClient({ ...login, user: 'alice' });
    this.kmsUrl = `${kms.uri.replace('kms://https@', 'https://')}/v1/`;
    this.ca = readFileSync(tls.ca);
    this.s3 = new S3({
      endpoint: s3.endpoint,
      region: 'us-east-1',
      credentials: { accessKeyId: s3.accessKey, secretAccessKey: s3.secretKey },
      requestHandler: { httpsAgent: { ca: this.ca } },
    });
  }

  /** Runs `rfs up` in a directory, which may be empty. The directory keeps its nameservices, if it has more. */
  static async start(
    directory: string,
    settings: Readonly<Record<string, string>>,
    nameservices = 1,
  ): Promise<ReleaseArchiveCluster> {
    const shape = `--nameservices ${nameservices} --secure --kms --s3 --datanodes 3 --no-flight --no-restart`.split(
      ' ',
    );
    const properties = Object.entries(settings).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
    const cluster = new ReleaseArchiveCluster(
      directory,
      await ProcessCluster.start('--dir', directory, ...shape, ...properties),
    );
    await until('all datanodes have reported their blocks', async () =>
      (await cluster.client.datanodeReport()).every(({ lastBlockReportTime }) => lastBlockReportTime),
    );
    return cluster;
  }

  /** Runs a command, whose words are separated by spaces, and returns its output. Throws if it fails. */
  async rfs(command: string, ...moreWords: readonly string[]): Promise<string> {
    const { code, out, err } = await runRfs([...command.split(' '), ...moreWords], this.environment);
    assert.equal(code, 0, `rfs ${command}: ${out}${err}`);
    return out;
  }

  async write(path: string, content: Uint8Array, options: CreateFileOptions = {}): Promise<void> {
    const out = await this.client.create(path, options);
    await out.write(content);
    await out.close();
  }

  async append(path: string, content: Uint8Array): Promise<void> {
    const out = await this.client.append(path);
    await out.write(content);
    await out.close();
  }

  async read(path: string): Promise<Buffer> {
    const stream = await this.client.open(path);
    const content = Buffer.alloc(stream.lengthBytes);
    await stream.read(0, content);
    return content;
  }

  async stop(): Promise<void> {
    this.client.close();
    this.namenode.close();
    this.s3.destroy();
    await this.processes.stop();
  }
}
