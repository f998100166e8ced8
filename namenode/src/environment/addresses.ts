import { DEFAULT_RPC_PORT, hdfsAuthority, parseAddress } from '@rfs/base/address';
import {
  type Address,
  type Config,
  ConfigError,
  flightOptions,
  httpSchemeOf,
  namenodeOptions as options,
} from '@rfs/base/config';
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

/**
 * The address of the member port: rfs.namenode.member-address, or else the port number after the RPC port. Throws
 * StartRefused if another setting has this port.
 */
export function memberPortAddress(config: Config): BindAndAdvertisedAddress {
  const rpc = rpcAddress(config);
  const { host, port } = config.get(options.memberAddress) ?? {
    host: rpc.host,
    port: rpc.port === 0 ? 0 : rpc.port + 1,
  };
  const [rival] = otherPorts(config).find(([, other]) => port !== 0 && other === port) ?? [];
  if (rival !== undefined) {
    throw new StartRefused(
      `${rival} has port ${port}, which is also this node's port for the members of its group (by default the RPC port ` +
        `plus one). Change that setting, or set ${options.memberAddress.key}; in a group, set it for each namenode, ` +
        'with the suffix .NAMESERVICE.ID',
    );
  }
  return { bindHost: config.get(options.rpcBindHost) ?? host, port, host };
}

/** The ports that a namenode opens besides its RPC port and its member port, each with its setting. */
function otherPorts(config: Config): (readonly [key: string, port: number | undefined])[] {
  const policy = config.get(options.httpPolicy);
  const addresses = [
    options.serviceAddress,
    flightOptions.flightAddress,
    ...(policy === 'HTTPS_ONLY' ? [] : [options.namenodeHttpAddress]),
    ...(policy === 'HTTP_ONLY' ? [] : [options.namenodeHttpsAddress]),
  ];
  return [
    ...addresses.map((option) => [option.key, config.get<Address | undefined>(option)?.port] as const),
    ...(config.get(options.auxiliaryPorts) ?? []).map((port) => [options.auxiliaryPorts.key, port] as const),
  ];
}

/** Where the service RPC port listens, if there is one. */
export function serviceRpcAddress(config: Config): Address | undefined {
  const address = config.get(options.serviceAddress);
  return address && { host: config.get(options.serviceBindHost) ?? address.host, port: address.port };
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
