import { allHttpAddresses, HttpClient } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import yargs from 'yargs';
import type { Command, CommandContext } from '../../contract/index.js';
import { clientConfig, locate, takeGeneric } from '../../hadoop/index.js';
import { paragraphs, parseOptions, refuse, UsageError } from '../../options/index.js';
import { type ChangeHandler, type EventQuery, readEvents } from './reading.js';
import { eventLine } from './text.js';

export { type ChangeHandler, readEvents } from './reading.js';

const HELP = `rfs events [PATH]

Prints the changes of the namespace, in one order: what was created, closed, appended to, renamed and deleted, and
which attributes were changed. PATH limits them to this path and everything below it. Each change has an index. To go
on where you stopped, add 1 to the last index that you have seen, and pass it with --from. With several
nameservices, each has an order of its own: pass the position of the last change with --after.`;

/** `rfs events`: prints changes of the namespace, and can follow them. */
export const events: Command = {
  async run(args, context) {
    const { terminal } = context;
    try {
      const generic = takeGeneric(args);
      const parser = yargs([])
        .parserConfiguration({ 'parse-positional-numbers': false })
        .usage(paragraphs(HELP))
        .option('from', {
          type: 'string',
          describe: 'the index of the first change, or "now"; without it, the oldest one that is kept',
        })
        .option('after', {
          type: 'string',
          conflicts: 'from',
          describe: 'the index or the position of the last change that you have',
        })
        .option('follow', { alias: 'f', type: 'boolean', default: false, describe: 'wait for more changes at the end' })
        .option('json', { type: 'boolean', default: generic.json, describe: 'one line of JSON for each event' });
      const parsed = await parseOptions('rfs events', parser, generic.rest, terminal);
      if (typeof parsed === 'number') return parsed;
      const paths = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      if (paths.length > 1) throw new UsageError(`only one path is expected, not ${paths.join(' ')}`);
      const { config, user, credentials, defaultFs } = clientConfig(generic, context);
      const { authority, path } = locate(paths[0] ?? '/', defaultFs, `${clientSettings(config).homePrefix}/${user}`);
      const client = new HttpClient({ authority, config, user, credentials });
      const query = { path, client, from: indexOf(parsed.from), after: parsed.after, follow: parsed.follow };
      await print(await allHttpAddresses(authority, client), query, parsed.json, context);
      return 0;
    } catch (error) {
      return refuse('events', error, terminal);
    }
  },
};

/** Ends when the reader of the output has gone, too. */
async function print(
  namenodes: Parameters<typeof readEvents>[0],
  query: EventQuery,
  json: boolean,
  { terminal }: CommandContext,
): Promise<void> {
  const onChanges: ChangeHandler = async (changes) => {
    const text = changes.flatMap(({ lines }) => lines.map((line) => `${json ? line : eventLine(line)}\n`)).join('');
    if (text === '') return;
    terminal.out(text);
    await terminal.taken();
  };
  const readerGone = new AbortController();
  process.stdout.once('error', () => readerGone.abort());
  await readEvents(namenodes, query, onChanges, (text) => terminal.err(`events: ${text}\n`), readerGone.signal);
}

function indexOf(word: string | undefined): EventQuery['from'] {
  if (word === undefined || word === 'now') return word;
  if (!/^\d{1,15}$/.test(word)) throw new UsageError(`--from ${word}: the index of a change or "now" is expected`);
  return Number(word);
}
