import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { httpSecurityRules, loadConfig, namenodeOptions } from '@rfs/base/config';
import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import { systemClock, VirtualClock } from '@rfs/base/system';
import { exportJWK, generateKeyPair, type JWK, SignJWT } from 'jose';
import { superuserRule } from '../../users/index.js';
import { oidcSettingsOf } from '../settings.js';
import type { Claims } from './dialects.js';
import { OidcProvider, type OidcSettings } from './provider.js';

type Route = (form: URLSearchParams, headers: Headers) => Response | Promise<Response>;

/** The claim at_hash of an ID token that is signed with ES256. */
export function accessTokenHash(accessToken: string): string {
  return createHash('sha256').update(accessToken).digest().toString('base64url', 0, 16);
}

/**
 * A provider that responds within this process, whatever its issuer, and rfs's side of it with the client `rfs`. A test
 * adds the `routes` /device, /token and /userinfo.
 */
export async function mockProvider(issuer: string, settings: Record<string, string> = {}, metadata: Claims = {}) {
  const { origin } = new URL(issuer);
  const clock = new VirtualClock(systemClock.nowMs());
  const keys: JWK[] = [];
  const newKey = async () => {
    const { publicKey, privateKey } = await generateKeyPair('ES256');
    const kid = `key${keys.length}`;
    keys.push({ ...(await exportJWK(publicKey)), kid });
    return { kid, privateKey };
  };
  let key = await newKey();
  const routes: Record<string, Route> = { '/keys': () => Response.json({ keys }) };
  const requests: string[] = [];
  const http = {
    fetch: async ({ pathname }: URL, { body, headers }: RequestInit): Promise<Response> => {
      requests.push(pathname);
      if (!pathname.endsWith('/.well-known/openid-configuration')) {
        const route = routes[pathname] ?? assert.fail(`a request for ${pathname}`);
        return route(new URLSearchParams(String(body)), new Headers(headers));
      }
      return Response.json({
        issuer,
        jwks_uri: `${origin}/keys`,
        authorization_endpoint: `${origin}/authorize`,
        device_authorization_endpoint: `${origin}/device`,
        token_endpoint: `${origin}/token`,
        userinfo_endpoint: `${origin}/userinfo`,
        id_token_signing_alg_values_supported: ['ES256'],
        ...metadata,
      });
    },
  };
  const properties = {
    'hadoop.security.authentication': 'token',
    'rfs.oidc.issuer': issuer,
    'rfs.oidc.client-id': 'rfs',
    ...settings,
  };
  const config = loadConfig(namenodeOptions, { properties, system: { 'user.name': 'hdfs' } }, httpSecurityRules);
  const parsed = oidcSettingsOf(config) as OidcSettings;
  const mappedGroups: Record<string, readonly string[] | Failure> = {};
  const provider = new OidcProvider(
    parsed,
    superuserRule(config, 'hdfs'),
    async (user) => mappedGroups[user] ?? [],
    clock,
    http,
  );
  const sign = (claims: Claims): Promise<string> => {
    const iat = Math.floor(clock.nowMs() / 1000);
    return new SignJWT({ iss: issuer, aud: 'rfs', sub: '1', iat, exp: iat + 600, ...claims })
      .setProtectedHeader({ alg: 'ES256', kid: key.kid })
      .sign(key.privateKey);
  };
  /** The user and the groups of a JWT, or the exception and its message. */
  const verify = async (jwt: string, accessToken?: string): Promise<string> =>
    outcomeOf(await provider.verify(jwt, async () => false, accessToken));
  return {
    ...{ routes, mappedGroups, requests, http, clock, sign, verify },
    deviceFlow: { ...parsed, issuer },
    logIn: async (claims: Claims) => verify(await sign(claims)),
    rotate: async () => {
      key = await newKey();
    },
    /** Runs the console's login. `check` sees the request for the tokens. */
    logInToConsole: async (claims: Claims, check?: (form: URLSearchParams) => void): Promise<string> => {
      const { pending } = orThrow(await provider.start('https://node1/auth/oidc/callback'));
      routes['/token'] = async (form) => {
        check?.(form);
        const id_token = await sign({ nonce: pending.nonce, ...claims });
        return Response.json({ token_type: 'Bearer', access_token: 'opaque', id_token });
      };
      return outcomeOf(await provider.finish(pending, `?code=1&state=${pending.state}`));
    },
  };
}

function outcomeOf(result: Awaited<ReturnType<OidcProvider['finish']>>): string {
  return isFailure(result) ? `${result.code}: ${result.message}` : [result.user, ...(result.groups ?? [])].join(' ');
}
