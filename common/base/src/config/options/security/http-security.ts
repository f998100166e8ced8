import { isLoopback } from '../../../address/index.js';
import type { Config, ConfigRule } from '../../config.js';
import { defineOption, defineOptionalOption } from '../../option.js';
import {
  accessListSetting,
  addressSetting,
  booleanSetting,
  durationSetting,
  enumSetting,
  listSetting,
  stringSetting,
  urlSetting,
} from '../../option-types.js';
import { isSecure } from '../../secure.js';
import { credentialProviderOptions } from './credential-providers.js';
import { securityOptions } from './security.js';

/** Settings of HTTPS that clients and daemons read. */
export const httpsOptions = {
  httpPolicy: defineOption({
    key: 'dfs.http.policy',
    type: enumSetting('HTTP_ONLY', 'HTTPS_ONLY', 'HTTP_AND_HTTPS'),
    default: 'HTTP_ONLY',
    help: 'Which HTTP ports the daemons open. With HTTPS_ONLY, Flight and the commands use TLS too.',
  }),
  namenodeHttpsAddress: defineOption({
    key: 'dfs.namenode.https-address',
    type: addressSetting(9871),
    default: '0.0.0.0:9871',
    help: 'Address of the namenode for HTTPS.',
    scoped: true,
  }),
  truststore: defineOptionalOption({
    key: 'ssl.client.truststore.location',
    type: stringSetting(),
    variable: 'RFS_CA_FILE',
    help: "CAs that are trusted for HTTPS in addition to the default CAs and the cluster's own: PEM, JKS or PKCS12.",
  }),
  truststorePassword: defineOptionalOption({
    key: 'ssl.client.truststore.password',
    type: stringSetting(),
    help: 'The password of the truststore, if it is PKCS12.',
  }),
  ...credentialProviderOptions,
};

/** The scheme that commands and daemons use to reach a daemon (DFSUtil.getHttpClientScheme). */
export function httpSchemeOf(config: Config): 'http' | 'https' {
  return config.get(httpsOptions.httpPolicy) === 'HTTPS_ONLY' ? 'https' : 'http';
}

/** Settings of the daemons for HTTPS and for logins over HTTP. */
export const httpSecurityOptions = {
  keystore: defineOptionalOption({
    key: 'ssl.server.keystore.location',
    type: stringSetting(),
    help: 'The certificate and key for HTTPS and Flight. If unset, those in rfs.tls.directory are used.',
  }),
  keystoreType: defineOption({
    key: 'ssl.server.keystore.type',
    type: enumSetting('pkcs12', 'pem', 'jks'),
    default: 'jks',
    help: 'The format of the keystore. As in Java, jks and pkcs12 read both of these formats.',
  }),
  keystorePassword: defineOptionalOption({
    key: 'ssl.server.keystore.password',
    type: stringSetting(),
    variable: 'RFS_KEYSTORE_PASSWORD',
    help: 'The password of the keystore.',
  }),
  keystoreKeyPassword: defineOptionalOption({
    key: 'ssl.server.keystore.keypassword',
    type: stringSetting(),
    help: "The password of the key in a JKS keystore, if it differs from the keystore's password.",
  }),
  keystoreKey: defineOptionalOption({
    key: 'rfs.ssl.server.key.location',
    type: stringSetting(),
    help: 'The private key for a PEM keystore, if it is in a separate file.',
  }),
  spnegoPrincipal: defineOptionalOption({
    key: 'dfs.web.authentication.kerberos.principal',
    type: stringSetting(),
    help: 'The principal for SPNEGO, such as HTTP/_HOST@EXAMPLE.COM. * means every HTTP principal of the keytab.',
  }),
  spnegoKeytab: defineOptionalOption({
    key: 'dfs.web.authentication.kerberos.keytab',
    type: stringSetting(),
    help: 'The keytab of the SPNEGO principal.',
  }),
  filterPrincipal: defineOptionalOption({
    key: 'hadoop.http.authentication.kerberos.principal',
    type: stringSetting(),
    help: 'The principal for SPNEGO, if dfs.web.authentication.kerberos.principal is not set.',
  }),
  filterKeytab: defineOptionalOption({
    key: 'hadoop.http.authentication.kerberos.keytab',
    type: stringSetting(),
    help: 'The keytab for SPNEGO, if dfs.web.authentication.kerberos.keytab is not set.',
  }),
  administrators: defineOptionalOption({
    key: 'dfs.cluster.administrators',
    type: accessListSetting(),
    help: 'Users and groups, besides superusers, that can read instrumentation endpoints if access is restricted: users, a space, then groups.',
  }),
  instrumentationRequiresAdmin: defineOption({
    key: 'hadoop.security.instrumentation.requires.admin',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether only administrators may read /jmx, /metrics and the settings.',
  }),
  anonymousMetrics: defineOption({
    key: 'rfs.http.metrics.anonymous',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether /metrics can be read without authentication. It contains no user or file names.',
  }),
  proxyServers: defineOptionalOption({
    key: 'hadoop.proxyservers',
    type: listSetting(),
    help: 'IP addresses of the HTTP proxies whose X-Forwarded-For header is trusted.',
  }),
  sessionMs: defineOption({
    key: 'hadoop.http.authentication.token.validity',
    type: durationSetting('s', 1000),
    default: '36000',
    help: 'Lifetime of the session cookie after a Kerberos or OIDC login.',
  }),
  cookieDomain: defineOptionalOption({
    key: 'hadoop.http.authentication.cookie.domain',
    type: stringSetting(),
    help: 'Domain of the session cookie. If set, one login is valid on all namenodes, and the cookie is sent to all hosts in the domain.',
  }),
  oidcIssuer: defineOptionalOption({
    key: 'rfs.oidc.issuer',
    type: urlSetting(),
    help: 'The OpenID Connect provider whose tokens are accepted, such as https://sso.example.com/realms/main.',
  }),
  oidcClientId: defineOptionalOption({
    key: 'rfs.oidc.client-id',
    type: stringSetting(),
    help: 'The OIDC client ID of the console. Its redirect URIs are /auth/oidc/callback on each namenode.',
  }),
  oidcClientSecret: defineOptionalOption({
    key: 'rfs.oidc.client-secret',
    type: stringSetting(),
    variable: 'RFS_OIDC_CLIENT_SECRET',
    help: "The secret of the console's OIDC client, unless it is a public client.",
  }),
  oidcDeviceClientId: defineOptionalOption({
    key: 'rfs.oidc.device-client-id',
    type: stringSetting(),
    help: 'The public OIDC client ID for "rfs login". By default, the console\'s client.',
  }),
  oidcDeviceClientSecret: defineOptionalOption({
    key: 'rfs.oidc.device-client-secret',
    type: stringSetting(),
    help: 'The secret that Google requires of the client for "rfs login". Namenodes give it to anybody who asks.',
  }),
  oidcAudiences: defineOptionalOption({
    key: 'rfs.oidc.audiences',
    type: listSetting(),
    help: 'Accepted audiences of bearer tokens. By default, the client IDs of the console and of "rfs login".',
  }),
  oidcScopes: defineOption({
    key: 'rfs.oidc.scopes',
    type: stringSetting(),
    default: 'openid profile',
    help:
      'Space-separated scopes that a login requests. Add the scope that the provider requires for the claim with ' +
      'the groups.',
  }),
  oidcUserClaim: defineOption({
    key: 'rfs.oidc.user-claim',
    type: stringSetting(),
    default: 'preferred_username',
    help: 'The claim with the user name. Users must not be able to choose its value.',
  }),
  oidcGroupsClaim: defineOptionalOption({
    key: 'rfs.oidc.groups-claim',
    type: stringSetting(),
    help: 'The claim with the groups, such as groups or realm_access.roles. They are added to those of the group mapping.',
  }),
  oidcAllowsSuperusers: defineOption({
    key: 'rfs.oidc.allow-superusers',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether a user who logs in with OIDC can be a superuser or impersonate other users.',
  }),
};

const { keystore, oidcIssuer, oidcClientId, oidcClientSecret, oidcDeviceClientSecret, oidcAudiences } =
  httpSecurityOptions;

/** Conditions that these settings must meet together. */
export const httpSecurityRules: readonly ConfigRule[] = [
  {
    options: [httpsOptions.httpPolicy, keystore, securityOptions.tlsDirectory],
    check: (config) =>
      config.get(httpsOptions.httpPolicy) === 'HTTP_ONLY' ||
      (config.get(keystore) ?? config.get(securityOptions.tlsDirectory)) !== undefined
        ? undefined
        : 'HTTPS requires a certificate: configure a keystore in ssl-server.xml, or the directory of a cluster certificate, as with RFS_TLS_DIRECTORY',
  },
  {
    options: [oidcIssuer, oidcClientId, oidcAudiences, securityOptions.authentication],
    check: (config) => {
      const issuer = config.get(oidcIssuer);
      if (issuer === undefined) return undefined;
      if (!isSecure(config)) return 'OIDC needs a secure cluster: set the authentication to token or kerberos';
      if (issuer.protocol !== 'https:' && issuer.hostname !== 'localhost' && !isLoopback(issuer.hostname)) {
        return 'the issuer must use https, unless it runs on this machine';
      }
      const isForUs = config.get(oidcClientId) !== undefined || (config.get(oidcAudiences) ?? []).length > 0;
      return isForUs
        ? undefined
        : 'a client or an audience is required; otherwise tokens for any other service would be accepted';
    },
  },
  {
    // The message shows the values of these options, so the secrets are not among them.
    options: [oidcClientId, httpSecurityOptions.oidcDeviceClientId],
    check: (config) => {
      const published = config.get(oidcDeviceClientSecret);
      return published !== undefined && published === config.get(oidcClientSecret)
        ? `${oidcDeviceClientSecret.key} is public, so it must not be the secret of the console's client`
        : undefined;
    },
  },
];
