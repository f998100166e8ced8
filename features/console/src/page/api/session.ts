import { signal } from '@preact/signals';
import { refuseBad } from './failure.js';

/** The ways into a secure cluster that this page can offer. */
export interface LoginMethods {
  readonly kerberos: boolean;
  /** Why the last login at the provider has failed. */
  readonly refusal?: string;
  readonly oidc?: { readonly issuer: string; readonly browser: boolean };
}

/** Who has logged in, and how; undefined in an insecure cluster. */
export const session = signal<{ readonly user: string; readonly authMethod: string } | undefined>(undefined);
/** True when the namenode has asked for a login. */
export const needsLogin = signal(false);

/** Pages of other sites cannot send the second one. */
export const CHANGE_HEADERS = { 'Content-Type': 'application/json', 'X-XSRF-HEADER': '1' };

/** Asks the namenode that has served this page who the reader is. Other requests tell when it does not answer. */
export async function readSession(): Promise<void> {
  const answer = await fetch('/api/v1/me').catch(() => undefined);
  if (answer?.status === 401) needsLogin.value = true;
  if (answer?.ok !== true) return;
  const me = (await answer.json()) as NonNullable<typeof session.value>;
  if (me.authMethod !== 'SIMPLE') session.value = me;
}

/** Shows the login page of the namenode that has refused a request. Only that page can get a cookie of it. */
export function askForLogin(origin: string): void {
  if (origin === location.origin) needsLogin.value = true;
  else location.assign(origin + location.pathname);
}

/** Whether a request to a namenode takes the cookie of the login with it. */
export function credentialsFor(origin: string): RequestCredentials {
  return session.peek() === undefined || origin === location.origin ? 'same-origin' : 'include';
}

/** @throws Refusal */
export async function loginMethods(): Promise<LoginMethods> {
  const answer = await fetch('/auth/methods');
  await refuseBad(answer);
  return (await answer.json()) as LoginMethods;
}

/**
 * Logs in with a delegation token or a JWT, and loads the page again.
 * @throws Refusal
 */
export async function logIn(token: string): Promise<void> {
  const body = JSON.stringify({ token });
  await refuseBad(await fetch('/auth/session', { method: 'POST', headers: CHANGE_HEADERS, body }));
  location.assign(location.pathname);
}

/** @throws Refusal */
export async function logOut(origin: string): Promise<void> {
  const request = { method: 'DELETE', headers: CHANGE_HEADERS, body: '{}', credentials: credentialsFor(origin) };
  await refuseBad(await fetch(`${origin}/auth/session`, request));
  location.assign(origin);
}
