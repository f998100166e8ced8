import { DEFAULT_RPC_PORT, formatAddress, hdfsAuthority, parseAddress, withoutDefaultRpcPort } from '@rfs/base/address';
import { type Address, type Config, ConfigError, clientOptions } from '@rfs/base/config';

/**
 * The name in dfs.nameservices that the authority of an hdfs:// URI refers to, with or without the default port.
 * Undefined for the address of a namenode. Keys and token services contain this name, never the authority.
 */
export function nameserviceOf(authority: string, config: Config): string | undefined {
  const name = withoutDefaultRpcPort(authority);
  return config.get(clientOptions.nameservices)?.includes(name) ? name : undefined;
}

/**
 * The namenodes for the authority of an hdfs:// URI. It is either a nameservice from the configuration
 * (dfs.nameservices, dfs.ha.namenodes.<ns>, dfs.namenode.rpc-address.<ns>.<nn>) or host:port.
 */
export function namenodesOf(authority: string, config: Config): Address[] {
  const nameservice = nameserviceOf(authority, config);
  if (nameservice !== undefined) {
    const ids = config.suffixed(clientOptions.namenodeIds, nameservice);
    const found = (ids ?? [])
      .map((id) => config.suffixed(clientOptions.namenodeRpcAddress, nameservice, id))
      .filter((address) => address !== undefined);
    const single = found.length > 0 ? undefined : config.suffixed(clientOptions.namenodeRpcAddress, nameservice);
    if (single !== undefined) return [single];
    if (found.length > 0) return found;
  }
  // An invalid address fails later, like an unknown host.
  return [parseAddress(authority, DEFAULT_RPC_PORT) ?? { host: authority, port: DEFAULT_RPC_PORT }];
}

/**
 * The namenodes for an authority from another program, such as the namenode that redirected a request. If it is the
 * host:port of a member of a configured nameservice, the result is that namenode first and then the other members, in
 * case the first one fails.
 */
export function namenodesWithFallbacks(authority: string, config: Config): Address[] {
  const [named, ...more] = namenodesOf(authority, config);
  if (named === undefined || more.length > 0) return namenodesOf(authority, config);
  const isNamed = ({ host, port }: Address): boolean => host === named.host && port === named.port;
  const groups = (config.get(clientOptions.nameservices) ?? []).map((nameservice) => namenodesOf(nameservice, config));
  const group = groups.find((members) => members.some(isNamed)) ?? [];
  return [named, ...group.filter((member) => !isNamed(member))];
}

/** The nameservices of this cluster, without those of others (DFSUtil.getInternalNameServices). Throws ConfigError. */
export function internalNameservices(config: Config): readonly string[] {
  const { nameservices } = clientOptions;
  const option = clientOptions.internalNameservices;
  const all = config.get(nameservices) ?? [];
  const internal = config.get(option) ?? all;
  const unknown = internal.find((name) => !all.includes(name));
  if (unknown === undefined) return internal;
  const expected = `${unknown} is not in ${nameservices.key}`;
  throw new ConfigError([{ key: option.key, value: internal.join(), source: config.sourceOf(option), expected }]);
}

/** The nameservices that a daemon with this configuration may belong to. Throws ConfigError. */
export function candidateOwnNameservices(config: Config): readonly string[] {
  const given = config.get(clientOptions.nameserviceId);
  return given === undefined ? internalNameservices(config) : [given];
}

/**
 * The nameservice of a daemon; undefined if the configuration has none. If there are several, the one in fs.defaultFS
 * is chosen, unless internal nameservices are configured. Throws ConfigError if the choice is ambiguous.
 */
export function ownNameservice(config: Config): string | undefined {
  const { nameserviceId, internalNameservices: internal, defaultFs } = clientOptions;
  const possible = candidateOwnNameservices(config);
  if (possible.length <= 1) return possible[0];
  const named = nameserviceOf(hdfsAuthority(config.get(defaultFs)) ?? '', config);
  if (named !== undefined && possible.includes(named) && config.get(internal) === undefined) return named;
  const expected = `set it to the nameservice of this node, one of ${possible.join(', ')}, or name only that one in ${internal.key}`;
  throw new ConfigError([{ key: nameserviceId.key, value: '', source: config.sourceOf(nameserviceId), expected }]);
}

/**
 * The authority of the configuration's own file system: the one in fs.defaultFS, or else a nameservice or a single
 * namenode.
 */
export function defaultFsAuthority(config: Config): string {
  const named = hdfsAuthority(config.get(clientOptions.defaultFs));
  const single = config.get(clientOptions.namenodeRpcAddress);
  return named ?? internalNameservices(config)[0] ?? (single === undefined ? '' : formatAddress(single));
}

/**
 * True if an authority from an external request refers to configured namenodes. An untrusted caller must not be able to
 * make this process connect to other addresses.
 */
export function isConfiguredAuthority(authority: string, config: Config): boolean {
  if (isNameservice(authority, config)) return true;
  const [named] = namenodesOf(authority, config);
  const single = config.get(clientOptions.namenodeRpcAddress);
  const known = [defaultFsAuthority(config), ...(config.get(clientOptions.nameservices) ?? [])]
    .flatMap((each) => namenodesOf(each, config))
    .concat(single ?? []);
  return known.some(({ host, port }) => host === named?.host && port === named.port);
}

/** True when the authority refers to a nameservice, not to a host. */
export function isNameservice(authority: string, config: Config): boolean {
  return nameserviceOf(authority, config) !== undefined;
}
