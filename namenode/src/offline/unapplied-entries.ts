// The way out of a log entry that crashes every namenode (docs/recover/disaster-recovery.md).

import type { Config } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { escapeLine } from '@rfs/base/text';
import { type LogEntry, LogEntryKind } from '../consensus/raft/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { CommandKind, decodeCommand } from '../namespace/index.js';
import { openExistingNameDirectories } from '../storage/index.js';
import { openSourceStore, withJournal } from './copy-state.js';
import { journalBatches, openFullyReplayedNamespace, removeLocalStoreCopy } from './replayed-namespace.js';
import { withStoppedNamenode } from './stopped-node.js';

const COMMAND_NAMES = new Map(Object.entries(CommandKind).map(([name, kind]) => [kind, name]));

/** Receives the description of one log entry, and resolves when that is written. */
type PrintEntry = (line: string) => Promise<void>;

/**
 * Applies the entries that the store of a stopped namenode lacks to a copy of it. Each entry is printed first, so the
 * last line names the entry that throws, hangs or ends the process.
 */
export function traceUnappliedEntries(config: Config, env: OfflineCommandEnv, print: PrintEntry): Promise<void> {
  return withStoppedNamenode(config, env, async (lifecycle) => {
    const directories = await openExistingNameDirectories(config, env, lifecycle);
    await openFullyReplayedNamespace(config, env, directories, lifecycle, (entry) => print(describeEntry(entry)));
  });
}

/** Prints the entries of a stopped namenode from `from` on. Throws StartRefused unless they can be discarded. */
export function listDiscardableEntries(
  config: Config,
  env: OfflineCommandEnv,
  from: LogIndex,
  print: PrintEntry,
): Promise<void> {
  return withStoppedNamenode(config, env, async (lifecycle) => {
    const directories = await openExistingNameDirectories(config, env, lifecycle);
    // A trace that has crashed has left its copy behind.
    removeLocalStoreCopy(directories.first);
    const { index } = (await openSourceStore(config, env, directories, lifecycle)).source.position;
    await withJournal(env, directories.journal, async (journal) => {
      if (from <= Math.max(1, index))
        throw new StartRefused(
          `the namespace in ${directories.first} already contains entry ${from}. Use a namenode whose store is older, or "rfs restore FILE"`,
        );
      // An interrupted run may have discarded the entries already.
      if (from > journal.lastIndex + 1)
        throw new StartRefused(
          `the journal in ${directories.journal} ends with entry ${journal.lastIndex}. Use a namenode that has all entries before ${from}`,
        );
      for (const entries of journalBatches(journal, from)) await print(entries.map(describeEntry).join('\n'));
    });
  });
}

/** Of a command's fields, only the paths are shown, because others may be secret. */
function describeEntry({ index, kind, data }: LogEntry): string {
  if (kind === LogEntryKind.noop) return `${index} (election)`;
  if (kind === LogEntryKind.membership) return `${index} (membership)`;
  try {
    const { kind: command, header, message } = decodeCommand(data);
    const paths = Object.values(message as object)
      .flat()
      .filter((value) => typeof value === 'string' && value.startsWith('/'))
      .map((path) => JSON.stringify(path));
    return [
      index,
      new Date(header.timeMs).toJSON(),
      escapeLine(header.user || '-'),
      COMMAND_NAMES.get(command),
      ...paths,
    ].join(' ');
  } catch (error) {
    return `${index} (cannot be decoded: ${(error as Error).message})`;
  }
}
