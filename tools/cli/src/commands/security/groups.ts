import { protocols } from '@rfs/protocol/rpc';
import type { Command } from '../../contract/index.js';
import { clientConfig, takeGenericOptions } from '../../hadoop/index.js';
import { reportCommandError } from '../../options/index.js';
import { DfsAdminClient } from '../dfsadmin/connection.js';

/** `rfs groups [username ...]`: prints the groups of users, as a namenode sees them (GetGroups). */
export const groupsCommand: Command = {
  async run(args, context) {
    const { terminal } = context;
    let admin: DfsAdminClient | undefined;
    try {
      const generic = takeGenericOptions(args);
      const words = generic.rest.filter((word) => word !== '--json');
      if (['-h', '-help', '--help'].includes(words[0] ?? '')) {
        terminal.out('Usage: rfs groups [username ...]\n');
        return 0;
      }
      admin = new DfsAdminClient(generic, context);
      const users = words.length > 0 ? words : [clientConfig(generic, context).user];
      const found: Record<string, readonly string[]> = {};
      for (const user of users) found[user] = await groupsOf(admin, user);
      if (generic.json || args.includes('--json')) terminal.out(`${JSON.stringify(found)}\n`);
      else for (const user of users) terminal.out(`${[`${user} :`, ...(found[user] ?? [])].join(' ')}\n`);
      return 0;
    } catch (error) {
      return reportCommandError('groups', error, terminal);
    } finally {
      admin?.close();
    }
  },
};

/** Any namenode can serve this call. Throws the FailureError of the last one when none does. */
async function groupsOf(admin: DfsAdminClient, user: string): Promise<readonly string[]> {
  const members = [...admin.members];
  for (;;) {
    const member = members.shift()!;
    try {
      return (await admin.ask(protocols.getUserMappings, member.address, 'getGroupsForUser', { user })).groups;
    } catch (error) {
      if (members.length === 0) throw error;
    }
  }
}
