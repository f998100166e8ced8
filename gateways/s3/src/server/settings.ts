import { hostname } from 'node:os';
import { hdfsAuthority } from '@rfs/base/address';
import { type Config, clientOptions, s3Options as options } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { type CertificateWatcher, watchClusterCertificate } from '@rfs/base/tls';
import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import { substitutePrincipalHost, usesKerberos } from '@rfs/protocol/kerberos';
import { Credentials } from '@rfs/protocol/rpc';
import { isBucketName } from '../api/index.js';

/** The dependencies of each gateway thread. */
export interface ThreadEnv {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** The user that runs the gateway. */
  readonly user: string;
}

/** Logs one thread of the gateway in to the cluster, until `lifecycle` closes. Throws StartRefused. */
export function openDfsClients(config: Config, env: ThreadEnv, lifecycle: Lifecycle) {
  const { clock, random } = env;
  const authority = hdfsAuthority(config.get(clientOptions.defaultFs));
  if (authority === undefined) {
    throw new StartRefused(`${clientOptions.defaultFs.key} must be the hdfs:// address of the cluster. Specify --conf`);
  }
  const credentials = credentialsOf(config, watchClusterCertificate(config, env, lifecycle));
  const clientOf = (user: string, proof: Credentials): DfsClient =>
    openClient({ config, user, credentials: proof }, { authority, clock, random, linearizableReads: true });
  return { credentials, clientOf };
}

function credentialsOf(config: Config, certificate: CertificateWatcher | undefined): Credentials {
  if (!usesKerberos(config)) return new Credentials(config, { certificate });
  const [principal, keytab] = [config.get(options.s3Principal), config.get(options.s3Keytab)];
  if (principal === undefined || keytab === undefined) {
    if (certificate !== undefined) return new Credentials(config, { certificate });
    throw new StartRefused(`With Kerberos, the gateway needs ${options.s3Principal.key} and ${options.s3Keytab.key}`);
  }
  return Credentials.ofKeytab(config, substitutePrincipalHost(principal, hostname()), keytab, certificate);
}

/** The directories of the buckets that the settings name. Throws StartRefused. */
export function configuredBucketPaths(config: Config): ReadonlyMap<string, string> {
  const buckets = config.matching(options.s3Bucket);
  for (const [name, path] of buckets) {
    const key = options.s3Bucket.key.replace('<name>', name);
    if (!isBucketName(name)) {
      throw new StartRefused(`${key}: a bucket name must have 3 to 63 lowercase letters, digits, dots and hyphens`);
    }
    if (!/^(\/(?!\.\.?(\/|$))[^/]+)+$/.test(path)) {
      throw new StartRefused(`${key} is ${path}, but a path such as /data/logs is expected`);
    }
  }
  return buckets;
}
