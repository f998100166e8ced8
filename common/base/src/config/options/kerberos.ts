import { option, optional } from '../option.js';
import { choice, text } from '../types.js';

/** Settings of Kerberos and of SASL in Hadoop RPC. Clients and daemons read them. */
export const kerberosOptions = {
  authToLocal: optional({
    key: 'hadoop.security.auth_to_local',
    type: text(),
    help: 'Rules that turn a Kerberos principal into a user name. By default: the first part, for the default realm only.',
  }),
  authToLocalMechanism: option({
    key: 'hadoop.security.auth_to_local.mechanism',
    type: choice('hadoop', 'MIT'),
    default: 'hadoop',
    help: 'With hadoop, a principal is refused unless a rule gives it a name without @ and /. With MIT it keeps its name.',
  }),
};
