import type { IncomingHttpHeaders } from 'node:http2';
import { status as GrpcStatus } from '@grpc/grpc-js';
import { FairWorkQueue } from '@rfs/base/collections';
import type { Address } from '@rfs/base/config';
import { describeFetchError, type HttpClient, parseRemoteException } from '@rfs/client/http';
import type { TokenResponse } from '@rfs/protocol/http';
import { FlightRefusal } from '../errors.js';
import { credentialOf, headerValueOf } from './headers.js';

/**
 * Checks the credential of a call from `address`, and returns the headers for its worker. Throws FlightRefusal.
 * @param isWanted false when the call has ended
 */
export type CallAuthenticator = (
  headers: IncomingHttpHeaders,
  address: string,
  isWanted: () => boolean,
) => Promise<IncomingHttpHeaders>;

const TIMEOUT_MS = 10_000;
/** The limits on credential checks. Addresses are served round-robin. */
const LOGIN_LIMITS = { maxRunning: 64, maxRunningPerCaller: 16, maxWaiting: 1000 };

/**
 * Has a namenode authenticate each call in a secure cluster. The authentication rules, audit log and failed-login
 * counter are therefore those of WebHDFS, and an unauthenticated client never gets a worker.
 */
export function createNamenodeBackedAuthenticator(
  client: HttpClient,
  namenodes: readonly Address[],
): CallAuthenticator {
  const queue = new FairWorkQueue(LOGIN_LIMITS);
  /** The index of the namenode that responded last. */
  let current = 0;
  const confirm = async (bearer: string, doAs: string | undefined, isWanted: () => boolean): Promise<TokenResponse> => {
    const path = doAs === undefined ? '/auth/token' : `/auth/token?${new URLSearchParams({ doas: doAs })}`;
    let reason = '';
    for (
      let tried = 0, at = current;
      tried < namenodes.length && isWanted();
      tried++, at = (at + 1) % namenodes.length
    ) {
      const reply = await requestToken(client.as({ user: '', bearer }), client.urlOf(namenodes[at] as Address, path));
      if (typeof reply !== 'string') {
        current = at;
        return reply;
      }
      reason = reply;
    }
    throw new FlightRefusal(GrpcStatus.UNAVAILABLE, `No namenode can check the token: ${reason}`);
  };
  return async (headers, address, isWanted) => {
    const credential = credentialOf(headers);
    if (credential === undefined || !/^[\w.=-]+$/.test(credential)) {
      const advice = 'Send a delegation token (rfs token show --url) or an OIDC token as "authorization: Bearer TOKEN"';
      throw new FlightRefusal(GrpcStatus.UNAUTHENTICATED, `Authentication required. ${advice}`);
    }
    const { user, realUser, token } = await queue.run(
      address,
      isWanted,
      () => confirm(credential, headerValueOf(headers, 'doas'), isWanted),
      () => new FlightRefusal(GrpcStatus.UNAVAILABLE, 'Too many logins at once. Try again later'),
    );
    const [name, doas] = [realUser ?? user, user].map(encodeURIComponent);
    return { ...headers, 'user.name': name, doas, delegation: token };
  };
}

/**
 * Requests a token from one namenode. Returns the error message if the request should be retried at another namenode.
 * Throws FlightRefusal if authentication or authorization fails.
 */
async function requestToken(client: HttpClient, url: URL): Promise<TokenResponse | string> {
  let response: Response;
  let text: string;
  try {
    response = await client.fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    text = await response.text();
  } catch (error) {
    return `no response from ${url.host}: ${describeFetchError(error as Error)}`;
  }
  if (response.ok) return JSON.parse(text) as TokenResponse;
  const { code, message } = parseRemoteException(text, `${url.host} responded with status ${response.status}`);
  if (code === 'AuthorizationException') throw new FlightRefusal(GrpcStatus.PERMISSION_DENIED, message);
  if (code === 'InvalidToken' || code === 'AuthenticationException')
    throw new FlightRefusal(GrpcStatus.UNAUTHENTICATED, message);
  return message;
}
