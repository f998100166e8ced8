import { protocols } from '@rfs/protocol/rpc';
import type { Admin, Namenode } from './connection.js';
import { everyNamenode } from './every-namenode.js';
import { EXIT_REFUSED, type Subcommand } from './subcommand.js';
import { hostAndPort } from './text/args.js';

/** Creates a command that makes each namenode read something again. `what` is HDFS's name for it. */
function refresh(usage: string, help: string, what: string, ask: (admin: Admin, of: Namenode) => Promise<object>) {
  const command: Subcommand = {
    usage,
    help,
    arity: [0, 0],
    run: (_words, admin, terminal) =>
      everyNamenode(admin, terminal, {
        refused: `${what} failed`,
        work: async (namenode) => {
          await ask(admin, namenode);
          return `${what} successful`;
        },
      }),
  };
  return command;
}

export const refreshNodes = refresh(
  '-refreshNodes',
  'Reloads the include and exclude lists of datanodes.',
  'Refresh nodes',
  (_admin, { calls }) => calls.call('refreshNodes', {}),
);

export const refreshUserToGroupsMappings = refresh(
  '-refreshUserToGroupsMappings',
  "Clears the namenode's cache of user-to-group mappings.",
  'Refresh user to groups mapping',
  (admin, { address }) => admin.ask(protocols.refreshUserMappings, address, 'refreshUserToGroupsMappings', {}),
);

export const refreshSuperUserGroupsConfiguration = refresh(
  '-refreshSuperUserGroupsConfiguration',
  'Reloads the proxy user (impersonation) rules.',
  'Refresh super user groups configuration',
  (admin, { address }) => admin.ask(protocols.refreshUserMappings, address, 'refreshSuperUserGroupsConfiguration', {}),
);

export const refreshServiceAcl = refresh(
  '-refreshServiceAcl',
  'Reloads hadoop-policy.xml. Requires hadoop.security.authorization.',
  'Refresh service acl',
  (admin, { address }) => admin.ask(protocols.refreshAuthorizationPolicy, address, 'refreshServiceAcl', {}),
);

export const refreshCallQueue = refresh(
  '-refreshCallQueue',
  "Reloads the weights, service users and other settings of the namenode's call queue.",
  'Refresh call queue',
  (admin, { address }) => admin.ask(protocols.refreshCallQueue, address, 'refreshCallQueue', {}),
);

export const genericRefresh: Subcommand = {
  usage: '-refresh <hostname:ipc_port> <resource_identifier> [arg1..argn]',
  help: 'Refreshes a resource that a plug-in of an Apache daemon has registered under this name. rfs has no plug-ins.',
  arity: [2, Number.POSITIVE_INFINITY],
  async run([address = '', identifier = '', ...args], admin, terminal) {
    let told = 'Failed to get response.\n\n';
    let code = EXIT_REFUSED;
    try {
      const { responses } = await admin.ask(protocols.genericRefresh, hostAndPort(address), 'refresh', {
        identifier,
        args,
      });
      const failed = responses.map(({ exitStatus = 0 }) => exitStatus).filter((status) => status !== 0);
      const lines = responses.map(
        ({ senderName = '', userMessage = '', exitStatus = 0 }) =>
          `${senderName}: ${userMessage} (exit ${exitStatus})\n`,
      );
      told = `Refresh Responses:\n\n${lines.join('')}`;
      code = failed.length > 1 ? EXIT_REFUSED : (failed[0] ?? 0) & 0xff;
    } finally {
      terminal.out(told);
    }
    return code;
  },
};
