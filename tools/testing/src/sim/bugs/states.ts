import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type LogEntry, LogEntryKind } from '@rfs/namenode/consensus/raft';
import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { VerifiedStore } from '@rfs/namenode/store';
import { RfsPublishModeProto } from '@rfs/protocol/messages';
import type { HashedMemoryStore } from '../members/hashed-store.js';
import { changeFeedOf, snapshotCopyOnWriteOf } from '../members/internals.js';
import { decodeLoggedChange, reencodeCommand } from '../model/commands.js';
import type { SimMember } from '../world/types.js';

/** When it applies a complete, checks with the local clock whether the writer’s lease has expired. */
export function expireLeaseByLocalClockBug(entries: readonly LogEntry[], member: SimMember): readonly LogEntry[] {
  const now = member.running?.process.nowMs() ?? 0;
  return entries.map((entry) =>
    rewritten(entry, (message, timeMs) => (now - timeMs > LEASE_MS ? { ...message, clientName: 'nobody' } : message)),
  );
}

const LEASE_MS = 3000;

/** When it applies a complete, uses what datanodes have reported to this replica. */
export function readBlockMapInApplyBug(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return entries;
  return entries.map((entry) =>
    rewritten(entry, (message) => ({
      ...message,
      minimal: (message.last === undefined ? [] : [message.last]).filter(({ blockId, stamp, lengthBytes }) =>
        blocks.isMinimallyReplicated(blockId as BlockId, stamp as GenerationStamp, lengthBytes ?? 0),
      ),
    })),
  );
}

type Complete = CommandMessage<typeof CommandKind.COMPLETE>;

/** If the entry is a complete, returns it with a changed message. `change` gets the leader’s time. */
function rewritten(entry: LogEntry, change: (message: Complete, timeMs: number) => Complete): LogEntry {
  if (entry.kind !== LogEntryKind.normal) return entry;
  const { command } = decodeLoggedChange(entry.data);
  if (command.kind !== CommandKind.COMPLETE) return entry;
  const message = change(command.message as Complete, command.header.timeMs);
  return message === command.message ? entry : { ...entry, data: reencodeCommand(command, message) };
}

/** Applies a quota for one storage type as a quota for all storage types. */
export function quotaOnAllStorageTypesBug(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.SET_QUOTA) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.SET_QUOTA>;
    return { ...entry, data: reencodeCommand(command, { ...message, storageType: undefined }) };
  });
}

/** Reads the protected directories from the member's own configuration instead of the log. */
export function localProtectedDirectoriesBug(entries: readonly LogEntry[], { world }: SimMember): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.CONFIGURE) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.CONFIGURE>;
    return { ...entry, data: reencodeCommand(command, { ...message, ...world.operator.settings }) };
  });
}

/** The keys of the retry cache’s rows begin with this byte (docs/contributing/formats/store.md). */
const RETRY_ROWS = 0x15;

export function dropRetryCacheBug(copy: HashedMemoryStore): HashedMemoryStore {
  const keys: Uint8Array[] = [];
  copy.range(Uint8Array.of(RETRY_ROWS), Uint8Array.of(RETRY_ROWS + 1), (key) => {
    keys.push(Uint8Array.from(key));
    return true;
  });
  new VerifiedStore(copy).write((writer) => {
    for (const key of keys) writer.delete(key);
  });
  return copy;
}

/** Treats each attempt of a call like the first one, so it is not stored that a later attempt has come first. */
export function ignoreRetryCountBug(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    const first = { ...command, header: { ...command.header, attempt: undefined } };
    return { ...entry, data: reencodeCommand(first, command.message) };
  });
}

/** Keeps no old rows for snapshots, so they show the present state. */
export function skipSnapshotCopyOnWriteBug(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) snapshotCopyOnWriteOf(running.machine).preserve = () => undefined;
  return entries;
}

/** Removes the blocks of a deleted file although a snapshot has them. */
export function deleteSnapshotBlocksBug(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) snapshotCopyOnWriteOf(running.machine).preserveRemovedBlock = () => false;
  return entries;
}

/** Tells those who follow the changes nothing about renames. */
export function omitRenameEventsBug(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) changeFeedOf(running.machine).renamed = () => {};
  return entries;
}

/** Publishes new content by a rename, so that the file loses its inode id and its attributes. */
export function publishByRenameBug(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.PUBLISH) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.PUBLISH>;
    return {
      ...entry,
      data: reencodeCommand(command, { ...message, mode: Math.min(message.mode, RfsPublishModeProto.REPLACE_FILE) }),
    };
  });
}

/** Records the progress of a re-encryption, but gives its files no new EDEKs. */
export function skipReencryptionBug(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.REENCRYPT_FILES) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.REENCRYPT_FILES>;
    return { ...entry, data: reencodeCommand(command, { ...message, files: [] }) };
  });
}

/** Lets every user undelete as a superuser. */
export function undeleteForAnybodyBug(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== LogEntryKind.normal) return entry;
    const { command } = decodeLoggedChange(entry.data);
    if (command.kind !== CommandKind.UNDELETE) return entry;
    const trusted = { ...command, header: { ...command.header, superuser: true } };
    return { ...entry, data: reencodeCommand(trusted, command.message) };
  });
}

/** Does not read the access policies from the store at a start. */
export function forgetAccessPoliciesOnStartBug({ running }: SimMember): void {
  if (running !== undefined) running.machine.tree.authorizer = undefined;
}
