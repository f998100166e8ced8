import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '@rfs/base/env';

/** The files that secure a cluster of `rfs up --secure`. */
export interface ClusterTlsFiles {
  /** The certificate of the CA, for curl and browsers. */
  readonly ca: string;
  /** The certificate of the daemons and the administrator, for RFS_TLS_DIRECTORY. */
  readonly directory: string;
}

export function clusterTlsFilesIn(directory: string): ClusterTlsFiles {
  return { ca: join(directory, 'tls', 'ca', 'ca.crt'), directory: join(directory, 'tls', 'member') };
}

/**
 * True if the cluster in `directory` was created as a secure cluster. It stays secure even if the option is omitted
 * later.
 */
export function wasCreatedSecure(directory: string): boolean {
  return existsSync(join(directory, 'tls'));
}

/** Makes the CA if there is none, and a new certificate for `hosts`. */
export async function makeCertificates(directory: string, hosts: readonly string[], clock: Clock): Promise<void> {
  const { CertificateAuthority } = await import('@rfs/base/certificates');
  const authority = await CertificateAuthority.open(join(directory, 'tls', 'ca'), clock);
  await authority.issue(clusterTlsFilesIn(directory).directory, hosts);
}

/**
 * The client properties of a secure cluster. They keep hadoop.security.authentication=simple, so that Hadoop needs no
 * Kerberos ticket.
 */
export function secureClientProperties(directory: string): Record<string, string> {
  return {
    'hadoop.rpc.protection': 'privacy',
    'dfs.encrypt.data.transfer.cipher.suites': 'AES/CTR/NoPadding',
    'dfs.http.policy': 'HTTPS_ONLY',
    'ssl.client.truststore.location': join(directory, 'tls', 'ca', 'truststore.jks'),
  };
}

/** The additional properties that the daemons of a secure cluster need. */
export function secureDaemonProperties(directory: string): Record<string, string> {
  return {
    'hadoop.security.authentication': 'token',
    'rfs.tls.directory': clusterTlsFilesIn(directory).directory,
    'dfs.block.access.token.enable': 'true',
    'dfs.encrypt.data.transfer': 'true',
  };
}
