import { hostname, networkInterfaces } from 'node:os';

let known: ReadonlySet<string> | undefined;

/** The addresses and the name of this machine. They are looked up only once. */
function here(): ReadonlySet<string> {
  if (known === undefined) {
    const addresses = Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map(({ address }) => address));
    known = new Set([...addresses, hostname()]);
  }
  return known;
}

/** True for an address or name of this machine. Of the loopback addresses, only 127.0.0.1 counts. */
export function isThisHost(address: string): boolean {
  return here().has(address);
}
