import type { HttpConnections } from '@rfs/base/tls';
import { refusalError } from '../exceptions/index.js';
import type { LoginMethods } from './login-routes.js';
import { providerFetch } from './oidc.js';

/**
 * Logs a user in without a browser on this machine (RFC 8628), and returns a JWT that the cluster accepts. It waits until
 * the user has confirmed the login, or the provider gives up. Throws FailureError.
 * @param show tells the user where to go, and which code to confirm there
 */
export async function loginWithDeviceFlow(
  { issuer, deviceClientId, scopes, audiences }: NonNullable<LoginMethods['oidc']>,
  http: HttpConnections,
  show: (address: string, code: string) => void,
): Promise<string> {
  const [oidc, { decodeJwt }] = await Promise.all([import('openid-client'), import('jose')]);
  const isForCluster = (jwt: string | undefined): boolean =>
    jwt?.split('.').length === 3 && [decodeJwt(jwt).aud ?? []].flat().some((audience) => audiences.includes(audience));
  try {
    if (deviceClientId === undefined) throw new Error('the cluster has no rfs.oidc.device-client-id');
    const url = new URL(issuer);
    // A namenode starts with plain HTTP only if the provider is on loopback.
    const execute = url.protocol === 'http:' ? [oidc.allowInsecureRequests] : [];
    const provider = await oidc.discovery(url, deviceClientId, undefined, oidc.None(), {
      execute,
      [oidc.customFetch]: providerFetch(http),
    });
    const begun = await oidc.initiateDeviceAuthorization(provider, { scope: scopes });
    show(begun.verification_uri_complete ?? begun.verification_uri, begun.user_code);
    const tokens = await oidc.pollDeviceAuthorizationGrant(provider, begun);
    // The access tokens of many providers are opaque, or are for another audience.
    const jwt = [tokens.access_token, tokens.id_token].find(isForCluster);
    if (jwt === undefined) throw new Error(`none of its tokens is for ${audiences.join(' or ')} (rfs.oidc.audiences)`);
    return jwt;
  } catch (error) {
    const { message, error: code, cause } = error as Error & { readonly error?: string };
    const reason = code ?? (cause instanceof Error ? cause.message : message);
    throw refusalError('AuthenticationException', `the login at ${issuer} has failed: ${reason}`);
  }
}
