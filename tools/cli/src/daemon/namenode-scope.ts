import { isLoopback } from '@rfs/base/address';
import type { Config, ConfigSources } from '@rfs/base/config';
import { namenodeOptions } from '@rfs/base/config';
import { resolveUncached } from '@rfs/base/network';
import { candidateOwnNameservices, ownNameservice } from '@rfs/client/namenodes';
import { isThisHost } from '@rfs/client/network';

type Scope = NonNullable<ConfigSources['scope']>;

/**
 * For a namenode of a nameservice, `key.<nameservice>.<id>` has priority over `key` (NameNode.initializeGenericKeys). What the
 * settings do not name is found by the RPC address that belongs to this machine (DFSUtil.getSuffixIDs).
 */
export async function namenodeConfigScope(config: Config): Promise<Scope | undefined> {
  const id = config.get(namenodeOptions.namenodeId);
  const possible = candidateOwnNameservices(config);
  if (id !== undefined && possible.length === 1) return { nameservice: possible[0] as string, node: id };
  const scopes = possible.flatMap((nameservice): Scope[] => {
    const nodes = config.suffixed(namenodeOptions.namenodeIds, nameservice);
    return nodes?.filter((node) => (id ?? node) === node).map((node) => ({ nameservice, node })) ?? [{ nameservice }];
  });
  const local = await onThisMachine(config, scopes);
  const nameservice = only(local.map((scope) => scope.nameservice)) ?? ownNameservice(config);
  if (nameservice === undefined) return undefined;
  const node = id ?? only(local.filter((scope) => scope.nameservice === nameservice))?.node;
  return { nameservice, ...(node === undefined ? {} : { node }) };
}

/** The namenodes whose RPC address belongs to this machine. */
async function onThisMachine(config: Config, scopes: readonly Scope[]): Promise<readonly Scope[]> {
  const hosts = scopes.map(
    ({ nameservice, node }) =>
      config.suffixed(namenodeOptions.namenodeRpcAddress, nameservice, ...(node ? [node] : []))?.host ?? '',
  );
  const named = scopes.filter((_, at) => hosts[at] === 'localhost' || isThisHost(hosts[at] as string));
  if (named.length > 0) return named;
  // The configuration may have another name for this machine. Debian gives its own name to 127.0.1.1.
  const found = await Promise.all(hosts.map((host) => (host === '' ? [] : resolveUncached(host).catch(() => []))));
  return scopes.filter((_, at) => found[at]?.some((address) => isThisHost(address) || isLoopback(address)));
}

/** Undefined unless there is exactly one distinct value. */
function only<T>(values: readonly T[]): T | undefined {
  return new Set(values).size === 1 ? values[0] : undefined;
}
