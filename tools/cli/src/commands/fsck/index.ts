import { pause } from '@rfs/base/env';
import { FailureError, isFailure } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { activeHttpAddress, fetchErrorToRefusal, HttpClient, parseRemoteException } from '@rfs/client/http';
import { namenodesOf } from '@rfs/client/namenodes';
import { clientSettings } from '@rfs/client/settings';
import { javaClassOf } from '@rfs/protocol/exceptions';
import type { Command, CommandContext } from '../../contract/index.js';
import { clientConfig, resolveAuthorityAndPath, takeGenericOptions } from '../../hadoop/index.js';
import { errorMessageOf, reportCommandError, UsageError } from '../../options/index.js';
import { terminatedLines, trustedLines } from '../../terminal/index.js';
import { DfsAdminClient } from '../dfsadmin/connection.js';
import { EXIT_REFUSED } from '../dfsadmin/subcommand.js';
import { normalizePath } from '../fs/model/path.js';
import { FSCK_USAGE, parseFsckArgs } from './args.js';
import { listCorruptBlocks } from './corrupt-list.js';
import { fsckExitCodeOf, parseFsckOutput } from './parse-output.js';
import { FsckProgressLine } from './progress.js';

const FAILOVER_MS = 10_000;
const POLL_MS = 200;

/**
 * `rfs fsck`: it has HDFS's options and prints the namenode's text as it arrives. It also works with Apache's namenode.
 */
export const fsckCommand: Command = {
  async run(args, context) {
    const { terminal } = context;
    if (args.some((word) => ['-help', '--help', '-h'].includes(word))) {
      terminal.out(trustedLines(FSCK_USAGE));
      return 0;
    }
    try {
      return await runFsck(args, context);
    } catch (error) {
      reportCommandError('fsck', error, terminal);
      return EXIT_REFUSED;
    }
  },
};

async function runFsck(args: readonly string[], context: CommandContext, isRepeated = false): Promise<number> {
  const { terminal } = context;
  const generic = takeGenericOptions(args);
  const parsed = parseFsckArgs(generic.rest);
  if (parsed.salvage) return (await import('./salvage.js')).salvageFiles(parsed, generic, context);
  const json = parsed.json || generic.json;
  const { config, user, credentials, defaultFs } = clientConfig(generic, context);
  const home = `${clientSettings(config).homePrefix}/${user}`;
  const word = parsed.path ?? '/';
  const { authority, path: given } = resolveAuthorityAndPath(word, defaultFs, home);
  const path = normalizePath(given);
  const client = new HttpClient({ authority, config, user, credentials });
  const urlOfActive = async (): Promise<URL> => client.urlOf(await activeHttpAddress(authority, client), '/fsck');
  const url = await urlOfActive();
  // The configured HTTP address may belong to another filesystem, so the one in the path is asked first (DFSck.getResolvedPath).
  const admin = new DfsAdminClient(generic, context);
  const found = await admin
    .namenodesOf(authority)
    .attempt('getFileInfo', { src: path })
    .finally(() => admin.close());
  if (isFailure(found) || found.fs === undefined) {
    const missing = `File does not exist: ${word.startsWith('/') ? '' : `hdfs://${authority}`}${path}`;
    const error = new FailureError(isFailure(found) ? found : { code: 'FileNotFoundException', message: missing });
    const cause = `${javaClassOf(error.failure.code)}: ${errorMessageOf(error)}`;
    terminal.err(terminatedLines(['FileSystem is inaccessible due to:', cause, 'DFSck exiting.']));
    return isFailure(found) ? EXIT_REFUSED : 1;
  }
  url.search = new URLSearchParams([
    ['ugi', user],
    ...parsed.parameters.map(([name, value]) => [name, value]),
    ['path', path],
    // Only the namenode can tell the line feeds of its report from those in names.
    ...(terminal.isOutShown && !json ? [['rfsescape', '1']] : []),
  ] as [string, string][]).toString();
  if (!json) terminal.err(`Connecting to namenode via ${url}\n`);
  if (parsed.listCorrupt)
    return listCorruptBlocks(path, (cookie) => readFsckResponse(client, withCookie(url, cookie)), terminal, json);
  const progress = new FsckProgressLine(terminal, systemClock);
  let output = '';
  let hasMetDamage = false;
  await readFsckResponse(client, url, async (chunk) => {
    hasMetDamage ||= (output.slice(-StoreCorruption.MESSAGE_PREFIX.length) + chunk).includes(
      StoreCorruption.MESSAGE_PREFIX,
    );
    output = json ? output + chunk : keepLastLines(output + chunk);
    if (!json) {
      progress.clear();
      terminal.out(trustedLines(chunk));
      await terminal.taken();
    }
    progress.update(chunk);
  });
  progress.clear();
  // A namenode that meets damage fails the check, and hands over its leadership.
  const mayRepeat = !isRepeated && namenodesOf(authority, config).length > 1;
  if (mayRepeat && output.trimEnd().endsWith('FAILED') && (await hasFailedOver(url, urlOfActive, hasMetDamage))) {
    terminal.err(trustedLines('\nAnother namenode has become active, so the check begins again.\n'));
    return runFsck(args, context, true);
  }
  if (json) terminal.out(`${JSON.stringify(parseFsckOutput(path, output))}\n`);
  else if (!output.endsWith('\n')) terminal.out('\n');
  return fsckExitCodeOf(output);
}

/**
 * True if the active namenode is no longer the one at `used`. Waits for a while if none is active.
 * @param isExpected also wait while that one is still active, because it may not have begun its transfer yet
 */
async function hasFailedOver(used: URL, urlOfActive: () => Promise<URL>, isExpected: boolean): Promise<boolean> {
  for (const endMs = systemClock.monotonicMs() + FAILOVER_MS; systemClock.monotonicMs() < endMs;) {
    try {
      if ((await urlOfActive()).host !== used.host) return true;
      if (!isExpected) return false;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
    }
    await pause(systemClock, POLL_MS);
  }
  return false;
}

/** Only the last line is needed for the exit code, so the text before it is dropped. */
function keepLastLines(text: string): string {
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
async function readFsckResponse(
  client: HttpClient,
  url: URL,
  onChunk?: (piece: string) => Promise<void>,
): Promise<string> {
  let text = '';
  try {
    const response = await client.fetch(url);
    if (response.status === 401 || response.status === 403) {
      throw new FailureError(
        parseRemoteException(await response.text(), `${url.host} responded with status ${response.status}`),
      );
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
    throw new FailureError(fetchErrorToRefusal(error, url.host));
  }
  return text;
}
