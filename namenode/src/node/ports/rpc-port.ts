import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';
import {
  protocols,
  type RpcLimits,
  type RpcSecurityDeps,
  RpcServer,
  type RpcServerOptions,
  rpcLimitsFrom,
  rpcSecurityOptions,
} from '@rfs/protocol/rpc';
import { rpcAddress, serviceRpcAddress } from '../../environment/index.js';
import { serviceConfig } from '../config.js';

/** The addresses, the authentication and the limits of the ports for clients. Throws StartRefused and ConfigError. */
export function clientPortOptions(
  config: Config,
  log: Logger,
  { credentials, tokens, acls, failedLogins }: Omit<RpcSecurityDeps, 'kind' | 'host'>,
): Omit<RpcServerOptions, 'table' | 'clock'> & { readonly limits: Partial<RpcLimits> } {
  const { host, bindHost, port } = rpcAddress(config);
  const offered = serviceConfig(config).tokens.enabled ? tokens : undefined;
  return {
    host: bindHost,
    port,
    service: serviceRpcAddress(config),
    auxiliaryPorts: config.get(options.auxiliaryPorts),
    sendsQop: config.get(options.sendQop),
    ...rpcSecurityOptions(config, { kind: 'namenode', host, credentials, tokens: offered, acls, failedLogins }),
    tracedProtocol: protocols.client.name,
    limits: rpcLimitsFrom(config),
    onForcedClose: (close) => log.warn('closed a connection', close),
  };
}

/** Opens an RPC port and logs the internal errors that calls cause. Rejects when the port cannot be opened. */
export function openRpcPort(log: Logger, given: RpcServerOptions): Promise<RpcServer> {
  const onFault: RpcServerOptions['onFault'] = (method, error, span) => {
    const trace = span && { trace_id: span.traceId };
    log.error('a call failed because of a bug in this program', { method, ...trace, error });
  };
  return new Promise((resolve, reject) => {
    RpcServer.listen({ ...given, onFault }, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });
}
