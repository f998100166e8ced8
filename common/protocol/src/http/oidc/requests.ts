import type { Failure } from '@rfs/base/failure';
import type { HttpConnections } from '@rfs/base/tls';
import type { CustomFetchOptions } from 'openid-client';
import { failure } from '../../exceptions/index.js';

/** The way to a provider. */
export type ProviderConnections = Pick<HttpConnections, 'fetch'>;

/** The `fetch` for the OIDC libraries, which trusts the configured CAs. Their only bodies are forms. */
export function providerFetch(http: ProviderConnections) {
  return (
    url: string,
    { body, ...init }: Omit<RequestInit, 'body'> & Partial<Pick<CustomFetchOptions, 'body'>>,
  ): Promise<Response> => http.fetch(new URL(url), { ...init, body: body?.toString() ?? null });
}

/** The reason in an error of the OIDC libraries, in the provider's own words if it has sent any. */
export function describeProviderError(thrown: unknown): string {
  const { message, cause, error, error_description } = thrown as Error & Record<'error' | 'error_description', unknown>;
  if (typeof error !== 'string' && cause instanceof Response)
    return `${message} (status ${cause.status}). Check rfs.oidc.issuer`;
  if (typeof error !== 'string') return cause instanceof Error ? cause.message : message;
  const detail = typeof error_description === 'string' ? ` (${error_description.slice(0, 300)})` : '';
  return `the provider says ${error}${detail}`.replace(/\p{Cc}+/gu, ' ');
}

/** The failure of a login that may succeed later. */
export function providerUnavailable(issuer: URL, error: unknown): Failure {
  return failure('RetriableException', `The OIDC provider ${issuer} is unavailable: ${describeProviderError(error)}`);
}

/** The failure of a login that needs other credentials or other settings. */
export function loginRefused(reason: string): Failure {
  return failure('AuthenticationException', `The OIDC login is refused: ${reason}`);
}
