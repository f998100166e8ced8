import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import { isLoopback } from '@rfs/base/address';
import { type Finding, failed, fine } from './finding.js';

/** How to look up names, as node:dns/promises does. */
export interface Resolver {
  lookup(host: string, options: { readonly all: true }): Promise<readonly LookupAddress[]>;
}

/** Checks that each host name leads to an address that other machines can reach. */
export async function checkNames(hosts: readonly string[], dns: Resolver): Promise<readonly Finding[]> {
  const names = [...new Set(hosts)].filter((host) => isIP(host) === 0 && host !== 'localhost');
  return Promise.all(names.map((name) => checkName(name, dns)));
}

async function checkName(name: string, dns: Resolver): Promise<Finding> {
  const addresses = await dns.lookup(name, { all: true }).catch(() => []);
  const [first] = addresses;
  if (first === undefined) {
    return failed(`${name} has no address.`, 'Add it to the DNS or to /etc/hosts on each machine.');
  }
  if (addresses.some(({ address }) => isLoopback(address))) {
    const next = `Remove ${name} from the line with ${first.address} in /etc/hosts.`;
    return failed(`${name} is ${first.address} here, which other machines cannot reach.`, next);
  }
  return fine(`${name} is ${first.address}.`);
}
