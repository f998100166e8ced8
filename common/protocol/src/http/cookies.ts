import { createHmac } from 'node:crypto';
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import type { Clock } from '@rfs/base/env';
import { isSamePassword } from '../tokens/index.js';
import { isOverTls } from './connection.js';
import { cookieOf } from './credentials.js';

/** The signed cookie of a login, with the name and the format of Hadoop's AuthenticationFilter. */
export const SESSION_COOKIE = 'hadoop.auth';
/**
 * The cookie of a browser that has logged in with a delegation token. It contains the token, and so expires with it.
 */
export const TOKEN_COOKIE = 'rfs.token';
/** Browsers silently drop longer cookies. A longer value continues in the cookies NAME.1, NAME.2 and so on. */
const MAX_COOKIE_BYTES = 4000;
/** The groups of a login need at most four. */
const MAX_PARTS = 5;

/** The value that `SignedCookies.set` has stored in one cookie or in several. */
export function joinedCookieOf(headers: IncomingHttpHeaders, name: string): string | undefined {
  let value = '';
  for (let index = 0; index < MAX_PARTS && value.length === index * MAX_COOKIE_BYTES; index++) {
    value += cookieOf(headers, partName(name, index)) ?? '';
  }
  return value || undefined;
}

function partName(name: string, index: number): string {
  return index === 0 ? name : `${name}.${index}`;
}

export interface SignedCookieOptions {
  readonly clock: Clock;
  /** How long a login is valid. */
  readonly validityMs: number;
  readonly domain: string | undefined;
  /** The signing key for an interval of `validityMs`, counted from 1970. It must be the same on all namenodes. */
  readonly keyOf: (interval: number) => Uint8Array;
}

/** Signed cookies that only namenodes can create: `name=value&...&e=EXPIRY&s=SIGNATURE` (Hadoop's Signer). */
export class SignedCookies {
  private readonly options: SignedCookieOptions;

  constructor(options: SignedCookieOptions) {
    this.options = options;
  }

  /** The signature covers the cookie's name, so that one kind of cookie cannot be presented as another. */
  sign(name: string, fields: Readonly<Record<string, string>>, validityMs = this.options.validityMs): string {
    const expiryMs = this.options.clock.nowMs() + validityMs;
    const pairs = Object.entries({ ...fields, e: String(Math.floor(expiryMs)) });
    const text = pairs.map(([key, value]) => `${key}=${encodeURIComponent(value).replaceAll('%40', '@')}`).join('&');
    return `${text}&s=${this.signatureOf(name, text, expiryMs)}`;
  }

  /** The fields of a cookie; undefined when it has expired or was not made by `sign`. */
  verify(name: string, value = ''): URLSearchParams | undefined {
    const [, text = '', expiry, signature = ''] = /^(.*&e=(\d{1,15}))&s=(.*)$/.exec(value) ?? [];
    if (expiry === undefined || Number(expiry) <= this.options.clock.nowMs()) return undefined;
    const [given, right] = [Buffer.from(signature), Buffer.from(this.signatureOf(name, text, Number(expiry)))];
    return isSamePassword(given, right) ? new URLSearchParams(text) : undefined;
  }

  /** How long a login is valid. */
  get validityMs(): number {
    return this.options.validityMs;
  }

  /** The time at which a login cookie was issued. */
  issuedMsOf(fields: URLSearchParams): number {
    return Number(fields.get('e')) - this.options.validityMs;
  }

  /** Sets a session cookie, or removes it. Scripts cannot read the cookie, and other sites cannot use it. */
  set(response: ServerResponse, name: string, value: string | undefined): void {
    for (let index = 0; index < MAX_PARTS; index++) {
      const part = value?.slice(index * MAX_COOKIE_BYTES, (index + 1) * MAX_COOKIE_BYTES) || undefined;
      const each = partName(name, index);
      if (index === 0 || (part ?? cookieOf(response.req.headers, each)) !== undefined)
        this.setPart(response, each, part);
    }
  }

  private setPart(response: ServerResponse, name: string, value: string | undefined): void {
    const { domain } = this.options;
    const attributes = [
      value === undefined ? `${name}=; Max-Age=0` : `${name}="${value}"`,
      'Path=/',
      ...(domain === undefined ? [] : [`Domain=${domain}`]),
      ...(isOverTls(response.req) ? ['Secure'] : []),
      'HttpOnly',
      'SameSite=Lax',
    ];
    response.appendHeader('Set-Cookie', attributes.join('; '));
  }

  private signatureOf(name: string, text: string, expiryMs: number): string {
    const { keyOf, validityMs } = this.options;
    const key = keyOf(Math.floor(expiryMs / validityMs));
    return createHmac('sha256', key).update(`${name}\n${text}`).digest('base64');
  }
}
