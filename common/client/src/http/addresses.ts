import { isWildcardAddress, parseAuthority } from '@rfs/base/address';
import { type Address, type Config, clientOptions, httpSchemeOf } from '@rfs/base/config';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import { isNameservice, NamenodeGroup, namenodesOf, nameserviceOf } from '../namenodes/index.js';
import { clientSettings } from '../settings/index.js';
import type { HttpClient } from './client.js';

const ADDRESS_OPTIONS = { http: clientOptions.namenodeHttpAddress, https: clientOptions.namenodeHttpsAddress };
type Scheme = keyof typeof ADDRESS_OPTIONS;
/** The state of a namenode, or why it has not told it. */
type Probed = HAServiceStateProto | Failure;

/** The timeout for the first response from any namenode. */
const TIMEOUT_MS = 5000;
/** After each response, how long to wait for the other namenodes. A hung namenode would never respond. */
const MOMENT_MS = 500;
const LOGIN_FAILURES = ['AccessControlException', 'AuthorizationException', 'InvalidToken'];

/** The HTTP address of a filesystem's active namenode, from the client's configuration (DFSUtil.getInfoServer). */
export async function activeHttpAddress(authority: string, client: HttpClient): Promise<Address> {
  const { config } = client.options;
  const members = namenodesOf(authority, config);
  if (members.length === 1) return httpAddressOf(0, authority, config);
  const states = await statesOf(members, authority, client);
  const active = states.indexOf(HAServiceStateProto.ACTIVE);
  if (active >= 0) return httpAddressOf(active, authority, config);
  // The active namenode may have moved to an address that this configuration does not have.
  for (const address of configuredHttpAddresses(authority, config)) {
    const leader = await leaderKnownTo(address, client);
    if (leader !== undefined) return leader;
  }
  throw notFoundError(states, `no namenode of ${authority} is active`);
}

/** A namenode that refuses the caller is not down, so its refusal comes before `message`. */
function notFoundError(states: readonly Probed[], message: string): FailureError {
  const refused = states.filter(isFailure).find(({ code }) => LOGIN_FAILURES.includes(code));
  return refused === undefined ? refusalError('ConnectException', message) : new FailureError(refused);
}

/** Queries an rfs namenode for the HTTP address of the active namenode. Undefined without a usable response. */
async function leaderKnownTo(address: Address, client: HttpClient): Promise<Address | undefined> {
  try {
    const response = await client.fetch(client.urlOf(address, '/api/v1/overview'), {
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const { namenodes } = (await response.json()) as { namenodes: { readonly state: string; readonly url: string }[] };
    const active = namenodes.find(({ state }) => state === 'active');
    return active && clientOptions.namenodeHttpAddress.type.parse(active.url);
  } catch {
    // This namenode is down, or it is Apache's.
    return undefined;
  }
}

/** The HTTP addresses of all responsive namenodes. The active namenode is last, because it is the busiest. */
export async function responsiveHttpAddresses(authority: string, client: HttpClient): Promise<readonly Address[]> {
  const { answering, states } = await bySpareTime(authority, client);
  if (answering.length === 0) throw notFoundError(states, `no namenode of ${authority} responds`);
  return answering;
}

/** Like responsiveHttpAddresses, followed by the addresses of the unresponsive namenodes. */
export async function httpAddressesResponsiveFirst(authority: string, client: HttpClient): Promise<readonly Address[]> {
  const { answering, unresponsive } = await bySpareTime(authority, client);
  return [...answering, ...unresponsive];
}

/** Groups the HTTP addresses by responsiveness, with the active namenode last. A single namenode is not probed. */
async function bySpareTime(
  authority: string,
  client: HttpClient,
): Promise<{
  readonly answering: readonly Address[];
  readonly unresponsive: readonly Address[];
  readonly states: readonly Probed[];
}> {
  const { config } = client.options;
  const members = namenodesOf(authority, config);
  if (members.length === 1) return { answering: [httpAddressOf(0, authority, config)], unresponsive: [], states: [] };
  const states = await statesOf(members, authority, client);
  const addresses = (wanted: (state: Probed) => boolean): Address[] =>
    [...members.keys()].filter((at) => wanted(states[at]!)).map((at) => httpAddressOf(at, authority, config));
  const { ACTIVE } = HAServiceStateProto;
  return {
    answering: [
      ...addresses((state) => !isFailure(state) && state !== ACTIVE),
      ...addresses((state) => state === ACTIVE),
    ],
    unresponsive: addresses(isFailure),
    states,
  };
}

/** The HTTP addresses of all configured namenodes, including unresponsive ones. */
export function configuredHttpAddresses(
  authority: string,
  config: Config,
  scheme = httpSchemeOf(config),
): readonly Address[] {
  return [...namenodesOf(authority, config).keys()].map((at) => httpAddressOf(at, authority, config, scheme));
}

/** The authority of a `webhdfs://` or `swebhdfs://` URI. After a nameservice, any port is dropped (WebHdfsFileSystem). */
export function webHdfsAuthority(authority: string, config: Config): string {
  return nameserviceOf(parseAuthority(authority)?.host ?? '', config) ?? authority;
}

/** The HTTP addresses for a `webHdfsAuthority`: those of a nameservice, or `host:port`. Undefined when the port is not a number. */
export function webHdfsAddresses(authority: string, config: Config, scheme: Scheme): readonly Address[] | undefined {
  if (isNameservice(authority, config)) return configuredHttpAddresses(authority, config, scheme);
  const address = ADDRESS_OPTIONS[scheme].type.parse(authority);
  return address && [address];
}

function httpAddressOf(at: number, authority: string, config: Config, scheme = httpSchemeOf(config)): Address {
  const option = ADDRESS_OPTIONS[scheme];
  const rpc = namenodesOf(authority, config)[at] as Address;
  const suffixes = suffixesOf(rpc, nameserviceOf(authority, config), config);
  const { host, port } = (suffixes && config.suffixed(option, ...suffixes)) ?? config.get(option);
  return { host: isWildcardAddress(host) ? rpc.host : host, port };
}

/** The nameservice and the id under which an RPC address is configured, in `scope` or else in any (DFSUtil.getSuffixIDs). */
function suffixesOf(
  { host, port }: Address,
  scope: string | undefined,
  config: Config,
): [nameservice: string, id: string] | undefined {
  for (const nameservice of scope === undefined ? (config.get(clientOptions.nameservices) ?? []) : [scope]) {
    for (const id of config.suffixed(clientOptions.namenodeIds, nameservice) ?? []) {
      const address = config.suffixed(clientOptions.namenodeRpcAddress, nameservice, id);
      if (address?.host === host && address.port === port) return [nameservice, id];
    }
  }
  return undefined;
}

/** Asks each namenode for its state. */
async function statesOf(
  addresses: readonly Address[],
  name: string,
  { options: { config, user, credentials } }: HttpClient,
): Promise<Probed[]> {
  const common = {
    name,
    user,
    credentials,
    settings: clientSettings(config),
    clock: systemClock,
    random: systemRandom(),
  };
  const namenodes = addresses.map((address) => new NamenodeGroup({ ...common, addresses: [address] }));
  const close = (): void => {
    for (const calls of namenodes) calls.close();
  };
  let limit = systemClock.setTimer(TIMEOUT_MS, close);
  const states = namenodes.map(async (calls) => {
    const response = await calls.attempt('getHAServiceState', {});
    if (isFailure(response)) return response;
    limit.cancel();
    limit = systemClock.setTimer(MOMENT_MS, close);
    return response.state;
  });
  return Promise.all(states).finally(() => {
    limit.cancel();
    close();
  });
}
