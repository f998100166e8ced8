import { hdfsAuthority, isIpAddress, isWildcardAddress } from '@rfs/base/address';
import { type Address, type Config, ConfigError, datanodeOptions as options } from '@rfs/base/config';
import { namenodesOf, ownNameservice } from '@rfs/client/namenodes';

/**
 * The RPC addresses of all namenodes of the datanode's nameservice. They come from dfs.ha.namenodes.*, or else from
 * dfs.namenode.rpc-address, or else from fs.defaultFS (DFSUtil.getNNServiceRpcAddressesForCluster).
 */
export function namenodeAddresses(config: Config): readonly Address[] {
  const nameservice = ownNameservice(config);
  if (nameservice !== undefined) return namenodesOf(nameservice, config);
  const address = config.get(options.namenodeRpcAddress);
  if (address !== undefined) return [address];
  const text = config.get(options.defaultFs);
  const authority = hdfsAuthority(text);
  if (authority !== undefined) return namenodesOf(authority, config);
  throw new ConfigError([
    {
      key: `${options.namenodeRpcAddress.key}, ${options.defaultFs.key}`,
      value: text,
      source: config.sourceOf(options.defaultFs),
      expected: 'one of them must name the namenode, such as hdfs://localhost:8020',
    },
  ]);
}

/**
 * The source address of connections to namenodes. Undefined means that the system chooses. A namenode advertises a
 * datanode at the address that it calls from, so a datanode that listens on one address must call from that address.
 */
export function outboundSourceAddress(dataHost: string): string | undefined {
  return isIpAddress(dataHost) && !isWildcardAddress(dataHost) ? dataHost : undefined;
}
