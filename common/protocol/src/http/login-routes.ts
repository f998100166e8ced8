import { type Failure, isFailure } from '@rfs/base/failure';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import {
  authenticationFailure,
  CSRF_HEADER,
  createSessionCookie,
  type HttpAuthenticator,
  httpLoginOf,
  missingCsrfHeaderFailure,
} from './authenticator.js';
import { isOverTls } from './connection.js';
import { joinedCookieOf, SESSION_COOKIE, type SignedCookies, TOKEN_COOKIE } from './cookies.js';
import type { ClaimedUser } from './credentials.js';
import type { DeviceFlowSettings } from './oidc/device-flow.js';
import type { OidcProvider, PendingOidcLogin } from './oidc/provider.js';
import { sendHttpRefusal } from './refusals.js';

/** The response of /auth/methods: the available login methods. */
export interface LoginMethods {
  readonly kerberos: boolean;
  /** The reason why this browser's last login at the provider failed. It is reported once. */
  readonly refusal?: string | undefined;
  readonly oidc?: DeviceFlowSettings & {
    /** Whether the console is registered as a client of the provider. */
    readonly browser: boolean;
  };
}

/** The response of /auth/token: the caller, and a short-lived token with which a gateway can act for the caller. */
export interface TokenResponse extends ClaimedUser {
  readonly token: string;
}

const REFUSAL_COOKIE = 'rfs.refusal';
const PENDING_COOKIE = 'rfs.login';
/** The time limit for a login on the provider's pages. */
const PENDING_MS = 900_000;
const CALLBACK = '/auth/oidc/callback';

/** Adds the routes with which browsers, `rfs login` and gateways log in. Only namenodes of a secure cluster have them. */
export function addLoginRoutes(scope: FastifyInstance, authenticator: HttpAuthenticator): void {
  const { ways } = authenticator.options;
  if (ways?.cookies === undefined) return;
  const { cookies, oidc } = ways;
  scope.addHook('onRequest', (_request, reply, done) => {
    void reply.header('Cache-Control', 'no-store');
    done();
  });
  scope.get('/auth/methods', ({ headers }, reply): LoginMethods => {
    const kerberos = ways.negotiate !== undefined;
    if (oidc === undefined) return { kerberos };
    const refusal =
      cookies.verify(REFUSAL_COOKIE, joinedCookieOf(headers, REFUSAL_COOKIE))?.get('message') ?? undefined;
    if (refusal !== undefined) cookies.set(reply.raw, REFUSAL_COOKIE, undefined);
    const { issuer, clientId, deviceClientId, deviceClientSecret, scopes, audiences } = oidc.settings;
    return {
      kerberos,
      refusal,
      oidc: {
        issuer: issuer.href,
        browser: clientId !== undefined,
        deviceClientId,
        deviceClientSecret,
        scopes,
        audiences,
      },
    };
  });
  scope.get('/auth/token', (request, reply) => {
    const login = httpLoginOf(request);
    const token = authenticator.tokenFor(login);
    const { user, realUser } = login.identity;
    return isFailure(token)
      ? sendHttpRefusal(reply, token)
      : reply.send({ user, realUser, token: token as string } satisfies TokenResponse);
  });
  scope.post<{ Body?: { token?: unknown } }>('/auth/session', async (request, reply) => {
    if (request.headers[CSRF_HEADER] === undefined) return sendHttpRefusal(reply, missingCsrfHeaderFailure());
    const proven = await authenticator.verifyBearer(ways, request.raw, String(request.body?.token ?? '').trim());
    // With 401, a browser would try Kerberos.
    if (isFailure(proven)) return sendHttpRefusal(reply, proven, 403);
    if (proven.token === undefined) beginSession(cookies, reply, SESSION_COOKIE, createSessionCookie(cookies, proven));
    else beginSession(cookies, reply, TOKEN_COOKIE, Buffer.from(proven.token, 'base64url').toString('base64url'));
    return { user: proven.user };
  });
  scope.delete('/auth/session', (request, reply) => {
    if (request.headers[CSRF_HEADER] === undefined) return sendHttpRefusal(reply, missingCsrfHeaderFailure());
    for (const name of [SESSION_COOKIE, TOKEN_COOKIE]) cookies.set(reply.raw, name, undefined);
    return reply.send({});
  });
  if (oidc?.settings.clientId !== undefined) addCodeFlow(scope, authenticator, oidc, cookies);
}

function addCodeFlow(
  scope: FastifyInstance,
  authenticator: HttpAuthenticator,
  oidc: OidcProvider,
  cookies: SignedCookies,
): void {
  scope.get<{ Querystring: { next?: string } }>('/auth/oidc/start', async (request, reply) => {
    // The provider accepts only the addresses that were registered there, so these headers need not be trusted.
    const scheme = isOverTls(request.raw) || request.headers['x-forwarded-proto'] === 'https' ? 'https' : 'http';
    const started = await oidc.start(`${scheme}://${request.headers.host}${CALLBACK}`);
    if (isFailure(started)) return showRefusal(cookies, reply, started);
    const fields = { ...started.pending, next: localPath(request.query.next) };
    cookies.set(reply.raw, PENDING_COOKIE, cookies.sign(PENDING_COOKIE, fields, PENDING_MS));
    return reply.redirect(started.url.href);
  });
  scope.get(CALLBACK, async (request, reply) => {
    const fields = cookies.verify(PENDING_COOKIE, joinedCookieOf(request.headers, PENDING_COOKIE));
    cookies.set(reply.raw, PENDING_COOKIE, undefined);
    if (fields === undefined) return showRefusal(cookies, reply, authenticationFailure('The login timed out'));
    const pending = Object.fromEntries(fields) as PendingOidcLogin;
    const found = await authenticator.checkInTurn('OIDC', request.raw, () => oidc.finish(pending, queryOf(request)));
    if (isFailure(found)) return showRefusal(cookies, reply, found);
    const session = createSessionCookie(cookies, { ...found, realUser: undefined, authMethod: 'OIDC' });
    beginSession(cookies, reply, SESSION_COOKIE, session);
    return reply.redirect(fields.get('next') ?? '/');
  });
}

function beginSession(cookies: SignedCookies, reply: FastifyReply, name: string, value: string): void {
  cookies.set(reply.raw, name === TOKEN_COOKIE ? SESSION_COOKIE : TOKEN_COOKIE, undefined);
  cookies.set(reply.raw, name, value);
}

/**
 * Passes the reason to the login page in a signed cookie. If it were in the URL, a link could put arbitrary text on
 * that page.
 */
function showRefusal(cookies: SignedCookies, reply: FastifyReply, { message }: Failure): FastifyReply {
  cookies.set(reply.raw, REFUSAL_COOKIE, cookies.sign(REFUSAL_COOKIE, { message }, PENDING_MS));
  return reply.redirect('/');
}

/**
 * Restricts the redirect after a login to a path on this server. Browsers interpret `//host` and `/\host` as other
 * sites.
 */
function localPath(wanted: unknown): string {
  return typeof wanted === 'string' && /^\/(?![/\\])[\x21-\x7e]{0,1000}$/.test(wanted) ? wanted : '/';
}

function queryOf({ url }: FastifyRequest): string {
  return url.includes('?') ? url.slice(url.indexOf('?')) : '';
}
