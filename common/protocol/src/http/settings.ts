import type { Address } from '@rfs/base/address';
import {
  type Config,
  httpsOptions,
  isSecure,
  httpSecurityOptions as options,
  securityOptions,
  webOptions,
} from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure, StartRefused } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import {
  type CertificateFile,
  CertificateWatcher,
  clusterCertificate,
  HttpConnections,
  passwordOf,
  trustStorePassword,
} from '@rfs/base/tls';
import type { Credentials } from '../rpc/index.js';
import type { Identity } from '../service/index.js';
import type { TokenAuthority, TokenRevocations } from '../tokens/index.js';
import {
  type FailedLoginRecorder,
  type GroupMapping,
  isSuperuser,
  ldapTrustStore,
  type ProxyUserAuthorizer,
  superuserRule,
  UserGroupAccessList,
} from '../users/index.js';
import { HttpAuthenticator, type HttpAuthMethods, type SpnegoVerifier } from './authenticator.js';
import { SignedCookies } from './cookies.js';
import { OidcProvider, type OidcSettings } from './oidc/provider.js';
import type { HttpPorts } from './server.js';
import { createSpnegoVerifier } from './spnego.js';

/** The dependencies of a daemon's HTTP authentication. */
export interface AuthenticatorDeps {
  /** The user that runs the daemon. */
  readonly user: string;
  /** The name of this host, for `_HOST` in a principal. */
  readonly host: string;
  readonly clock: Clock;
  readonly failedLogins: Pick<FailedLoginRecorder, 'record'>;
  readonly groups: Pick<GroupMapping, 'resolve'>;
  /**
   * Replaces the configured SPNEGO check. Worker threads delegate it to the main thread, which has the replay cache.
   */
  readonly negotiate?: SpnegoVerifier | undefined;
  /** Set in all daemons except namenodes. */
  readonly revocations?: TokenRevocations | undefined;
  /** The remaining fields are set only in namenodes. */
  readonly authorize?: ProxyUserAuthorizer;
  readonly tokens?: TokenAuthority;
  readonly cookieKeyOf?: (interval: number) => Uint8Array;
}

/** Creates the configured authenticator. */
export function openAuthenticator(config: Config, deps: AuthenticatorDeps): HttpAuthenticator {
  const rule = superuserRule(config, deps.user);
  const groupsOf = (user: string) =>
    new Promise<readonly string[] | Failure>((done) => deps.groups.resolve(user, done));
  const administrators = new UserGroupAccessList(config.get(options.administrators) ?? '');
  const isAdministrator = async ({ user, groups: asserted }: Identity): Promise<boolean | Failure> => {
    const groups = asserted ?? (await groupsOf(user));
    if (isFailure(groups)) return groups;
    const isListed = administrators.names(user) || administrators.hasGroupOf(groups);
    return isListed || isSuperuser(rule, user, groups);
  };
  const oidc = oidcSettingsOf(config);
  return new HttpAuthenticator({
    staticUser: config.get(webOptions.staticWebUser),
    authorize: deps.authorize,
    proxyServers: new Set(config.get(options.proxyServers)),
    isAdministrator,
    instrumentationRequiresAdmin: config.get(options.instrumentationRequiresAdmin),
    anonymousMetrics: config.get(options.anonymousMetrics),
    ways: isSecure(config)
      ? waysOf(config, deps, oidc && new OidcProvider(oidc, rule, groupsOf, deps.clock, new HttpConnections(config)))
      : undefined,
  });
}

function waysOf(config: Config, deps: AuthenticatorDeps, oidc: OidcProvider | undefined): HttpAuthMethods {
  const { user, clock, tokens, revocations, cookieKeyOf: keyOf, failedLogins } = deps;
  const [validityMs, domain] = [config.get(options.sessionMs), config.get(options.cookieDomain)];
  return {
    owner: user,
    clock,
    tokens,
    revocations,
    cookies: keyOf && new SignedCookies({ clock, validityMs, domain, keyOf }),
    negotiate: 'negotiate' in deps ? deps.negotiate : createSpnegoVerifier(config, deps.host),
    oidc,
    onRefused: (authMethod, clientAddress, cause) =>
      failedLogins.record({ protocol: 'http', authMethod, clientAddress, cause }),
  };
}

/** The settings rfs.oidc.*; undefined without an issuer. */
export function oidcSettingsOf(config: Config): OidcSettings | undefined {
  const issuer = config.get(options.oidcIssuer);
  if (issuer === undefined) return undefined;
  const clientId = config.get(options.oidcClientId);
  const deviceClientId = config.get(options.oidcDeviceClientId) ?? clientId;
  const clients = [...new Set([clientId, deviceClientId])].filter((id) => id !== undefined);
  const userPattern = config.get(webOptions.webUserPattern);
  return {
    issuer,
    clientId,
    clientSecret: config.get(options.oidcClientSecret),
    deviceClientId,
    deviceClientSecret: config.get(options.oidcDeviceClientSecret),
    audiences: config.get(options.oidcAudiences) ?? clients,
    scopes: config.get(options.oidcScopes),
    userClaim: config.get(options.oidcUserClaim),
    groupsClaim: config.get(options.oidcGroupsClaim),
    allowsSuperusers: config.get(options.oidcAllowsSuperusers),
    userPattern: userPattern.whole,
    hasDefaultUserPattern: userPattern.text === webOptions.webUserPattern.defaultText,
  };
}

/** The certificate for HTTPS and Flight: that of ssl-server.xml, or else the cluster's. Throws StartRefused. */
export function serverCertificate(config: Config): CertificateWatcher {
  const path = config.get(options.keystore);
  if (path === undefined) return clusterCertificate(config.get(securityOptions.tlsDirectory) as string);
  const type = config.get(options.keystoreType);
  const files = type === 'pem' ? { cert: path, key: config.get(options.keystoreKey) ?? path } : { pfx: path };
  return new CertificateWatcher(
    files,
    systemClock,
    passwordOf(config, options.keystorePassword, httpsOptions.sslServerProviders),
    passwordOf(config, options.keystoreKeyPassword, httpsOptions.sslServerProviders),
  );
}

/** The certificates that a daemon presents. */
export type DaemonCertificates = {
  /** From rfs.tls.directory. */
  readonly cluster?: CertificateWatcher | undefined;
  /** From ssl-server.xml, if HTTPS is on. */
  readonly keystore?: CertificateWatcher;
};

/** Adds the keystore to the certificate of a login, and watches it until `lifecycle` closes. Throws StartRefused. */
export function watchDaemonCertificates(
  config: Config,
  {
    clock,
    log,
    credentials,
  }: { readonly clock: Clock; readonly log: Logger; readonly credentials?: Credentials | undefined },
  lifecycle: { add(name: string, close: () => void): void },
): DaemonCertificates {
  const cluster = credentials?.certificate;
  if (config.get(httpsOptions.httpPolicy) === 'HTTP_ONLY' || config.get(options.keystore) === undefined)
    return { cluster };
  const keystore = serverCertificate(config);
  keystore.start(clock, log);
  lifecycle.add('keystore', () => keystore.close());
  return { cluster, keystore };
}

/** The trust stores of a daemon, for `monitorCertificateExpiry`. */
export function trustStoresOf(config: Config): Record<string, CertificateFile> {
  return {
    truststore: { path: config.get(httpsOptions.truststore), password: () => trustStorePassword(config) },
    'ldap-truststore': ldapTrustStore(config),
  };
}

/** The ports that dfs.http.policy selects. Throws StartRefused. */
export function httpPortsOf(
  config: Config,
  addresses: { readonly http: Address; readonly https: Address },
  { cluster, keystore }: DaemonCertificates = {},
): HttpPorts {
  const policy = config.get(httpsOptions.httpPolicy);
  if (policy === 'HTTP_ONLY') return { http: addresses.http };
  const certificate = keystore ?? cluster;
  if (certificate === undefined) {
    throw new StartRefused(
      `HTTPS needs a certificate. Set ${securityOptions.tlsDirectory.key} or ${options.keystore.key}`,
    );
  }
  return {
    http: policy === 'HTTPS_ONLY' ? undefined : addresses.http,
    https: { ...addresses.https, certificate, cluster },
  };
}
