import { signal } from '@preact/signals';
import { throwIfErrorResponse } from './failure.js';

/** The login methods that the console can offer for a secure cluster. */
export interface LoginMethods {
  readonly kerberos: boolean;
  /** Why the last login at the provider has failed. */
  readonly refusal?: string;
  readonly oidc?: { readonly issuer: string; readonly browser: boolean };
}

/** Who has logged in, and how; undefined in an insecure cluster. */
export const loginSession = signal<{ readonly user: string; readonly authMethod: string } | undefined>(undefined);
/** True if the namenode has required a login. */
export const needsLogin = signal(false);

/** Cross-site pages cannot send the second header, which prevents CSRF. */
export const CSRF_SAFE_POST_HEADERS = { 'Content-Type': 'application/json', 'X-XSRF-HEADER': '1' };

/**
 * Fetches the user's identity from the namenode that served this page. An unresponsive namenode is reported by other
 * requests.
 */
export async function fetchLoginSession(): Promise<void> {
  const response = await fetch('/api/v1/me').catch(() => undefined);
  if (response?.status === 401) needsLogin.value = true;
  if (response?.ok !== true) return;
  const me = (await response.json()) as NonNullable<typeof loginSession.value>;
  if (me.authMethod !== 'SIMPLE') loginSession.value = me;
}

/**
 * Shows the login page of the namenode that has refused a request. Only a page from that namenode can obtain its
 * session cookie.
 */
export function showLoginPage(origin: string): void {
  if (origin === location.origin) needsLogin.value = true;
  else location.assign(origin + location.pathname);
}

/** The fetch credentials mode for a namenode: whether requests include the session cookie. */
export function credentialsModeFor(origin: string): RequestCredentials {
  return loginSession.peek() === undefined || origin === location.origin ? 'same-origin' : 'include';
}

/** @throws Refusal */
export async function fetchLoginMethods(): Promise<LoginMethods> {
  const response = await fetch('/auth/methods');
  await throwIfErrorResponse(response);
  return (await response.json()) as LoginMethods;
}

/**
 * Logs in with a delegation token or a JWT, and loads the page again.
 * @throws Refusal
 */
export async function logIn(token: string): Promise<void> {
  const body = JSON.stringify({ token });
  await throwIfErrorResponse(await fetch('/auth/session', { method: 'POST', headers: CSRF_SAFE_POST_HEADERS, body }));
  // A path that begins with two slashes would name another site without the origin.
  location.assign(location.origin + location.pathname);
}

/** @throws Refusal */
export async function logOut(origin: string): Promise<void> {
  const request = {
    method: 'DELETE',
    headers: CSRF_SAFE_POST_HEADERS,
    body: '{}',
    credentials: credentialsModeFor(origin),
  };
  await throwIfErrorResponse(await fetch(`${origin}/auth/session`, request));
  location.assign(origin);
}
