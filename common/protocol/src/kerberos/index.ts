export type { GssContext } from './context.js';
export {
  acceptorFromKeytab,
  type KerberosAcceptor,
  type KerberosLogin,
  loginFromKeytab,
  loginFromTicketCache,
} from './login.js';
export { type AuthToLocal, authToLocalFrom, withHost } from './names.js';
