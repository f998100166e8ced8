import { DEFAULT_RPC_PORT, hdfsAuthority, parseAddress } from '@rfs/base/address';
import { type Address, type Config, ConfigError, httpSchemeOf, namenodeOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { ownNameservice } from '@rfs/client/namenodes';

/** Where the namenode listens, and the address that it advertises. */
export interface BindAndAdvertisedAddress {
  readonly bindHost: string;
  readonly port: number;
  readonly host: string;
}

/** The RPC address: dfs.namenode.rpc-address, or else the address in fs.defaultFS (DFSUtilClient.getNNAddress). */
export function rpcAddress(config: Config): BindAndAdvertisedAddress {
  const address = config.get(options.namenodeRpcAddress) ?? addressWithoutOwnSetting(config);
  return { bindHost: config.get(options.rpcBindHost) ?? address.host, port: address.port, host: address.host };
}

/** The address of the member port: rfs.namenode.member-address, or else the port number after the RPC port. */
export function memberPortAddress(config: Config): BindAndAdvertisedAddress {
  const rpc = rpcAddress(config);
  const { host, port } = config.get(options.memberAddress) ?? {
    host: rpc.host,
    port: rpc.port === 0 ? 0 : rpc.port + 1,
  };
  return { bindHost: config.get(options.rpcBindHost) ?? host, port, host };
}

/** Where the service RPC port listens, if there is one. Throws StartRefused if that is the member port. */
export function serviceRpcAddress(config: Config): Address | undefined {
  const address = config.get(options.serviceAddress);
  if (address === undefined) return undefined;
  if (address.port !== 0 && address.port === memberPortAddress(config).port) {
    throw new StartRefused(
      `${options.serviceAddress.key} has port ${address.port}, which the members of the group need. Give each namenode ` +
        `another one for them, in ${options.memberAddress.key}.NAMESERVICE.ID`,
    );
  }
  return { host: config.get(options.serviceBindHost) ?? address.host, port: address.port };
}

/** The address of an HTTP port; by default of the one that this node advertises. */
export function httpAddress(config: Config, scheme = httpSchemeOf(config)): BindAndAdvertisedAddress {
  const { host, port } = config.get(scheme === 'http' ? options.namenodeHttpAddress : options.namenodeHttpsAddress);
  return { bindHost: config.get(scheme === 'http' ? options.httpBindHost : options.httpsBindHost) ?? host, port, host };
}

/** The namenodes of a nameservice have addresses of their own, so this node must be one of them. */
function addressWithoutOwnSetting(config: Config): Address {
  const nameservice = ownNameservice(config);
  const ids = nameservice === undefined ? undefined : config.suffixed(options.namenodeIds, nameservice);
  if (ids === undefined) return addressOfDefaultFs(config);
  const { key } = options.namenodeId;
  const address = options.namenodeRpcAddress.key;
  const id = config.get(options.namenodeId);
  if (id === undefined) {
    throw new StartRefused(
      `cannot determine which namenode this is: either none of the addresses of ${ids.join(', ')} belongs to this ` +
        `machine, or several do. Correct ${address}.${nameservice}.*, or specify this node with --id (${key})`,
    );
  }
  const expected = `one of ${ids.join(', ')} is expected, with an address in ${address}.${nameservice}.*`;
  throw new ConfigError([{ key, value: id, source: config.sourceOf(options.namenodeId), expected }]);
}

function addressOfDefaultFs(config: Config): Address {
  const text = config.get(options.defaultFs);
  const bootstrap = parseAddress(hdfsAuthority(text) ?? '', DEFAULT_RPC_PORT);
  if (bootstrap !== undefined) return bootstrap;
  throw new ConfigError([
    {
      key: `${options.namenodeRpcAddress.key}, ${options.defaultFs.key}`,
      value: text,
      source: config.sourceOf(options.defaultFs),
      expected: 'one of them must give the address where the namenode listens, such as hdfs://localhost:8020',
    },
  ]);
}
