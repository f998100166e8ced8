import { type Config, httpSchemeOf } from '@rfs/base/config';
import { isFailure } from '@rfs/base/failure';
import type { Credentials } from '@rfs/protocol/rpc';
import { decodeDelegationTokenIdentifier, tokenUrlString } from '@rfs/protocol/tokens';
import { HttpClient } from '../http/index.js';

/** The kind of the delegation tokens that Hadoop's clients present to a KMS. */
export const KMS_TOKEN_KIND = 'kms-dt';
/** The header in which Hadoop's clients send a delegation token (DelegationTokenAuthenticator). */
export const KMS_TOKEN_HEADER = 'x-hadoop-delegation-token';

/** Who calls a KMS. */
export interface KmsCaller {
  /** `kms://https@host1;host2:9600/kms`, as in hadoop.security.key.provider.path. */
  readonly uri: string;
  /** Must be loaded with `clientOptions`. */
  readonly config: Config;
  readonly user: string;
  /** The real user, if `user` is impersonated (proxy user). */
  readonly realUser?: string | undefined;
  readonly credentials?: Credentials | undefined;
}

/** Like `fetch`. A body must be a string. */
export type KmsFetch = (url: URL, init: RequestInit) => Promise<Response>;

/**
 * Chooses how a caller logs in at a KMS:
 * - A daemon that works with a user's token uses its own Kerberos ticket and acts for that user, as Hadoop's datanodes
 *   do. Without Kerberos it passes the token on, which only `rfs kms` understands.
 * - All others use the cluster's certificate, or else a token for this KMS, or else a ticket or their name.
 */
export function kmsLogin({ uri, config, user, realUser, credentials }: KmsCaller): KmsFetch {
  const daemon = credentials?.holder;
  const passedOn = daemon && credentials?.tokens[0];
  const content = passedOn && decodeDelegationTokenIdentifier(passedOn);
  if (daemon?.kerberos() !== undefined && content !== undefined && !isFailure(content)) {
    const acting = { user: daemon.userOf(content), realUser: daemon.user ?? user };
    const http = new HttpClient({ config, ...acting, credentials: daemon });
    return (url, init) => http.fetch(url, init);
  }
  const isTls = /^kms:\/\/https@/i.test(uri);
  const own = credentials?.tokens.find(({ kind, service }) => kind === KMS_TOKEN_KIND && isFor(service, uri));
  // A namenode's token is not sent unencrypted, unless the cluster's HTTP policy itself does not use TLS.
  const token = passedOn && (isTls || httpSchemeOf(config) === 'http') ? passedOn : own;
  if (token === undefined || (isTls && credentials?.certificate !== undefined)) {
    const http = new HttpClient({ config, user, realUser, credentials });
    return (url, init) => http.fetch(url, init);
  }
  // The daemon's certificate determines which CA to trust. At the KMS, a token takes precedence over the certificate.
  const http = new HttpClient({ config, user, credentials: daemon ?? credentials });
  return (url, init) =>
    http.fetchWithoutLogin(url, { ...init, headers: { ...init.headers, [KMS_TOKEN_HEADER]: tokenUrlString(token) } });
}

/** Hadoop names the service of a token by the address of the KMS, or by `host:port` if it has one host. */
function isFor(service: string, uri: string): boolean {
  return service === uri || uri.includes(`@${service}/`);
}
