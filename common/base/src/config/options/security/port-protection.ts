import type { Config, ConfigRule } from '../../config.js';
import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, portListSetting, saslQopSetting } from '../../option-types.js';
import { isSecure } from '../../secure.js';
import { transferProtectionOptions } from './data-transfer.js';

/** The setting that names the Java class which chooses the protection of an RPC connection. */
export const SASL_RESOLVER_KEY = 'hadoop.security.saslproperties.resolver.class';
const PORT_RESOLVER = 'org.apache.hadoop.security.IngressPortBasedResolver';

/** Settings of namenodes and datanodes for RPC ports that have their own protection (HDFS-13541). */
export const portProtectionOptions = {
  protectedPorts: defineOptionalOption({
    key: 'ingress.port.sasl.configured.ports',
    type: portListSetting(),
    help: `The RPC ports to which hadoop.rpc.protection does not apply, if ${SASL_RESOLVER_KEY} is ${PORT_RESOLVER}.`,
  }),
  portProtection: defineOptionalOption({
    key: 'ingress.port.sasl.prop.<port>',
    type: saslQopSetting(),
    help: 'The protection level of one of the configured ports. If unset, the port requires privacy.',
  }),
};

/** Settings of namenodes for more RPC ports. */
export const auxiliaryPortOptions = {
  auxiliaryPorts: defineOptionalOption({
    key: 'dfs.namenode.rpc-address.auxiliary-ports',
    type: portListSetting(),
    scoped: true,
    help: 'Additional RPC ports, on the same host and with the same protocols. Each can have its own protection level.',
  }),
  sendQop: defineOption({
    key: 'dfs.namenode.send.qop.enabled',
    type: booleanSetting(),
    default: 'false',
    help:
      'Whether block tokens for clients of an auxiliary port carry the protection level of the RPC connection. ' +
      'Datanodes then use that level instead of dfs.data.transfer.protection.',
  }),
};

/** Rules of namenodes for these settings. */
export const auxiliaryPortRules: readonly ConfigRule[] = [
  {
    options: [auxiliaryPortOptions.sendQop, transferProtectionOptions.blockTokenFields],
    check: (config) =>
      config.get(auxiliaryPortOptions.sendQop) && config.get(transferProtectionOptions.blockTokenFields) !== 'all'
        ? 'block tokens for old datanodes have no field for the protection level; unset one of these settings'
        : undefined,
  },
  {
    options: [auxiliaryPortOptions.sendQop],
    check: (config) =>
      config.get(auxiliaryPortOptions.sendQop) && !isSecure(config)
        ? 'a protection level requires authentication; set hadoop.security.authentication'
        : undefined,
  },
];

/** True when the configuration selects IngressPortBasedResolver. */
export function usesPortBasedSaslResolver(config: Config): boolean {
  return config.raw(SASL_RESOLVER_KEY)?.trim() === PORT_RESOLVER;
}
