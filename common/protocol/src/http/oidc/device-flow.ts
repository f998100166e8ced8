import type { Configuration } from 'openid-client';
import { refusalError } from '../../exceptions/index.js';
import { withVerificationUri } from './dialects.js';
import { describeProviderError, type ProviderConnections, providerFetch } from './requests.js';
import { ACCESS_TOKEN_HEADER } from './user-info.js';

/** What a namenode publishes for `rfs login`. */
export interface DeviceFlowSettings {
  readonly issuer: string;
  readonly deviceClientId: string | undefined;
  readonly deviceClientSecret: string | undefined;
  readonly scopes: string;
  readonly audiences: readonly string[];
}

/**
 * Logs a user in without a browser on this machine (RFC 8628). Returns a JWT that the cluster accepts, and the headers
 * to send with it. It waits until the user has confirmed the login, or the provider gives up. Throws FailureError.
 * @param show tells the user where to go, and which code to confirm there
 */
export async function loginWithDeviceFlow(
  { issuer, deviceClientId, deviceClientSecret, scopes, audiences }: DeviceFlowSettings,
  http: ProviderConnections,
  show: (address: string, code: string) => void,
): Promise<{ readonly bearer: string; readonly headers: Record<string, string> }> {
  const [oidc, { decodeJwt }] = await Promise.all([import('openid-client'), import('jose')]);
  const isForCluster = (jwt: string | undefined): jwt is string => {
    // An opaque token may have two dots too. A JWT begins with `{"` in base64.
    if (jwt === undefined || !/^eyJ[\w-]+\.[\w-]+\.[\w-]+$/.test(jwt)) return false;
    return [decodeJwt(jwt).aud ?? []].flat().some((audience) => audiences.includes(audience));
  };
  try {
    if (deviceClientId === undefined) throw new Error('the cluster has no rfs.oidc.device-client-id');
    const url = new URL(issuer);
    // A namenode starts with plain HTTP only if the provider is on loopback.
    const execute = url.protocol === 'http:' ? [oidc.allowInsecureRequests] : [];
    const login = deviceClientSecret === undefined ? oidc.None() : oidc.ClientSecretPost(deviceClientSecret);
    const send = providerFetch(http);
    const provider = await oidc.discovery(url, deviceClientId, undefined, login, { execute, [oidc.customFetch]: send });
    const endpoint = URL.parse(provider.serverMetadata().device_authorization_endpoint ?? '')?.href;
    provider[oidc.customFetch] = (to, init) =>
      to === endpoint ? send(to, init).then(withVerificationUri) : send(to, init);
    const { begun, proof } = await begin(provider, scopes);
    show(begun.verification_uri_complete ?? begun.verification_uri, begun.user_code);
    const { access_token, id_token } = await oidc.pollDeviceAuthorizationGrant(provider, begun, proof);
    const headers = { [ACCESS_TOKEN_HEADER]: access_token };
    // The access tokens of many providers are opaque, or are for another audience.
    const bearer = [access_token, id_token].find(isForCluster);
    if (bearer === undefined) {
      throw new Error(`none of its tokens is for ${audiences.join(' or ')} (rfs.oidc.audiences)`);
    }
    return { bearer, headers: bearer === access_token ? {} : headers };
  } catch (error) {
    throw refusalError('AuthenticationException', `the login at ${issuer} has failed: ${describeProviderError(error)}`);
  }
}

/** PKCE is no part of RFC 8628, so it is used only if the provider demands it, as Keycloak can. */
async function begin(provider: Configuration, scope: string) {
  const oidc = await import('openid-client');
  try {
    return { begun: await oidc.initiateDeviceAuthorization(provider, { scope }), proof: {} };
  } catch (error) {
    if (!/code.challenge|PKCE/i.test(describeProviderError(error))) throw error;
    const verifier = oidc.randomPKCECodeVerifier();
    const begun = await oidc.initiateDeviceAuthorization(provider, {
      scope,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    return { begun, proof: { code_verifier: verifier } };
  }
}
