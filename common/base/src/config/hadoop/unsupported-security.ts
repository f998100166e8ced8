import type { Config, ConfigRule } from '../config.js';
import { defineOptionalOption } from '../option.js';
import { stringSetting } from '../option-types.js';
import { httpsOptions } from '../options/security/http-security.js';
import { SASL_RESOLVER_KEY, usesPortBasedSaslResolver } from '../options/security/port-protection.js';
import { isSecure } from '../secure.js';

/** An HDFS setting that requests protection that rfs does not have. */
export interface UnsupportedSecuritySetting {
  readonly key: string;
  /** The values that request no protection. An empty value never requests any. */
  readonly harmless: RegExp;
  /** True when another value requests no protection either, because of other settings. */
  readonly requestsNoProtection?: (config: Config) => boolean;
  /** True if the setting concerns only namenodes, so that datanodes start with it. */
  readonly isOfNamenodes?: true;
  /** What is missing in rfs, and what the operator can do. */
  readonly reason: string;
}

/** All settings that are refused. */
export const UNSUPPORTED_SECURITY_SETTINGS: readonly UnsupportedSecuritySetting[] = [
  {
    key: 'hadoop.http.authentication.type',
    harmless: /^simple$/i,
    requestsNoProtection: (config) =>
      isSecure(config) && config.raw('hadoop.http.authentication.type')?.trim() === 'kerberos',
    reason:
      'rfs cannot load Java handlers, and HTTP authentication follows RPC authentication; use simple or kerberos, ' +
      'and set hadoop.security.authentication',
  },
  ...['hadoop.http.authentication.simple.anonymous.allowed', 'dfs.web.authentication.simple.anonymous.allowed'].map(
    (key): UnsupportedSecuritySetting => ({
      key,
      harmless: /^true$/i,
      requestsNoProtection: isSecure,
      reason: 'requests without a user are served as hadoop.http.staticuser.user; set hadoop.security.authentication',
    }),
  ),
  {
    key: 'hadoop.http.filter.initializers',
    harmless:
      /^(\s*org\.apache\.hadoop\.(http\.lib\.StaticUserWebFilter|security\.(AuthenticationFilterInitializer|authentication\.server\.ProxyUserAuthenticationFilterInitializer|HttpCrossOriginFilterInitializer)|hdfs\.web\.AuthFilterInitializer)\s*(,|$))*$/,
    reason: 'rfs cannot load Java filters; use a proxy in front of its HTTP ports',
  },
  {
    key: 'dfs.datanode.httpserver.filter.handlers',
    harmless: /^org\.apache\.hadoop\.hdfs\.server\.datanode\.web\.RestCsrfPreventionFilterHandler$/,
    reason: 'rfs cannot load Java filters; use a proxy in front of its HTTP ports',
  },
  {
    key: 'dfs.webhdfs.rest-csrf.enabled',
    harmless: /^false$/i,
    reason:
      'WebHDFS does not require this header from browsers yet; remove this setting, and keep browsers away from ' +
      'the port',
  },
  ...['dfs.client.https.need-auth', 'hadoop.ssl.require.client.cert'].map(
    (key): UnsupportedSecuritySetting => ({
      key,
      harmless: /^false$/i,
      requestsNoProtection: (config) => config.get(httpsOptions.httpPolicy) === 'HTTP_ONLY',
      reason:
        'HTTPS does not require certificates from clients; remove this setting, and set hadoop.security.authentication',
    }),
  ),
  {
    key: SASL_RESOLVER_KEY,
    harmless: /^org\.apache\.hadoop\.security\.SaslPropertiesResolver$/,
    requestsNoProtection: (config) => !isSecure(config) || usesPortBasedSaslResolver(config),
    reason:
      'the protection level can depend on the port (IngressPortBasedResolver), but not on the client; use that ' +
      'class, or set hadoop.rpc.protection to the strongest level that you need and remove this setting',
  },
  {
    key: 'dfs.encrypt.data.overwrite.downstream.new.qop',
    harmless: /^auth$/,
    requestsNoProtection: (config) =>
      !/^true$/i.test(config.raw('dfs.encrypt.data.overwrite.downstream.derived.qop')?.trim() ?? ''),
    reason:
      'pipelines have no separate protection level; set dfs.data.transfer.protection on the datanodes, and remove this setting',
  },
  {
    key: 'dfs.data.transfer.saslproperties.resolver.class',
    harmless: /^org\.apache\.hadoop\.security\.SaslPropertiesResolver$/,
    reason: 'dfs.data.transfer.protection applies to all clients of a datanode; remove this setting',
  },
  {
    key: 'dfs.trustedchannel.resolver.class',
    harmless: /^org\.apache\.hadoop\.hdfs\.protocol\.datatransfer\.TrustedChannelResolver$/,
    reason: 'datanodes require the SASL handshake from all clients or from none; remove this setting everywhere',
  },
  {
    key: 'hadoop.security.impersonation.provider.class',
    harmless: /^org\.apache\.hadoop\.security\.authorize\.DefaultImpersonationProvider$/,
    reason: 'only hadoop.proxyuser.* determines which users can impersonate others',
  },
  {
    key: 'dfs.block.placement.ec.classname',
    harmless:
      /^org\.apache\.hadoop\.hdfs\.server\.blockmanagement\.(BlockPlacementPolicy(Default|RackFaultTolerant)|AvailableSpace\w+)$/,
    isOfNamenodes: true,
    reason:
      'rfs spreads a block group over racks, and does not support upgrade domains or node groups; remove this setting if that is sufficient',
  },
  {
    key: 'dfs.namenode.reject-unresolved-dn-topology-mapping',
    harmless: /^false$/i,
    isOfNamenodes: true,
    reason:
      'a datanode with an unknown rack is placed in the default rack; list the datanodes in dfs.hosts, and remove this setting',
  },
];

const ruleFor = ({ key, harmless, requestsNoProtection, reason }: UnsupportedSecuritySetting): ConfigRule => ({
  options: [defineOptionalOption({ key, type: stringSetting(), help: reason })],
  check: (config) => {
    const value = config.raw(key)?.trim() ?? '';
    return value === '' || harmless.test(value) || requestsNoProtection?.(config) === true ? undefined : reason;
  },
});

/** Daemons refuse to start when their configuration requests protection that rfs does not have. */
export function unsupportedSecurityRules(daemon: 'namenode' | 'datanode'): readonly ConfigRule[] {
  return UNSUPPORTED_SECURITY_SETTINGS.filter(({ isOfNamenodes }) => daemon === 'namenode' || !isOfNamenodes).map(
    ruleFor,
  );
}
