import { HdfsFileStatusProto_FileType as FileType, type RfsDeletedProto } from '@rfs/protocol/messages';
import { formatLocalDateTime } from './time.js';

export const DELETED_ENTRIES_HEADER = row('ID', 'WHEN', 'HOW', 'BY', 'BYTES', 'KEPT UNTIL', 'PATH');

/** One line about an entry that can be undeleted. */
export function formatDeletedEntry(entry: RfsDeletedProto): string {
  const { fileId, deletedMs, ageMs, remainingMs, user, lengthBytes = '-', nameservice } = entry;
  const path =
    entry.path + (entry.fileType === FileType.IS_DIR ? '/' : '') + (nameservice ? ` (in ${nameservice})` : '');
  const [when, until] = [deletedMs, deletedMs + ageMs + remainingMs].map(formatLocalDateTime) as [string, string];
  return row(`${fileId}`, when, entry.isReplaced ? 'replaced' : 'deleted', user, `${lengthBytes}`, until, path);
}

function row(id: string, when: string, how: string, by: string, bytes: string, until: string, path: string): string {
  return [
    id.padStart(10),
    when.padEnd(16),
    how.padEnd(8),
    by.padEnd(10),
    bytes.padStart(13),
    until.padEnd(16),
    path,
  ].join('  ');
}
