import type { Config, ConfigRule } from '../config.js';
import { optional } from '../option.js';
import { httpsOptions } from '../options/security/http-security.js';
import { hasPortResolver, SASL_RESOLVER_KEY } from '../options/security/port-protection.js';
import { isSecure } from '../secure.js';
import { text } from '../types.js';

/** An HDFS setting that asks for protection that rfs does not have. */
export interface Protection {
  readonly key: string;
  /** Values that ask for no protection. An empty value never asks for any. */
  readonly harmless: RegExp;
  /** True when another value asks for no protection either, because of other settings. */
  readonly asksNothing?: (config: Config) => boolean;
  /** Datanodes start with it, because it says nothing to them. */
  readonly isOfNamenodes?: true;
  /** What is missing in rfs, and what the operator can do. */
  readonly reason: string;
}

/** All settings that are refused. */
export const PROTECTIONS: readonly Protection[] = [
  {
    key: 'hadoop.http.authentication.type',
    harmless: /^simple$/i,
    asksNothing: (config) => isSecure(config) && config.raw('hadoop.http.authentication.type')?.trim() === 'kerberos',
    reason:
      'rfs cannot load Java handlers, and closes its HTTP ports only together with the others; use simple or kerberos, ' +
      'and set hadoop.security.authentication',
  },
  ...['hadoop.http.authentication.simple.anonymous.allowed', 'dfs.web.authentication.simple.anonymous.allowed'].map(
    (key): Protection => ({
      key,
      harmless: /^true$/i,
      asksNothing: isSecure,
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
    (key): Protection => ({
      key,
      harmless: /^false$/i,
      asksNothing: (config) => config.get(httpsOptions.httpPolicy) === 'HTTP_ONLY',
      reason:
        'HTTPS does not require certificates from clients; remove this setting, and set hadoop.security.authentication',
    }),
  ),
  {
    key: SASL_RESOLVER_KEY,
    harmless: /^org\.apache\.hadoop\.security\.SaslPropertiesResolver$/,
    asksNothing: (config) => !isSecure(config) || hasPortResolver(config),
    reason:
      'the protection can depend on the port (IngressPortBasedResolver), but not on the client; use that class, or set ' +
      'hadoop.rpc.protection to the strongest level that you need and remove this setting',
  },
  {
    key: 'dfs.encrypt.data.overwrite.downstream.new.qop',
    harmless: /^auth$/,
    asksNothing: (config) =>
      !/^true$/i.test(config.raw('dfs.encrypt.data.overwrite.downstream.derived.qop')?.trim() ?? ''),
    reason:
      'a pipeline has no level of its own; set dfs.data.transfer.protection of the datanodes, and remove this setting',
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
    reason: 'only hadoop.proxyuser.* decides which users may act for others',
  },
  {
    key: 'dfs.block.replicator.classname',
    harmless:
      /^org\.apache\.hadoop\.hdfs\.server\.blockmanagement\.(BlockPlacementPolicyDefault|AvailableSpaceBlockPlacementPolicy)$/,
    isOfNamenodes: true,
    reason:
      'rfs puts the replicas of a block on two racks, and knows no upgrade domains or node groups; remove this setting if that is enough',
  },
  {
    key: 'dfs.block.placement.ec.classname',
    harmless:
      /^org\.apache\.hadoop\.hdfs\.server\.blockmanagement\.(BlockPlacementPolicy(Default|RackFaultTolerant)|AvailableSpace\w+)$/,
    isOfNamenodes: true,
    reason:
      'rfs spreads a block group over racks, and knows no upgrade domains or node groups; remove this setting if that is enough',
  },
  {
    key: 'dfs.namenode.reject-unresolved-dn-topology-mapping',
    harmless: /^false$/i,
    isOfNamenodes: true,
    reason:
      'a datanode whose rack is not known is put into the default rack; list the datanodes in dfs.hosts, and remove this setting',
  },
];

const ruleFor = ({ key, harmless, asksNothing, reason }: Protection): ConfigRule => ({
  options: [optional({ key, type: text(), help: reason })],
  check: (config) => {
    const value = config.raw(key)?.trim() ?? '';
    return value === '' || harmless.test(value) || asksNothing?.(config) === true ? undefined : reason;
  },
});

/** Daemons refuse to start when their configuration asks for protection that rfs does not have. */
export function protectionRules(daemon: 'namenode' | 'datanode'): readonly ConfigRule[] {
  return PROTECTIONS.filter(({ isOfNamenodes }) => daemon === 'namenode' || !isOfNamenodes).map(ruleFor);
}
