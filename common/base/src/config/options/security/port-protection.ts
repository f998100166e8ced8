import type { Config, ConfigRule } from '../../config.js';
import { option, optional } from '../../option.js';
import { isSecure } from '../../secure.js';
import { boolean, ports, protections } from '../../types.js';

/** The setting that names the Java class which chooses the protection of an RPC connection. */
export const SASL_RESOLVER_KEY = 'hadoop.security.saslproperties.resolver.class';
const PORT_RESOLVER = 'org.apache.hadoop.security.IngressPortBasedResolver';

/** Settings of namenodes and datanodes for RPC ports that have their own protection (HDFS-13541). */
export const portProtectionOptions = {
  protectedPorts: optional({
    key: 'ingress.port.sasl.configured.ports',
    type: ports(),
    help: `The RPC ports to which hadoop.rpc.protection does not apply, if ${SASL_RESOLVER_KEY} is ${PORT_RESOLVER}.`,
  }),
  portProtection: optional({
    key: 'ingress.port.sasl.prop.<port>',
    type: protections(),
    help: 'The protection of one of these ports. Without it, the port requires privacy.',
  }),
};

/** Settings of namenodes for more RPC ports. */
export const auxiliaryPortOptions = {
  auxiliaryPorts: optional({
    key: 'dfs.namenode.rpc-address.auxiliary-ports',
    type: ports(),
    scoped: true,
    help: 'More RPC ports, on the same host and with the same protocols. Each can have its own protection.',
  }),
  sendQop: option({
    key: 'dfs.namenode.send.qop.enabled',
    type: boolean(),
    default: 'false',
    help:
      'Block tokens for a client of an auxiliary port name the protection of its RPC connection. Datanodes use that ' +
      'level for the client instead of dfs.data.transfer.protection.',
  }),
};

/** Rules of namenodes for these settings. */
export const auxiliaryPortRules: readonly ConfigRule[] = [
  {
    options: [auxiliaryPortOptions.sendQop],
    check: (config) =>
      config.get(auxiliaryPortOptions.sendQop) && !isSecure(config)
        ? 'connections have a level of protection only after a login; set hadoop.security.authentication'
        : undefined,
  },
];

/** True when the configuration asks for IngressPortBasedResolver. */
export function hasPortResolver(config: Config): boolean {
  return config.raw(SASL_RESOLVER_KEY)?.trim() === PORT_RESOLVER;
}
