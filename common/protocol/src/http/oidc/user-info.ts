import { hash } from 'node:crypto';
import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { JWTVerifyResult } from 'jose';
import type { Configuration } from 'openid-client';
import type { Claims } from './dialects.js';
import { describeProviderError, loginRefused, providerUnavailable } from './requests.js';

/** The header in which `rfs login` sends the access token that belongs to the ID token of its request. */
export const ACCESS_TOKEN_HEADER = 'x-rfs-access-token';

const REUSE_MS = 60_000;
const MAX_REUSED_RESPONSES = 1000;

/** A provider's UserInfo endpoint (OpenID Connect Core 5.3). */
export class UserInfoEndpoint {
  private readonly client: Configuration;
  private readonly issuer: URL;
  private readonly clock: Clock;
  private readonly responses = new LruCache<string, { readonly claims: Claims; readonly untilMs: number }>(
    MAX_REUSED_RESPONSES,
  );

  constructor(client: Configuration, issuer: URL, clock: Clock) {
    this.client = client;
    this.issuer = issuer;
    this.clock = clock;
  }

  /**
   * The claims about the subject of a verified token. They are wrapped, because a provider's claims could look like a
   * failure. If the provider refuses the access token, so does this method: unknown groups are not the same as none.
   */
  async claimsOf(token: JWTVerifyResult, accessToken: string): Promise<{ readonly claims: Claims } | Failure> {
    const { sub } = token.payload;
    if (!sub) return loginRefused('the token lacks the name or the groups, and has no claim sub for UserInfo');
    if (!matchesAccessTokenHash(token, accessToken)) {
      return lacksClaims('it is an ID token without its access token');
    }
    const key = hash('sha256', JSON.stringify([sub, accessToken]));
    const known = this.responses.get(key);
    if (known !== undefined && known.untilMs > this.clock.monotonicMs()) return known;
    const { fetchUserInfo } = await import('openid-client');
    try {
      const claims = await fetchUserInfo(this.client, accessToken, sub);
      this.responses.set(key, { claims, untilMs: this.clock.monotonicMs() + REUSE_MS });
      return { claims };
    } catch (error) {
      const { code, cause, status = cause instanceof Response ? cause.status : 0 } = error as ProviderError;
      if ([400, 401, 403].includes(status)) return lacksClaims(`UserInfo refuses it with status ${status}`);
      if (code === 'OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED') return lacksClaims(describeProviderError(error));
      return providerUnavailable(this.issuer, error);
    }
  }
}

type ProviderError = Error & { readonly code?: string; readonly status?: number };

/** OpenID Connect Core 3.1.3.8. The access token of another client could yield other claims for the same user. */
function matchesAccessTokenHash({ payload, protectedHeader: { alg } }: JWTVerifyResult, accessToken: string): boolean {
  if (payload.at_hash === undefined) return true;
  const digest = hash(alg === 'EdDSA' ? 'sha512' : `sha${alg.slice(2)}`, accessToken, 'buffer');
  return payload.at_hash === digest.toString('base64url', 0, digest.length / 2);
}

function lacksClaims(reason: string): Failure {
  return loginRefused(
    `the token lacks the claim of rfs.oidc.user-claim or rfs.oidc.groups-claim, and ${reason}. ` +
      'Send an access token with the scope openid, or let the provider add the claim',
  );
}
