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

Prints namespace changes in order: creates, closes, appends, renames, deletes and attribute changes. PATH limits the
output to that path and its descendants. Each event has an index. To resume, pass the last index that you saw plus 1
to --from. In a federation, each nameservice has its own order: pass the position of the last event to --after.`;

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
          describe: 'index of the first event, or "now" (default: the oldest retained event)',
        })
        .option('after', {
          type: 'string',
          conflicts: 'from',
          describe: 'index or position of the last event that you processed',
        })
        .option('follow', { alias: 'f', type: 'boolean', default: false, describe: 'keep waiting for new events' })
        .option('json', { type: 'boolean', default: generic.json, describe: 'print one line of JSON per event' });
      const parsed = await parseOptions('rfs events', parser, generic.rest, terminal);
      if (typeof parsed === 'number') return parsed;
      const paths = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      if (paths.length > 1) throw new UsageError(`expected one path, but got ${paths.join(' ')}`);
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

/** Prints the events. Also stops when the reader of the output has disconnected. */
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
  if (!/^\d{1,15}$/.test(word)) throw new UsageError(`--from ${word}: expected an event index or "now"`);
  return Number(word);
}
