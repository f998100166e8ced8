import { protocols } from '@rfs/protocol/rpc';
import { clientConfig } from '../../hadoop/index.js';
import { createClusterCommand, type DfsAdminClient } from '../dfsadmin/connection.js';

/** `rfs groups [username ...]`: prints the groups of users, as a namenode sees them (GetGroups). */
export const groupsCommand = createClusterCommand('groups', async (generic, context, connect) => {
  const { terminal } = context;
  const words = generic.rest.filter((word) => word !== '--json');
  if (['-h', '-help', '--help'].includes(words[0] ?? '')) {
    terminal.out('Usage: rfs groups [username ...]\n');
    return 0;
  }
  const admin = connect();
  const users = words.length > 0 ? words : [clientConfig(generic, context).user];
  const found: Record<string, readonly string[]> = {};
  for (const user of users) found[user] = await groupsOf(admin, user);
  if (generic.json || generic.rest.includes('--json')) terminal.out(`${JSON.stringify(found)}\n`);
  else for (const user of users) terminal.out(`${[`${user} :`, ...(found[user] ?? [])].join(' ')}\n`);
  return 0;
});

/** Any namenode can serve this call. Throws the FailureError of the last one when none does. */
async function groupsOf(admin: DfsAdminClient, user: string): Promise<readonly string[]> {
  const members = [...admin.members];
  for (;;) {
    const member = members.shift()!;
    try {
      return (await admin.callServer(protocols.getUserMappings, member.address, 'getGroupsForUser', { user })).groups;
    } catch (error) {
      if (members.length === 0) throw error;
    }
  }
}
