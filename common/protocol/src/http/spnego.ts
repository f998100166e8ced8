import { type Config, kerberosOptions, httpSecurityOptions as options } from '@rfs/base/config';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { acceptorFromKeytab, authToLocalFrom, substitutePrincipalHost, usesKerberos } from '../kerberos/index.js';
import { authenticationFailure, type SpnegoVerifier } from './authenticator.js';

/**
 * The HTTP principal and the keytab that the settings name; undefined if they name none. Throws StartRefused.
 * @param host what `_HOST` stands for
 */
export function spnegoKeytab(config: Config, host: string): { principal: string; path: string } | undefined {
  const principal = config.get(options.spnegoPrincipal) ?? config.get(options.filterPrincipal);
  if (principal === undefined) return undefined;
  const path =
    config.get(options.spnegoKeytab) ?? config.get(options.filterKeytab) ?? config.get(kerberosOptions.namenodeKeytab);
  if (path === undefined) throw new StartRefused(`${principal} needs a keytab; set ${options.spnegoKeytab.key}`);
  return { principal: substitutePrincipalHost(principal, host), path };
}

/** With Kerberos: SPNEGO with the principal of {@link spnegoKeytab}, if there is one. Throws StartRefused. */
export function createSpnegoVerifier(config: Config, host: string): SpnegoVerifier | undefined {
  const keytab = usesKerberos(config) ? spnegoKeytab(config, host) : undefined;
  if (keytab === undefined) return undefined;
  const acceptor = acceptorFromKeytab(keytab.principal, keytab.path);
  const userOf = authToLocalFrom(config);
  return async (token) => {
    const context = acceptor.accept();
    try {
      const replyToken = await context.step(token);
      if (isFailure(replyToken)) return replyToken;
      // Kerberos needs one round. Only NTLM needs more.
      if (!context.established) return authenticationFailure('The client has offered no Kerberos ticket; run kinit');
      if (!context.service.startsWith('HTTP/'))
        return authenticationFailure(`The ticket is for ${context.service}, not HTTP/`);
      const user = userOf(context.client);
      return isFailure(user) ? user : { user, principal: context.client, replyToken };
    } finally {
      context.dispose();
    }
  };
}
