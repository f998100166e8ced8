import { DfsUndelete } from '@rfs/client/dfs';
import { terminatedLines } from '../../terminal/index.js';
import { DELETED_ENTRIES_HEADER, formatDeletedEntry } from '../fs/format/deleted.js';
import { type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';

export const listDeletedSubcommand: DfsAdminSubcommand = {
  usage: '-listDeleted <path>',
  help: 'Lists the deleted entries at or below a path that can be undeleted, newest first (beta). The path need not exist.',
  arity: [1, 1],
  async run([word], admin, terminal, json) {
    const { calls, path } = admin.at(word as string);
    const { entries, hasMore } = await calls.call('rfsFindDeleted', { src: path });
    const lines = [
      DELETED_ENTRIES_HEADER,
      ...entries.map(formatDeletedEntry),
      ...(hasMore ? ['The list is truncated. Specify a longer path.'] : []),
    ];
    return printJsonOrText(terminal, json, { entries, hasMore }, terminatedLines(lines));
  },
};

export const purgeDeletedSubcommand: DfsAdminSubcommand = {
  usage: '-purgeDeleted <path>',
  help: 'Permanently removes the deleted entries at or below a path and frees their space (beta). They can no longer be undeleted.',
  arity: [1, 1],
  async run([word], admin, terminal, json) {
    const { calls, path } = admin.at(word as string);
    const purged = await new DfsUndelete(calls).purge(path);
    return printJsonOrText(
      terminal,
      json,
      { path, purged },
      `Purged ${purged} deleted ${purged === 1 ? 'entry' : 'entries'} of ${path}\n`,
    );
  },
};
