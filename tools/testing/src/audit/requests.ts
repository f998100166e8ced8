import { userInfo } from 'node:os';
import { systemClock, systemRandom } from '@rfs/base/system';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { AUDIT_SUPERUSER_PLACEHOLDER, AUDITED_REQUESTS } from './steps.js';

/** The settings with which the lines were recorded. */
export const AUDIT_TEST_SETTINGS: readonly string[] = [
  'hadoop.caller.context.enabled=true',
  `hadoop.proxyuser.${userInfo().username}.hosts=*`,
  `hadoop.proxyuser.${userInfo().username}.users=*`,
];

/** Makes all requests, one after another. `rpc` is host:port, `web` begins with http. Refusals are part of the test. */
export async function sendAuditedRequests(rpc: string, web: string): Promise<void> {
  const [host, port] = rpc.split(':') as [string, string];
  const superuser = userInfo().username;
  const clients = new Map<string, ReconnectingRpcClient>();
  for (const step of AUDITED_REQUESTS) {
    if ('url' in step) {
      const answer = await fetch(web + step.url.replaceAll(AUDIT_SUPERUSER_PLACEHOLDER, superuser), {
        method: step.verb,
        redirect: 'manual',
      });
      await answer.text();
      continue;
    }
    const user = step.user === AUDIT_SUPERUSER_PLACEHOLDER ? superuser : step.user;
    let client = clients.get(user);
    if (client === undefined) {
      const identity = new RpcClientIdentity(systemRandom());
      client = new ReconnectingRpcClient({
        host,
        port: Number(port),
        user,
        protocol: protocols.client,
        identity,
        clock: systemClock,
      });
      clients.set(user, client);
    }
    const { callerContext } = step;
    const options = callerContext === undefined ? {} : { callerContext };
    await callAsync(client, protocols.client, step.method, step.request as never, options);
  }
  for (const client of clients.values()) client.close();
}

/** The text of an audit log without what differs from run to run: times, and the name of the superuser. */
export function normalizeAuditLog(log: string): string {
  const superuser = userInfo().username;
  return log
    .replace(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} /gm, '')
    .replaceAll(`=${superuser} `, `=${AUDIT_SUPERUSER_PLACEHOLDER} `)
    .replaceAll(` via ${superuser} `, ` via ${AUDIT_SUPERUSER_PLACEHOLDER} `)
    .replaceAll(`=${superuser}:`, `=${AUDIT_SUPERUSER_PLACEHOLDER}:`);
}
