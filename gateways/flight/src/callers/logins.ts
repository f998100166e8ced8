import type { IncomingHttpHeaders } from 'node:http2';
import type { Address } from '@rfs/base/config';
import { type HttpClient, reasonOf, refusalIn } from '@rfs/client/http';
import type { TokenAnswer } from '@rfs/protocol/http';
import { FlightRefusal } from '../errors.js';
import { status } from '../status.js';
import { credentialOf, textOf } from './headers.js';

/** Checks the credential of a call, and returns the headers for its worker. Throws FlightRefusal. */
export type Identify = (headers: IncomingHttpHeaders) => Promise<IncomingHttpHeaders>;

const TIMEOUT_MS = 10_000;
/** More calls whose credential is being checked are refused. */
const MAX_PENDING = 256;

/**
 * Lets a namenode check each call of a secure cluster. So the rules, the audit log and the counter of failed logins are
 * those of WebHDFS, and a stranger never gets a worker.
 */
export function identifyAt(client: HttpClient, namenodes: readonly Address[]): Identify {
  let pending = 0;
  /** The position of the namenode that has answered last. */
  let current = 0;
  const confirm = async (bearer: string, doAs: string | undefined): Promise<TokenAnswer> => {
    const path = doAs === undefined ? '/auth/token' : `/auth/token?${new URLSearchParams({ doas: doAs })}`;
    let reason = '';
    for (let tried = 0, at = current; tried < namenodes.length; tried++, at = (at + 1) % namenodes.length) {
      const answer = await ask(client.as({ user: '', bearer }), client.urlOf(namenodes[at] as Address, path));
      if (typeof answer !== 'string') {
        current = at;
        return answer;
      }
      reason = answer;
    }
    throw new FlightRefusal(status.UNAVAILABLE, `No namenode can check the token: ${reason}`);
  };
  return async (headers) => {
    const credential = credentialOf(headers);
    if (credential === undefined || !/^[\w.=-]+$/.test(credential)) {
      const advice = 'Send a delegation token (rfs token show --url) or an OIDC token as "authorization: Bearer TOKEN"';
      throw new FlightRefusal(status.UNAUTHENTICATED, `Authentication required. ${advice}`);
    }
    if (pending >= MAX_PENDING) throw new FlightRefusal(status.UNAVAILABLE, 'Too many logins at once. Try again later');
    pending++;
    const { user, realUser, token } = await confirm(credential, textOf(headers, 'doas')).finally(() => pending--);
    const [name, doas] = [realUser ?? user, user].map(encodeURIComponent);
    return { ...headers, 'user.name': name, doas, delegation: token };
  };
}

/** Returns the reason as a text when another namenode may know better. */
async function ask(client: HttpClient, url: URL): Promise<TokenAnswer | string> {
  let response: Response;
  let text: string;
  try {
    response = await client.fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    text = await response.text();
  } catch (error) {
    return `no answer from ${url.host}: ${reasonOf(error as Error)}`;
  }
  if (response.ok) return JSON.parse(text) as TokenAnswer;
  const { code, message } = refusalIn(text, `${url.host} answers ${response.status}`);
  if (code === 'AuthorizationException') throw new FlightRefusal(status.PERMISSION_DENIED, message);
  if (code === 'InvalidToken' || code === 'AuthenticationException')
    throw new FlightRefusal(status.UNAUTHENTICATED, message);
  return message;
}
