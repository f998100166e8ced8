import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { JWTVerifyGetKey, JWTVerifyResult } from 'jose';
import type { Configuration } from 'openid-client';
import type { SuperuserRule } from '../../users/index.js';
import { type ClaimRules, needsUserInfo, type OidcUser, userIn, withinGroupLimits } from './claims.js';
import { isForAllEntraTenants, isGoogle, issuerNames } from './dialects.js';
import { openProviderKeys } from './keys.js';
import {
  describeProviderError,
  loginRefused,
  type ProviderConnections,
  providerFetch,
  providerUnavailable,
} from './requests.js';
import { UserInfoEndpoint } from './user-info.js';

/** The settings rfs.oidc.*. */
export interface OidcSettings extends ClaimRules {
  readonly clientId: string | undefined;
  readonly clientSecret: string | undefined;
  readonly deviceClientId: string | undefined;
  readonly deviceClientSecret: string | undefined;
  readonly audiences: readonly string[];
  readonly scopes: string;
  readonly allowsSuperusers: boolean;
}

/** The state that a browser must keep between the start of a login and the provider's response. */
export type PendingOidcLogin = Readonly<Record<'verifier' | 'state' | 'nonce' | 'redirectUri', string>>;

interface Discovered {
  readonly client: Configuration;
  readonly keys: JWTVerifyGetKey;
  /** Undefined if the provider has none. */
  readonly userInfo: UserInfoEndpoint | undefined;
}

/** Only public-key algorithms. With `none` or HMAC, a caller could sign a token themselves. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];
const CLOCK_TOLERANCE_S = 30;
/** A token without an issue time is treated as older than any revocation. */
const OLDEST_S = 1;
const TIMEOUT_S = 5;
/** After a failed request, the provider is not contacted again for this long. */
const RETRY_MS = 2000;

/**
 * The OpenID Connect provider of a cluster. The libraries are loaded, and the provider is contacted, at the first
 * login.
 */
export class OidcProvider {
  readonly settings: OidcSettings;
  private readonly superusers: SuperuserRule;
  private readonly groupsOf: (user: string) => Promise<readonly string[] | Failure>;
  private readonly clock: Clock;
  private readonly http: ProviderConnections;
  private discovered: Promise<Discovered | Failure> | undefined;
  private retryAtMs = Number.POSITIVE_INFINITY;

  constructor(
    settings: OidcSettings,
    superusers: SuperuserRule,
    groupsOf: OidcProvider['groupsOf'],
    clock: Clock,
    http: ProviderConnections,
  ) {
    this.settings = settings;
    this.superusers = superusers;
    this.groupsOf = groupsOf;
    this.clock = clock;
    this.http = http;
  }

  /**
   * Checks a bearer token: its signature, issuer, audience, expiry and age. Fails with RetriableException while the
   * provider is unreachable.
   * @param accessToken for UserInfo, if `jwt` is an ID token
   */
  async verify(
    jwt: string,
    isRevoked: (user: string, issuedMs: number) => Promise<boolean | Failure>,
    accessToken = jwt,
  ): Promise<(OidcUser & { readonly expiresMs: number }) | Failure> {
    const provider = await this.discover();
    if (isFailure(provider)) return provider;
    const token = await this.validate(provider, jwt, this.settings.audiences);
    if (isFailure(token)) return token;
    // Only access tokens have scopes. Such a token must not borrow the claims that another client would get.
    const isAccessToken = 'scope' in token.payload || 'scp' in token.payload;
    const found = await this.userOf(provider, token, isAccessToken ? jwt : accessToken);
    if (isFailure(found)) return found;
    const { iat = OLDEST_S, exp } = token.payload;
    const revoked = await isRevoked(found.user, iat * 1000);
    if (revoked !== true) return revoked || { ...found, expiresMs: ((exp as number) + CLOCK_TOLERANCE_S) * 1000 };
    return loginRefused(`the tokens of ${found.user} were revoked, and this one is not newer. Log in again`);
  }

  /** Begins the authorization code flow with PKCE (RFC 7636). The browser must go to `url`. */
  async start(redirectUri: string): Promise<{ readonly url: URL; readonly pending: PendingOidcLogin } | Failure> {
    const provider = await this.discover();
    if (isFailure(provider)) return provider;
    const oidc = await import('openid-client');
    const [verifier, state, nonce] = [oidc.randomPKCECodeVerifier(), oidc.randomState(), oidc.randomNonce()];
    const url = oidc.buildAuthorizationUrl(provider.client, {
      redirect_uri: redirectUri,
      scope: this.settings.scopes,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      state,
      nonce,
    });
    return { url, pending: { verifier, state, nonce, redirectUri } };
  }

  /**
   * Completes the authorization code flow. `query` is the query of the URL to which the provider redirected the
   * browser.
   */
  async finish({ verifier, state, nonce, redirectUri }: PendingOidcLogin, query: string): Promise<OidcUser | Failure> {
    const provider = await this.discover();
    if (isFailure(provider)) return provider;
    const { authorizationCodeGrant } = await import('openid-client');
    const checks = { pkceCodeVerifier: verifier, expectedState: state, expectedNonce: nonce, idTokenExpected: true };
    let tokens: Awaited<ReturnType<typeof authorizationCodeGrant>>;
    try {
      tokens = await authorizationCodeGrant(provider.client, new URL(redirectUri + query), checks);
    } catch (error) {
      return loginRefused(describeProviderError(error));
    }
    const token = await this.validate(provider, tokens.id_token as string, [
      provider.client.clientMetadata().client_id,
    ]);
    return isFailure(token) ? token : this.userOf(provider, token, tokens.access_token);
  }

  private async validate(
    { client, keys }: Discovered,
    jwt: string,
    audiences: readonly string[],
  ): Promise<JWTVerifyResult | Failure> {
    const { jwtVerify, errors } = await import('jose');
    const { issuer } = this.settings;
    try {
      return await jwtVerify(jwt, keys, {
        issuer: issuerNames(client.serverMetadata().issuer),
        audience: [...audiences],
        algorithms: ALGORITHMS,
        requiredClaims: ['exp'],
        clockTolerance: CLOCK_TOLERANCE_S,
        currentDate: new Date(this.clock.nowMs()),
      });
    } catch (error) {
      const isTokenError = error instanceof errors.JOSEError && error.code !== 'ERR_JOSE_GENERIC';
      if (!isTokenError || error instanceof errors.JWKSTimeout) return providerUnavailable(issuer, error);
      const lacksAudience = error instanceof errors.JWTClaimValidationFailed && error.claim === 'aud';
      const hint = lacksAudience ? ' (rfs.oidc.audiences). Keycloak adds one only with an audience mapper' : '';
      return loginRefused(
        `${error.message}. Get a new token of ${issuer} for the audience ${audiences.join(' or ')}${hint}`,
      );
    }
  }

  private async userOf(
    { userInfo }: Discovered,
    token: JWTVerifyResult,
    accessToken: string,
  ): Promise<OidcUser | Failure> {
    const { settings } = this;
    const more = needsUserInfo(settings, token.payload) ? await userInfo?.claimsOf(token, accessToken) : undefined;
    if (isFailure(more)) return more;
    const found = userIn(settings, token.payload, more?.claims);
    return isFailure(found) ? found : this.withMappedGroups(found);
  }

  /**
   * Adds the groups of the group mapping to those of the claim, so that a denial for one of them holds for every kind of
   * login. Applies rfs.oidc.allow-superusers to both.
   */
  private async withMappedGroups({ user, groups }: OidcUser): Promise<OidcUser | Failure> {
    const { owner, supergroup } = this.superusers;
    const { allowsSuperusers } = this.settings;
    if (allowsSuperusers && groups === undefined) return { user, groups };
    const mapped = await this.groupsOf(user);
    if (isFailure(mapped)) return mapped;
    if (!allowsSuperusers && (user === owner || mapped.includes(supergroup))) {
      return loginRefused(`${user} is a superuser, and rfs.oidc.allow-superusers is not set`);
    }
    const claimed = groups?.filter((group) => allowsSuperusers || group !== supergroup);
    return withinGroupLimits({ user, groups: claimed && [...new Set([...claimed, ...mapped])] });
  }

  private discover(): Promise<Discovered | Failure> {
    if (this.discovered === undefined || this.clock.monotonicMs() >= this.retryAtMs) {
      this.retryAtMs = Number.POSITIVE_INFINITY;
      this.discovered = discover(this.settings, this.http, this.clock).catch((error) => {
        this.retryAtMs = this.clock.monotonicMs() + RETRY_MS;
        return providerUnavailable(this.settings.issuer, error);
      });
    }
    return this.discovered;
  }
}

async function discover(
  { issuer, clientId, clientSecret, audiences }: OidcSettings,
  http: ProviderConnections,
  clock: Clock,
): Promise<Discovered | Failure> {
  const oidc = await import('openid-client');
  // Google does not undo the escaping that RFC 6749, 2.3.1 requires in the Authorization header.
  const withSecret = isGoogle(issuer) ? oidc.ClientSecretPost : oidc.ClientSecretBasic;
  const login = clientSecret === undefined ? oidc.None() : withSecret(clientSecret);
  const client = await oidc.discovery(issuer, clientId ?? (audiences[0] as string), undefined, login, {
    // The rules of the configuration allow plain HTTP only on loopback.
    execute: issuer.protocol === 'http:' ? [oidc.allowInsecureRequests] : [],
    timeout: TIMEOUT_S,
    [oidc.customFetch]: providerFetch(http),
  });
  const metadata = client.serverMetadata();
  if (isForAllEntraTenants(metadata.issuer)) {
    return loginRefused('rfs.oidc.issuer stands for all tenants of Entra ID. Put the ID of your tenant into it');
  }
  return {
    client,
    keys: await openProviderKeys(new URL(metadata.jwks_uri ?? ''), http, clock),
    userInfo: metadata.userinfo_endpoint === undefined ? undefined : new UserInfoEndpoint(client, issuer, clock),
  };
}
