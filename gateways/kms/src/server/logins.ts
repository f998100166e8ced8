import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { KMS_TOKEN_HEADER } from '@rfs/client/kms';
import { failure } from '@rfs/protocol/exceptions';
import {
  bearerTokenOf,
  cookieOf,
  type HttpAuthenticator,
  markConnectionAuthenticated,
  queryParametersOf,
} from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import { type TokenOwner, tokenFromUrlString } from '@rfs/protocol/tokens';
import type { KmsDelegationTokens, NamenodeBackedAuthenticator } from '../access/index.js';

export interface LoginDeps {
  readonly authenticator: HttpAuthenticator;
  readonly tokens: KmsDelegationTokens;
  /** Undefined when the tokens of the namenodes are not accepted. */
  readonly hdfs: NamenodeBackedAuthenticator | undefined;
}

const COOKIE = 'hadoop.auth';

/**
 * Authenticates a request. This function checks delegation tokens; all other logins are checked as on every HTTP port.
 */
export async function authenticateRequest(
  deps: LoginDeps,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Identity | Failure> {
  const { authenticator } = deps;
  const { headers } = request;
  const given = queryParametersOf(request.url ?? '');
  const text = headers[KMS_TOKEN_HEADER]?.toString() ?? bearerTokenOf(headers, given) ?? tokenToCancel(request, given);
  // A JWT has dots, and a delegation token has none.
  if (text !== undefined && !text.includes('.')) {
    const owner = authenticator.counted('TOKEN', request, await ownerOf(deps, text, request));
    if (isFailure(owner)) return owner;
    markConnectionAuthenticated(request, owner);
    const doAs = given('doas') ?? owner.user;
    if (doAs === owner.user) return { ...owner, authMethod: 'TOKEN', clientAddress: authenticator.addressOf(request) };
    return failure('AuthorizationException', `User: ${owner.user} is not allowed to impersonate ${doAs}`);
  }
  const isOpen = authenticator.options.ways === undefined;
  const named = isOpen ? simpleUser(request, response, given('user.name')) : given('user.name');
  if (isOpen && named === undefined) {
    return failure('AuthenticationException', 'Authentication required: specify the parameter user.name');
  }
  const login = await authenticator.login(request, response, (name) => (name === 'user.name' ? named : given(name)));
  return isFailure(login) ? login : login.identity;
}

/** Hadoop's client cancels a token without any login. The token is then the credential (DelegationTokenManager.cancelToken). */
function tokenToCancel({ headers }: IncomingMessage, given: (name: string) => string | undefined): string | undefined {
  const login = headers.authorization ?? cookieOf(headers, COOKIE) ?? given('user.name');
  return login === undefined && given('op')?.toUpperCase() === 'CANCELDELEGATIONTOKEN' ? given('token') : undefined;
}

/**
 * Hadoop's client names its user only in a first request, and then expects to be known by a cookie. A signature would
 * add nothing, because an insecure KMS trusts every user name.
 */
function simpleUser(
  { headers }: IncomingMessage,
  response: ServerResponse,
  named: string | undefined,
): string | undefined {
  if (named === undefined) return new URLSearchParams(cookieOf(headers, COOKIE)).get('u') || undefined;
  const fields = new URLSearchParams({ u: named, p: named, t: 'simple' });
  response.setHeader('Set-Cookie', `${COOKIE}="${fields}"; Path=/kms; HttpOnly; SameSite=Strict`);
  return named;
}

async function ownerOf(
  { tokens, hdfs, authenticator }: LoginDeps,
  text: string,
  request: IncomingMessage,
): Promise<TokenOwner | Failure> {
  const token = tokenFromUrlString(text);
  if (isFailure(token)) return failure('InvalidToken', 'This is not a delegation token; it may be truncated');
  if (hdfs !== undefined && !tokens.isOwn(token)) return hdfs.ownerOf(token, request, authenticator.addressOf(request));
  try {
    return tokens.ownerOf(token);
  } catch (error) {
    if (error instanceof FailureError) return error.failure;
    throw error;
  }
}
