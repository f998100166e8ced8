export type { GssContext } from './context.js';
export {
  acceptorFromKeytab,
  httpServicePrincipal,
  type KerberosAcceptor,
  type KerberosLogin,
  loginFromKeytab,
  loginFromTicketCache,
} from './login.js';
export { type AuthToLocal, authToLocalFrom, substitutePrincipalHost, usesKerberos } from './names.js';
export {
  checkServerPrincipal,
  type DaemonKind,
  type DialledServer,
  daemonKeytab,
  isDatanodePrincipal,
  type ServerKind,
} from './principals.js';
export { GssSaslClient, GssSaslServer } from './sasl.js';
