import { type LogEntry, LogEntryKind } from '@rfs/namenode/consensus/raft';
import { CommandKind, type CommandMessage, type DecodedCommand } from '@rfs/namenode/namespace';
import { decodeLoggedChange, reencodeCommand } from '../model/commands.js';
import { splitPathComponents } from '../model/model-files.js';
import type { SimMember } from '../world/types.js';

/** Carries out a concat only when this replica has the directory in memory. */
export function concatOnlyIfCachedBug(entries: readonly LogEntry[], member: SimMember): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.CONCAT) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.CONCAT>;
    if (isCached(member, message.target)) return entry;
    return { ...entry, data: reencodeCommand(command, { ...message, sources: [] }) };
  });
}

/** Checks permissions only in directories that this replica has in memory. */
export function skipUncachedPermissionsBug(entries: readonly LogEntry[], member: SimMember): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    const { path } = command.message as { readonly path?: string };
    if (path === undefined || isCached(member, path)) return entry;
    const trusted: DecodedCommand = { ...command, header: { ...command.header, superuser: true } };
    return { ...entry, data: reencodeCommand(trusted, command.message) };
  });
}

function isCached({ running }: SimMember, path: string): boolean {
  let at = running?.machine.tree.root();
  for (const name of splitPathComponents(path).slice(0, -1)) at = at?.children.get(name);
  return at !== undefined;
}
