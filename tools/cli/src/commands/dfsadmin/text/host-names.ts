import { isIpAddress, isWildcardAddress } from '@rfs/base/address';
import type { Address } from '@rfs/base/config';
import { resolveUncached, reverseLookup } from '@rfs/base/network';

/** The numeric address of a host name; undefined for an unknown name. */
async function resolveHostAddress(host: string): Promise<string | undefined> {
  try {
    return (await resolveUncached(host))[0];
  } catch {
    return undefined;
  }
}

/** A configured host as Hadoop's tools print it: a numeric address is replaced by its name (InetSocketAddress.getHostName). */
export async function javaHostNameOf(host: string): Promise<string> {
  return isIpAddress(host) && !isWildcardAddress(host) ? reverseLookup(host) : host;
}

/** Java's format of an address with its name, "host/10.0.0.1:8020". For an unknown name, the address is "<unresolved>". */
export async function formatJavaSocketAddress({ host, port }: Address): Promise<string> {
  return `${await javaHostNameOf(host)}/${(await resolveHostAddress(host)) ?? '<unresolved>'}:${port}`;
}
