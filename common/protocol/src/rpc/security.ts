import {
  type Config,
  isSecure,
  kerberosOptions as options,
  portProtectionOptions,
  usesPortBasedSaslResolver,
} from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { watchClusterCertificate } from '@rfs/base/tls';
import { acceptorFromKeytab, authToLocalFrom, type DaemonKind, daemonKeytab, usesKerberos } from '../kerberos/index.js';
import { QOP_OF_PROTECTION, type Qop } from '../sasl/index.js';
import type { FailedLoginRecorder, ServiceAcls } from '../users/index.js';
import { Credentials, rpcQops } from './credentials.js';
import type { RpcAuthentication } from './handshake/index.js';
import type { RpcServerOptions } from './server/server.js';

/** Who a daemon is. */
export interface DaemonLogin {
  /** The superuser: the short name of the daemon's principal, or without Kerberos the user of its process. */
  readonly user: string;
  readonly credentials: Credentials;
}

/** Reads the keytab and the certificate of a daemon on `host`. Throws StartRefused. */
export function logInDaemon(
  config: Config,
  kind: DaemonKind,
  host: string,
  env: { readonly user: string; readonly clock: Clock; readonly log: Logger },
  lifecycle: Lifecycle,
): DaemonLogin {
  const credentials = Credentials.ofDaemon(config, kind, host, watchClusterCertificate(config, env, lifecycle));
  // As in Hadoop, the daemon's own principal must have a user name. Without a default realm, DEFAULT accepts nobody.
  const name = usesKerberos(config) ? authToLocalFrom(config)(daemonKeytab(config, kind, host).principal) : undefined;
  if (isFailure(name)) throw new StartRefused(`${name.message}, or correct default_realm in krb5.conf`);
  return { user: credentials.user ?? env.user, credentials };
}

/** What a daemon's client port checks callers with. */
export interface RpcSecurityDeps {
  readonly kind: DaemonKind;
  readonly host: string;
  readonly credentials: Pick<Credentials, 'certificate'> | undefined;
  /** Checks TOKEN logins. An insecure cluster that has it offers them beside SIMPLE. */
  readonly tokens?: RpcAuthentication['tokens'];
  /** Undefined on a worker thread, whose main thread applies them. */
  readonly acls: ServiceAcls | undefined;
  readonly failedLogins: Pick<FailedLoginRecorder, 'record'>;
}

/** The options of an RpcServer that implement hadoop.security.authentication. Throws StartRefused and ConfigError. */
export function rpcSecurityOptions(
  config: Config,
  { kind, host, credentials, tokens, acls, failedLogins }: RpcSecurityDeps,
): Pick<RpcServerOptions, 'authentication' | 'authToLocal' | 'acls' | 'certificate' | 'failedLogins' | 'qopsByPort'> {
  const authToLocal = authToLocalFrom(config);
  const common = { acls, failedLogins, authToLocal, certificate: credentials?.certificate };
  if (!isSecure(config) && tokens === undefined) return common;
  const keytab = usesKerberos(config) ? daemonKeytab(config, kind, host) : undefined;
  const authentication: RpcAuthentication = {
    qops: rpcQops(config),
    tokens,
    kerberos: keytab && acceptorFromKeytab(keytab.principal, keytab.path),
    takesSimple: !isSecure(config),
    authToLocal,
    takesUnwrapped: config.get(options.unwrappedRequests),
  };
  return { ...common, authentication, qopsByPort: qopsByPort(config) };
}

/** The qualities of the ports that have their own (IngressPortBasedResolver). */
function qopsByPort(config: Config): ReadonlyMap<number, readonly Qop[]> {
  const listed = (usesPortBasedSaslResolver(config) && config.get(portProtectionOptions.protectedPorts)) || [];
  const levels = config.matching(portProtectionOptions.portProtection);
  const qopsOf = (port: number): Qop[] =>
    levels.get(String(port))?.map((name) => QOP_OF_PROTECTION[name]) ?? ['auth-conf'];
  return new Map(listed.map((port) => [port, qopsOf(port)]));
}
