// Where providers depart from OpenID Connect, or promise more than it does.

/** The claims of a token, or of a response of UserInfo. */
export type Claims = Readonly<Record<string, unknown>>;

const GOOGLE = 'accounts.google.com';

/** Google is one issuer for the accounts of all organizations and all private users. */
export function isGoogle(issuer: URL): boolean {
  return issuer.host === GOOGLE;
}

/** The values of `iss` that stand for the issuer in a provider's metadata. Google may leave out the scheme. */
export function issuerNames(issuer: string): string[] {
  return isGoogle(new URL(issuer)) ? [issuer, GOOGLE] : [issuer];
}

/** Entra ID's endpoints `common` and `organizations` publish a template as their issuer, which matches every tenant. */
export function isForAllEntraTenants(issuer: string): boolean {
  return issuer.includes('{tenantid}');
}

/** Entra ID's UserInfo has no claim that its tokens lack, and accepts only tokens for Microsoft Graph. */
export function isOfEntra({ tid, ver }: Claims): boolean {
  return typeof tid === 'string' && typeof ver === 'string';
}

/**
 * True if the provider vouches for the claim `email`. Google also calls the address of a private account verified, which
 * may have passed to somebody else since. It vouches only for Gmail, and for an organization's accounts, which have `hd`.
 */
export function isEmailVerified(issuer: URL, { email, email_verified, hd }: Claims): boolean {
  if (email_verified !== true) return false;
  return !isGoogle(issuer) || typeof hd === 'string' || String(email).endsWith('@gmail.com');
}

/** Renames Google's `verification_url` in the response to a device authorization request, as RFC 8628, 3.2 has it. */
export async function withVerificationUri(response: Response): Promise<Response> {
  if (!response.ok) return response;
  const { verification_url, ...fields } = (await response.json()) as Claims;
  return Response.json({ verification_uri: verification_url, ...fields });
}
