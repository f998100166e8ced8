import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { activeHttpAddress, HttpClient, noResponse, refusalIn } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import type { Command, CommandContext } from '../../contract/index.js';
import { clientConfig, locate, takeGeneric } from '../../hadoop/index.js';
import { messageOf, refuse, UsageError } from '../../options/index.js';
import { FSCK_USAGE, parseFsckArgs } from './args.js';
import { listCorrupt } from './corrupt-list.js';
import { CheckProgress } from './progress.js';
import { exitCodeOf, resultOf } from './result.js';

/** The exit code when the check could not be done. */
const EXIT_FAILED = 255;

/**
 * `rfs fsck`: it has HDFS's options and prints the namenode's text as it arrives. It also works with Apache's namenode.
 */
export const fsck: Command = {
  async run(args, context) {
    const { terminal } = context;
    if (args.some((word) => ['-help', '--help', '-h'].includes(word))) {
      terminal.out(FSCK_USAGE);
      return 0;
    }
    try {
      return await check(args, context);
    } catch (error) {
      if (!(error instanceof FailureError)) return refuse('fsck', error, terminal);
      terminal.err(`fsck: ${messageOf(error)}\n`);
      return EXIT_FAILED;
    }
  },
};

async function check(args: readonly string[], context: CommandContext): Promise<number> {
  const { terminal } = context;
  const generic = takeGeneric(args);
  const parsed = parseFsckArgs(generic.rest);
  if (parsed.salvage) return (await import('./salvage.js')).salvageFiles(parsed, generic, context);
  const json = parsed.json || generic.json;
  const { config, user, credentials, defaultFs } = clientConfig(generic, context);
  const home = `${clientSettings(config).homePrefix}/${user}`;
  const { authority, path } = locate(parsed.path ?? '/', defaultFs, home);
  const client = new HttpClient({ authority, config, user, credentials });
  const url = client.urlOf(await activeHttpAddress(authority, client), '/fsck');
  url.search = new URLSearchParams([
    ['ugi', user],
    ...parsed.parameters.map(([name, value]) => [name, value]),
    ['path', path],
  ] as [string, string][]).toString();
  if (!json) terminal.err(`Connecting to namenode via ${url}\n`);
  if (parsed.listCorrupt) return listCorrupt(path, (cookie) => read(client, withCookie(url, cookie)), terminal, json);
  const progress = new CheckProgress(terminal, systemClock);
  let whole = '';
  await read(client, url, async (piece) => {
    whole = json ? whole + piece : tail(whole + piece);
    if (!json) {
      progress.clear();
      terminal.out(piece);
      await terminal.taken();
    }
    progress.note(piece);
  });
  progress.clear();
  if (json) terminal.out(`${JSON.stringify(resultOf(path, whole))}\n`);
  else if (!whole.endsWith('\n')) terminal.out('\n');
  return exitCodeOf(whole);
}

/** Only the last line is needed for the exit code, so the text before it is dropped. */
function tail(text: string): string {
  const end = text.lastIndexOf('\n', text.trimEnd().length);
  return end < 0 ? text : text.slice(text.lastIndexOf('\n', end - 1) + 1);
}

function withCookie(url: URL, cookie: string): URL {
  const next = new URL(url);
  if (cookie !== '0') next.searchParams.set('startblockafter', cookie);
  return next;
}

/**
 * Reads a response, and calls `onChunk` with each piece. Without `onChunk`, returns the whole text. Throws UsageError
 * with the reason.
 */
async function read(client: HttpClient, url: URL, onChunk?: (piece: string) => Promise<void>): Promise<string> {
  let text = '';
  try {
    const response = await client.fetch(url);
    if (response.status === 401 || response.status === 403) {
      throw new FailureError(refusalIn(await response.text(), `${url.host} responded with status ${response.status}`));
    }
    if (!response.ok || response.body === null)
      throw new UsageError(`${url.host} responded with status ${response.status}`);
    const decoder = new TextDecoder();
    for await (const chunk of response.body) {
      const piece = decoder.decode(chunk as Uint8Array, { stream: true });
      if (onChunk === undefined) text += piece;
      else await onChunk(piece);
    }
  } catch (error) {
    throw new FailureError(noResponse(error, url.host));
  }
  return text;
}
