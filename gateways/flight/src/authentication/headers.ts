import type { IncomingHttpHeaders } from 'node:http2';
import { status as GrpcStatus } from '@grpc/grpc-js';
import { authorizationHeaderCredentials, type ClaimedUser, parseClaimedUser } from '@rfs/protocol/http';
import { FlightRefusal } from '../errors.js';

/** Who makes a request. The namenode checks whether `realUser` may act for `user`. */
export interface FlightUser extends ClaimedUser {
  /** The delegation token with which a worker acts for the user; undefined in an insecure cluster. */
  readonly token: string | undefined;
}

export interface CallerAuthSettings {
  /** The user of requests without a name. */
  readonly staticUser: string;
  /** The pattern of valid user names, the same as in WebHDFS. */
  readonly userPattern: RegExp;
  /** In a secure cluster, the proxy has replaced the caller's headers by what a namenode has confirmed. */
  readonly isSecure: boolean;
}

/**
 * The user in the headers `user.name` and `doas`, as in the parameters of WebHDFS. In an insecure cluster, a client that has
 * logged in with `authenticate_basic_token` sends the name as a token.
 */
export function callerOf(
  headers: IncomingHttpHeaders,
  { staticUser, userPattern, isSecure }: CallerAuthSettings,
): FlightUser {
  const parameters = (name: string): string | undefined => headerValueOf(headers, name);
  if (isSecure) {
    const token = parameters('delegation');
    if (token === undefined) throw new FlightRefusal(GrpcStatus.UNAUTHENTICATED, 'The request has no token');
    return {
      ...parseClaimedUser((name) => parameters(name) && decodeURIComponent(parameters(name) as string), ''),
      token,
    };
  }
  const named = parseClaimedUser(parameters, basicOf(headers)?.user ?? decoded(headers, 'bearer') ?? staticUser);
  const wrong = [named.realUser, named.user].find((name) => name !== undefined && !userPattern.test(name));
  if (wrong !== undefined) throw new FlightRefusal(GrpcStatus.UNAUTHENTICATED, `Invalid user name: "${wrong}"`);
  return { ...named, token: undefined };
}

/** The delegation token or JWT of a request. `authenticate_basic_token` sends it as the password. */
export function credentialOf(headers: IncomingHttpHeaders): string | undefined {
  return authorizationHeaderCredentials(headers, 'bearer') ?? (basicOf(headers)?.password || undefined);
}

/** gRPC's clients may refuse a response with more than 8 KiB of headers. */
const MAX_RETURNED_CREDENTIAL_BYTES = 7500;

/**
 * The header that a client gets when it logs in, and then sends with each request: its credential, or else its name. A JWT
 * with many groups is too long, and is replaced by the token that the namenode has issued for it.
 */
export function handshakeResponseHeader(headers: IncomingHttpHeaders, rules: CallerAuthSettings): string {
  const { user, token } = callerOf(headers, rules);
  if (!rules.isSecure) return `Bearer ${Buffer.from(user).toString('base64')}`;
  const credential = credentialOf(headers) ?? '';
  return `Bearer ${credential.length > MAX_RETURNED_CREDENTIAL_BYTES ? token : credential}`;
}

export function headerValueOf(headers: IncomingHttpHeaders, name: string): string | undefined {
  const value = headers[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function basicOf(headers: IncomingHttpHeaders): { readonly user: string; readonly password: string } | undefined {
  const [user, ...rest] = decoded(headers, 'basic')?.split(':') ?? [];
  return user === undefined ? undefined : { user, password: rest.join(':') };
}

function decoded(headers: IncomingHttpHeaders, scheme: string): string | undefined {
  const text = authorizationHeaderCredentials(headers, scheme);
  return text === undefined ? undefined : Buffer.from(text, 'base64').toString();
}
