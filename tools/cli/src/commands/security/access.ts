import { fetchJson } from '@rfs/client/http';
import yargs from 'yargs';
import type { Command } from '../../contract/index.js';
import { exportClient, takeGeneric } from '../../hadoop/index.js';
import { paragraphs, parseOptions, refuse, UsageError } from '../../options/index.js';

const HELP = `rfs access USER PATH

Says what a user may do at a path, and which policy, ACL or mode decides. Only a superuser may ask about others. "reach"
is what every call needs, and is enough for the status. "remove" is a delete or a rename of the entry. To delete a whole tree,
the user also needs all rights on each directory in it.`;

/** The answer of `GET /api/v1/access`. */
interface Explained {
  readonly groups: readonly string[];
  readonly actions: readonly { readonly action: string; readonly allowed: boolean; readonly reason: string }[];
}

/** `rfs access`: explains the rights of a user. */
export const access: Command = {
  async run(args, context) {
    const { terminal } = context;
    try {
      const generic = takeGeneric(args);
      const parser = yargs([])
        .parserConfiguration({ 'parse-positional-numbers': false })
        .usage(paragraphs(HELP))
        .option('address', {
          type: 'string',
          describe: "the user's IP address, for policies; by default this machine's",
        })
        .option('json', { type: 'boolean', default: generic.json, describe: 'print the answer as JSON' });
      const parsed = await parseOptions('rfs access', parser, generic.rest, terminal);
      if (typeof parsed === 'number') return parsed;
      const [user, wanted, ...more] = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      if (user === undefined || wanted === undefined || more.length > 0)
        throw new UsageError('a user and a path are expected');
      const { client, path } = exportClient(generic, context, wanted);
      const query = new URLSearchParams({ user, path, address: parsed.address ?? '' });
      const answer = (await fetchJson(client, `/api/v1/access?${query}`)) as Explained;
      terminal.out(parsed.json ? `${JSON.stringify(answer)}\n` : textOf(user, path, answer));
      return 0;
    } catch (error) {
      return refuse('access', error, terminal);
    }
  },
};

function textOf(user: string, path: string, { groups, actions }: Explained): string {
  const width = actions.reduce((widest, { action }) => Math.max(widest, action.length), 0);
  const lines = actions.map(
    ({ action, allowed, reason }) => `  ${action.padEnd(width)}  ${allowed ? 'yes' : 'no '}  ${reason}\n`,
  );
  return `${user} (${groups.length === 0 ? 'in no group' : groups.join(', ')}) at ${path}\n${lines.join('')}`;
}
