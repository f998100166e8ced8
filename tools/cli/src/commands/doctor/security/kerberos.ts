import { accessSync, constants } from 'node:fs';
import { hostname } from 'node:os';
import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, datanodeOptions, kerberosOptions as options } from '@rfs/base/config';
import { type Failure, isFailure, StartRefused } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import {
  acceptorFromKeytab,
  type DaemonKind,
  daemonKeytab,
  loginFromKeytab,
  usesKerberos,
} from '@rfs/protocol/kerberos';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';
import type { ClientConfig } from '../../../hadoop/index.js';

const TIMEOUT_MS = 5000;
const SEE_GUIDE = 'See docs/secure/kerberos.md.';

/** Checks the keytabs of this machine against the KDC, the user's ticket, and a login at each namenode. */
export async function checkKerberos(
  client: ClientConfig,
  namenodes: readonly Address[],
): Promise<readonly DoctorFinding[]> {
  const { config, credentials } = client;
  if (!usesKerberos(config)) return [];
  const found = [
    ...(await checkKeytab(config, 'namenode', [...namenodes.map(({ host }) => host), hostname()])),
    ...(await checkKeytab(config, 'datanode', [config.raw(datanodeOptions.hostname.key) ?? hostname()])),
  ];
  if (credentials.certificate === undefined && credentials.tokens.length === 0) {
    const login = credentials.kerberos();
    if (isFailure(login)) return [...found, findingOf(login.message)];
    found.push(okFinding(`Found a Kerberos ticket for ${login?.principal}.`));
  }
  const logins = await Promise.all(namenodes.map((address) => checkLogin(client, address)));
  return [...found, ...logins.flat()];
}

/**
 * Logs in with a daemon's keytab and verifies the ticket against the same keytab. That fails with outdated keys, or if
 * this machine's clock is too far from the KDC's. A keytab that this user cannot read belongs to another user.
 * @param hosts the names that `_HOST` may stand for on this machine
 */
async function checkKeytab(config: Config, kind: DaemonKind, hosts: readonly string[]): Promise<DoctorFinding[]> {
  const path = config.get(kind === 'namenode' ? options.namenodeKeytab : options.datanodeKeytab);
  if (path === undefined || !isReadable(path)) return [];
  let refusal = '';
  for (const host of hosts) {
    try {
      const { principal } = daemonKeytab(config, kind, host);
      const problem = await loginToItself(principal, path);
      if (problem !== undefined) return [findingOf(`The ${kind}'s keytab ${path} does not work. ${problem.message}`)];
      return [okFinding(`The KDC accepts the ${kind}'s key for ${principal}, and the clock skew is within the limit.`)];
    } catch (error) {
      if (!(error instanceof StartRefused)) throw error;
      refusal ||= error.message;
    }
  }
  return [findingOf(refusal)];
}

async function loginToItself(principal: string, keytab: string): Promise<Failure | undefined> {
  const server = acceptorFromKeytab(principal, keytab).accept();
  const client = loginFromKeytab(principal, keytab).initiate(principal, 'kerberos');
  const token = await client.step();
  const response = isFailure(token) ? token : await server.step(token);
  client.dispose();
  server.dispose();
  return isFailure(response) ? response : undefined;
}

async function checkLogin({ user, credentials }: ClientConfig, address: Address): Promise<DoctorFinding[]> {
  const identity = new RpcClientIdentity(systemRandom());
  const timing = { clock: systemClock, connectTimeoutMs: TIMEOUT_MS, callTimeoutMs: TIMEOUT_MS };
  const client = new ReconnectingRpcClient({
    ...address,
    user,
    credentials,
    protocol: protocols.client,
    identity,
    ...timing,
  });
  const response = await callAsync(client, protocols.client, 'getHAServiceState', {});
  client.close();
  const name = formatAddress(address);
  if (!isFailure(response)) return [okFinding(`The namenode at ${name} accepts the login of ${user}.`)];
  // The check of the cluster reports a namenode that does not respond.
  return response.code === 'ConnectException' ? [] : [findingOf(`The login at ${name} fails. ${response.message}`)];
}

function findingOf(text: string): DoctorFinding {
  return errorFinding(`${text}.`, SEE_GUIDE);
}

/** False also when there is no such file. */
export function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
