import { type Config, httpSecurityOptions as options } from '@rfs/base/config';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { acceptorFromKeytab, authToLocalFrom, withHost } from '../kerberos/index.js';
import { type Negotiate, unauthenticated } from './authenticator.js';

/**
 * SPNEGO with the principal that the settings name; undefined if they name none. Throws StartRefused.
 * @param host what `_HOST` stands for
 */
export function spnegoOf(config: Config, host: string): Negotiate | undefined {
  const principal = config.get(options.spnegoPrincipal) ?? config.get(options.filterPrincipal);
  if (principal === undefined) return undefined;
  const keytab = config.get(options.spnegoKeytab) ?? config.get(options.filterKeytab);
  if (keytab === undefined) throw new StartRefused(`${principal} needs a keytab; set ${options.spnegoKeytab.key}`);
  const acceptor = acceptorFromKeytab(withHost(principal, host), keytab);
  const userOf = authToLocalFrom(config);
  return async (token) => {
    const context = acceptor.accept();
    try {
      const answer = await context.step(token);
      if (isFailure(answer)) return answer;
      // Kerberos needs one round. Only NTLM needs more.
      if (!context.established) return unauthenticated('The client has offered no Kerberos ticket; run kinit');
      if (!context.service.startsWith('HTTP/'))
        return unauthenticated(`The ticket is for ${context.service}, not HTTP/`);
      const user = userOf(context.client);
      return isFailure(user) ? user : { user, principal: context.client, answer };
    } finally {
      context.dispose();
    }
  };
}
