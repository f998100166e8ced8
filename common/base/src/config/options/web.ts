import { option, optional } from '../option.js';
import { SECRET_KEYS } from '../secrets.js';
import { list, pattern, text } from '../types.js';

/** What the HTTP ports of namenodes and datanodes accept (UserParam, AclPermissionParam) and show. */
export const webOptions = {
  allowedHosts: optional({
    key: 'rfs.http.allowed-hosts',
    type: list(),
    help:
      'Host names that the HTTP port accepts, such as hdfs.example.com or *.example.com. Other names are rejected, ' +
      "which prevents DNS rebinding. IP addresses, names without a dot and the daemon's configured names are " +
      'always accepted. If unset, a loopback port accepts only those, and any other port accepts every name.',
  }),
  allowedOrigins: optional({
    key: 'rfs.http.allowed-origins',
    type: list(),
    help:
      'Origins, besides the console, that can send cross-origin requests to the HTTP port, such as ' +
      'https://hue.example.com:8888. In an insecure cluster, their pages can act as any user. A single * means all ' +
      'origins.',
  }),
  secretKeys: optional({
    key: SECRET_KEYS,
    type: text(),
    help: "Patterns for the names of settings whose values are redacted, in addition to HDFS's own.",
  }),
  staticWebUser: option({
    key: 'hadoop.http.staticuser.user',
    type: text(),
    default: 'dr.who',
    help: 'The user for HTTP requests without a user name, in an insecure cluster.',
  }),
  webUserPattern: option({
    key: 'dfs.webhdfs.user.provider.user.pattern',
    type: pattern(),
    default: '^[A-Za-z_][A-Za-z0-9._-]*[$]?$',
    help: 'A pattern for the user names that WebHDFS accepts.',
  }),
  webAclPattern: option({
    key: 'dfs.webhdfs.acl.provider.permission.pattern',
    type: pattern(),
    default:
      '^(default:)?(user|group|mask|other):[[A-Za-z_][A-Za-z0-9._-]]*:([rwx-]{3})?' +
      '(,(default:)?(user|group|mask|other):[[A-Za-z_][A-Za-z0-9._-]]*:([rwx-]{3})?)*$',
    help: 'A pattern for the ACL entries that WebHDFS accepts.',
  }),
};
