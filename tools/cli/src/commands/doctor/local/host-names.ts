import { once } from 'node:events';
import { type Address, formatAddress, isIpAddress, isLoopback, requireAddress } from '@rfs/base/address';
import type { Clock } from '@rfs/base/env';
import { connectTcp, resolveUncached } from '@rfs/base/network';
import type { DatanodeJson } from '@rfs/namenode/endpoints';
import { adviceFinding, type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';

/**
 * The duration from which a lookup counts as slow. A name server responds in milliseconds, and the C library waits for
 * a dead one for at least 1 s, by default 5 s.
 */
const SLOW_MS = 900;
const CONNECT_TIMEOUT_MS = 3000;

/** The network as the check sees it. */
export interface NetworkProbe {
  /** All addresses of a name. Rejects if it has none. */
  resolve(host: string): Promise<readonly string[]>;
  /** Resolves with the reason if no connection can be made. */
  connect(address: Address): Promise<string | undefined>;
}

export const systemNetworkProbe: NetworkProbe = {
  resolve: resolveUncached,
  connect(address) {
    const socket = connectTcp({ ...address, timeoutMs: CONNECT_TIMEOUT_MS });
    return once(socket, 'connect')
      .then(
        () => undefined,
        (error: Error) => error.message,
      )
      .finally(() => socket.destroy());
  },
};

/** Checks that each host name resolves quickly, to addresses on which other machines reach its daemon's port. */
export async function checkHostNames(
  daemons: readonly Address[],
  network: NetworkProbe,
  clock: Clock,
): Promise<DoctorFinding[]> {
  const named = daemons.filter(({ host }) => !isIpAddress(host) && host !== 'localhost');
  const found: DoctorFinding[] = [];
  // One after another, because lookups that wait for each other's threads would all seem slow.
  for (const daemon of new Map(named.map((each) => [each.host, each])).values()) {
    found.push(await checkName(daemon, network, clock));
  }
  return found;
}

/**
 * The problems with the host names of the live datanodes that other machines can reach.
 * @param connectsByName dfs.client.use.datanode.hostname. Without it, no problem is an error
 */
export async function checkDatanodeHostNames(
  datanodes: readonly Pick<DatanodeJson, 'name' | 'hostName' | 'state'>[],
  connectsByName: boolean,
  network: NetworkProbe,
  clock: Clock,
): Promise<DoctorFinding[]> {
  const daemons = datanodes.flatMap(({ name, hostName, state }) => {
    const { host, port } = requireAddress(name);
    return state === 'dead' || isLoopback(host) ? [] : [{ host: hostName, port }];
  });
  const problems = (await checkHostNames(daemons, network, clock)).filter(({ level }) => level !== 'fine');
  if (connectsByName) return problems;
  return problems.map((found) => ({
    ...found,
    level: 'advice',
    text: `${found.text} WebHDFS may redirect to this datanode by name.`,
  }));
}

async function checkName({ host, port }: Address, network: NetworkProbe, clock: Clock): Promise<DoctorFinding> {
  const startMs = clock.monotonicMs();
  const addresses = await network.resolve(host).catch((error: Error) => error);
  const ms = Math.round(clock.monotonicMs() - startMs);
  if (addresses instanceof Error) {
    const next =
      'Add the host name to DNS or to /etc/hosts on each machine, and check the name servers in /etc/resolv.conf.';
    return errorFinding(`${host} could not be resolved in ${ms} ms: ${addresses.message}.`, next);
  }
  const loopback = addresses.find(isLoopback);
  if (loopback !== undefined) {
    const next = `Remove ${host} from the line with ${loopback} in /etc/hosts.`;
    return errorFinding(`${host} resolves to ${loopback} on this machine, which other machines cannot reach.`, next);
  }
  const text = `${host} resolves to ${addresses.join(', ')} in ${ms} ms.`;
  if (ms >= SLOW_MS)
    return adviceFinding(text, 'A name server in /etc/resolv.conf is probably down. Repair or remove it.');
  const reasons =
    addresses.length > 1 ? await Promise.all(addresses.map((at) => network.connect({ host: at, port }))) : [];
  const closed = reasons.findIndex((reason) => reason !== undefined);
  // A daemon that responds on no address has its own finding.
  if (closed < 0 || !reasons.includes(undefined)) return okFinding(text);
  return adviceFinding(
    `${text} The daemon does not respond at ${formatAddress({ host: addresses[closed] as string, port })}: ${reasons[closed]}.`,
    'Clients that try only this address will fail. Open the port on this address, or remove the address from the host name.',
  );
}
