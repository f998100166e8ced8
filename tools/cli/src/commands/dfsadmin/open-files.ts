import { pushAll } from '@rfs/base/collections';
import { FailureError } from '@rfs/base/failure';
import { type OpenFilesBatchResponseProto, OpenFilesTypeProto } from '@rfs/protocol/messages';
import { parsePathUri, toAbsolutePath } from '../fs/model/path.js';
import type { DfsAdminClient } from './connection.js';
import type { DfsAdminSubcommand } from './subcommand.js';
import { popFlag, popOptionValue } from './text/args.js';

const COLUMN = 20;
type OpenFile = Omit<OpenFilesBatchResponseProto, 'id'>;

/** The first line of HDFS's table (`DFSAdmin.printOpenFiles`). */
export const OPEN_FILES_HEADER = row('Client Host', 'Client Name', 'Open File Path');

export const listOpenFilesSubcommand: DfsAdminSubcommand = {
  usage: '-listOpenFiles [-blockingDecommission] [-path <path>]',
  help: 'Lists the files that are being written, and their clients. With -path, only those whose path starts with it.',
  arity: [0, 3],
  async run(given, { namenodes, systems }, terminal, json) {
    const args = [...given];
    const blocking = popFlag(args, '-blockingDecommission');
    const under = popOptionValue(args, '-path')?.trim() || '/';
    const types = [blocking ? OpenFilesTypeProto.BLOCKING_DECOMMISSION : OpenFilesTypeProto.ALL_OPEN_FILES];
    const files: OpenFile[] = [];
    if (!json) terminal.out(OPEN_FILES_HEADER);
    try {
      for await (const page of pages({ namenodes, systems }, types, under)) {
        if (json) {
          pushAll(
            files,
            page.map(({ path, clientName, clientMachine }) => ({ path, clientName, clientMachine })),
          );
          continue;
        }
        terminal.out(formatOpenFileRows(page));
        await terminal.taken();
      }
    } catch (error) {
      if (error instanceof FailureError) terminal.err('List open files failed.\n');
      throw error;
    }
    if (json) terminal.out(`${JSON.stringify({ files })}\n`);
    return 0;
  },
};

async function* pages(
  { namenodes, systems }: Pick<DfsAdminClient, 'namenodes' | 'systems'>,
  types: OpenFilesTypeProto[],
  under: string,
): AsyncGenerator<OpenFilesBatchResponseProto[]> {
  const path = toAbsolutePath(parsePathUri(under).path, systems.default.workingDirectory);
  let id = 0;
  for (let hasMore = true; hasMore;) {
    const page = await namenodes.call('listOpenFiles', { id, types, path });
    yield page.entries;
    id = page.entries.at(-1)?.id ?? id;
    hasMore = page.hasMore && page.entries.length > 0;
  }
}

/** The rows of the table. */
export function formatOpenFileRows(files: readonly OpenFile[]): string[] {
  return files.map(({ clientMachine, clientName, path }) => row(clientMachine, clientName, path.padStart(COLUMN)));
}

function row(host: string, name: string, path: string): string {
  return `${host.padEnd(COLUMN)}\t${name.padEnd(COLUMN)}\t${path}\n`;
}
