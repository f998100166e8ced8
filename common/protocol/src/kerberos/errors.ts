import { failure, type HdfsFailure } from '../exceptions/index.js';

const KEY_VERSION = /key version|kvno|service key not available/i;

/** Advice for common errors, matched by the message of MIT's library. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /clock skew|not yet valid/i,
    'The clocks of the client, the server and the KDC must differ by less than 5 minutes: run NTP on all of them',
  ],
  [
    KEY_VERSION,
    "The ticket and the server's keytab have different versions of the key: compare `kvno PRINCIPAL` with " +
      '`klist -k KEYTAB`, then export the keytab again or get a new ticket',
  ],
  [
    /integrity check failed|preauthentication failed|password incorrect/i,
    'The keytab has outdated keys: export it again',
  ],
  [
    /isn't for us|wrong principal/i,
    "The client requested a principal that differs from the server's: both need the same setting and the same host name",
  ],
  [
    /server.* not found in kerberos database/i,
    "The KDC does not know the server's principal: check the setting, and the host name that stands for _HOST",
  ],
  [/client.* not found in kerberos database/i, 'The KDC does not know this principal: check its name and realm'],
  [/key ?tab/i, 'Compare the principal with `klist -k KEYTAB`, and check that this user can read the file'],
  [/cannot (contact|find|resolve).*KDC/i, 'Check the KDC, and its address in krb5.conf'],
  [/expired|no (kerberos )?credentials|credential not found|credentials cache/i, 'Get a ticket with kinit'],
];

/** A Kerberos error: the failed operation, the library's message, and the next step if one is known. */
export function kerberosFailure(what: string, cause: string): HdfsFailure {
  const advice = ADVICE.find(([pattern]) => pattern.test(cause))?.[1];
  return failure('SaslException', `${what}: ${cause}${advice === undefined ? '' : `. ${advice}`}`);
}

/** Whether a server has refused a ticket because its keytab has no key of the ticket's version. */
export const lacksKeyVersion = (cause: string): boolean => KEY_VERSION.test(cause);

/**
 * Whether a request for a service ticket has failed because the KDC no longer accepts the ticket-granting ticket. It
 * takes the library's message, because SPNEGO renumbers the error codes.
 */
export function isTicketGrantingTicketRefused(cause: string): boolean {
  return /integrity check failed|key version|key not available|TGT has been revoked|ticket expired|generic error/i.test(
    cause,
  );
}
