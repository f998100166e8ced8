import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { S3 } from '@aws-sdk/client-s3';
import { orThrow } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import { callAsync, protocols, type ReconnectingRpcClient } from '@rfs/protocol/rpc';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { dfsClientOf, ProcessCluster, rpcClientOf, runRfs, until } from '../cluster/index.js';

/** The user under test. */
export const AUTHZ_TEST_USER = 'mallory';
/** A directory in which everybody may do anything. */
export const WORLD_WRITABLE_DIRECTORY = '/out';
/** The parent of the trees that are not buckets. In a federation the second nameservice has it. */
export const DEEP_TREES_PARENT_PATH = '/deep/x/y';
export const AUTHZ_CACHE_POOL_NAME = 'pool';
export const AUTHZ_EC_POLICY_NAME = 'XOR-2-1-1024k';

export interface AuthzHarnessOptions {
  readonly nameservices: number;
  /** Ranger's JSON for the policies. Undefined for a cluster with only modes and ACLs. */
  readonly policies: readonly object[] | undefined;
  readonly fallsBack: boolean;
  readonly publicBuckets: readonly string[];
}

/** The clients of one user. */
export interface UserClients {
  readonly dfs: DfsClient;
  readonly s3: S3;
  readonly rpc: ReconnectingRpcClient;
}

/** An RPC call that must succeed. */
export async function callExpectingSuccess<M extends ClientMethod>(
  { rpc }: UserClients,
  method: M,
  request: RequestOf<M>,
) {
  return orThrow(await callAsync(rpc, protocols.client, method, request as never)) as ResponseOf<M>;
}

/** A line of Ranger's audit log. */
interface AuditRecord {
  readonly result: number;
  readonly reqData?: string;
}

/** A cluster with every endpoint, and clients for the superuser and for the user under test. */
export class AuthzHarness {
  readonly cluster: ProcessCluster;
  readonly directory: string;
  readonly publicBuckets: readonly string[];
  readonly admin: UserClients;
  readonly user: UserClients;

  private constructor(
    cluster: ProcessCluster,
    directory: string,
    publicBuckets: readonly string[],
    key: { accessKey: string; secretKey: string },
  ) {
    const gateway = cluster.description.s3 ?? assert.fail('there is no S3 gateway');
    const s3Of = ({ accessKey, secretKey }: typeof key): S3 =>
      new S3({
        ...{ endpoint: gateway.endpoint, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1 },
        credentials: { accessKeyId: accessKey, secretAccessKey: secretKey },
      });
    this.cluster = cluster;
    this.directory = directory;
    this.publicBuckets = publicBuckets;
    this.admin = { dfs: dfsClientOf(cluster), s3: s3Of(gateway), rpc: rpcClientOf(cluster) };
    this.user = {
      dfs: dfsClientOf(cluster, cluster.rpc, AUTHZ_TEST_USER),
      s3: s3Of(key),
      rpc: rpcClientOf(cluster, cluster.rpc, AUTHZ_TEST_USER),
    };
  }

  static async start({ nameservices, policies, fallsBack, publicBuckets }: AuthzHarnessOptions): Promise<AuthzHarness> {
    const directory = mkdtempSync(join(tmpdir(), 'rfs-matrix-'));
    const settings = [
      ...['dfs.replication=1', 'dfs.block.access.token.enable=true', 'dfs.namenode.accesstime.precision=0'],
      ...['rfs.delete.retention=1d', 'rfs.namenode.symlinks.enabled=true', `rfs.s3.public-buckets=${publicBuckets}`],
      ...['dfs.storage.policy.satisfier.mode=external', 'rfs.s3.workers=1'],
    ];
    if (policies !== undefined) {
      writeFileSync(join(directory, 'policies.json'), JSON.stringify({ policies }));
      settings.push(`rfs.ranger.policy.file=${directory}/policies.json`, `rfs.ranger.audit.file=${directory}/audit`);
      settings.push(`xasecure.add-hadoop-authorization=${fallsBack}`);
    }
    const words = ['--s3', '--datanodes', '1', '--nameservices', String(nameservices)];
    const cluster = await ProcessCluster.start(...words, ...settings.flatMap((each) => ['-D', each]));
    const harness = new AuthzHarness(
      cluster,
      directory,
      publicBuckets,
      JSON.parse(await rfsIn(cluster, 's3', 'key', 'create', AUTHZ_TEST_USER, '--json')),
    );
    const { dfs } = harness.admin;
    for (const path of [WORLD_WRITABLE_DIRECTORY, DEEP_TREES_PARENT_PATH]) await dfs.mkdirs(path);
    for (const path of ['/', WORLD_WRITABLE_DIRECTORY, DEEP_TREES_PARENT_PATH]) await dfs.setPermission(path, 0o777);
    await callExpectingSuccess(harness.admin, 'addCachePool', {
      info: { poolName: AUTHZ_CACHE_POOL_NAME, mode: 0o777 },
    });
    await callExpectingSuccess(harness.admin, 'enableErasureCodingPolicy', { ecPolicyName: AUTHZ_EC_POLICY_NAME });
    await until('users are served', async () => (await harness.fetch('/api/v1/rights?path=/')).ok);
    await harness.moveAway(DEEP_TREES_PARENT_PATH);
    return harness;
  }

  get isFederated(): boolean {
    return this.cluster.description.namenodes.length > 1;
  }

  /** Gives a directory to the second nameservice, if there is one. */
  async moveAway(path: string): Promise<void> {
    if (this.isFederated) await rfsIn(this.cluster, 'federation', 'move', path, 'ns2');
  }

  /** An HTTP request of the user under test to the first namenode. */
  fetch(target: string, init: RequestInit = {}): Promise<Response> {
    const url = new URL(target, this.cluster.description.webhdfs);
    url.searchParams.set('user.name', AUTHZ_TEST_USER);
    return fetch(url, init);
  }

  /** The denials in Ranger's audit log. */
  denials(): AuditRecord[] {
    const lines = readFileSync(join(this.directory, 'audit'), 'utf8').split('\n').slice(0, -1);
    return lines.filter((line) => line.includes('"result":0')).map((line) => JSON.parse(line));
  }

  async stop(): Promise<void> {
    for (const { dfs, s3, rpc } of [this.admin, this.user]) {
      dfs.close();
      s3.destroy();
      rpc.close();
    }
    await this.cluster.stop();
    rmSync(this.directory, { recursive: true });
  }
}

async function rfsIn({ description }: ProcessCluster, ...words: string[]): Promise<string> {
  const { code, out, err } = await runRfs(words, { HADOOP_CONF_DIR: description.conf });
  assert.equal(code, 0, err);
  return out;
}
