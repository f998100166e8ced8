import { canonicalHost } from '@rfs/base/address';

const ANY = '*';

/** A network of IPv4 addresses: all addresses that equal `base` in the bits of `mask`. */
interface Network {
  readonly base: number;
  readonly mask: number;
}

/** A list of machines by address and network (MachineList). A single asterisk means all machines. */
export class MachineList {
  private readonly includesAll: boolean;
  private readonly addresses: ReadonlySet<string>;
  private readonly networks: readonly Network[];

  /** @param entries `*`, addresses, and networks as `a.b.c.d/bits`; other words match no machine. */
  constructor(entries: readonly string[]) {
    this.includesAll = entries.length === 1 && entries[0] === ANY;
    this.addresses = new Set(entries.filter((entry) => !entry.includes('/')).map(canonicalHost));
    this.networks = entries.filter((entry) => entry.includes('/')).flatMap((entry) => parseNetwork(entry) ?? []);
  }

  /** @param address a numeric address; IPv4 without the prefix that IPv6 sockets add */
  includes(address: string): boolean {
    if (this.includesAll || this.addresses.has(canonicalHost(address))) return true;
    const number = parseIpv4(address);
    return number !== undefined && this.networks.some(({ base, mask }) => (number & mask) === base);
  }
}

function parseNetwork(text: string): Network | undefined {
  const [address, bits] = text.split('/') as [string, string];
  const number = parseIpv4(address);
  if (number === undefined || !/^\d+$/.test(bits) || Number(bits) > 32) return undefined;
  // In JavaScript, shifting by 32 bits does nothing.
  const mask = Number(bits) === 0 ? 0 : -1 << (32 - Number(bits));
  return { base: number & mask, mask };
}

/** The 32 bits of the address, as a signed number. */
function parseIpv4(address: string): number | undefined {
  const bytes = address.split('.').map(Number);
  const isAddress = /^\d{1,3}(\.\d{1,3}){3}$/.test(address) && bytes.every((byte) => byte <= 255);
  return isAddress ? bytes.reduce((number, byte) => (number << 8) | byte, 0) : undefined;
}
