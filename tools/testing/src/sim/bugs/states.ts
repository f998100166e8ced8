import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { EntryKind, type LogEntry } from '@rfs/namenode/consensus/raft';
import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { VerifiedStore } from '@rfs/namenode/store';
import { RfsPublishModeProto } from '@rfs/protocol/messages';
import type { ImageStore } from '../members/image-store.js';
import { copyOnWriteOf, feedOf } from '../members/inside.js';
import { decodeChange, encodeAgain } from '../model/commands.js';
import type { SimMember } from '../world/types.js';

/** When it applies a complete, checks with the local clock whether the writer’s lease has expired. */
export function expireByClock(entries: readonly LogEntry[], member: SimMember): readonly LogEntry[] {
  const now = member.running?.process.nowMs() ?? 0;
  return entries.map((entry) =>
    rewritten(entry, (message, timeMs) => (now - timeMs > LEASE_MS ? { ...message, clientName: 'nobody' } : message)),
  );
}

const LEASE_MS = 3000;

/** When it applies a complete, uses what datanodes have reported to this replica. */
export function askBlockMap(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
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
  if (entry.kind !== EntryKind.normal) return entry;
  const { command } = decodeChange(entry.data);
  if (command.kind !== CommandKind.COMPLETE) return entry;
  const message = change(command.message as Complete, command.header.timeMs);
  return message === command.message ? entry : { ...entry, data: encodeAgain(command, message) };
}

/** Applies a quota for one storage type as a quota for all storage types. */
export function limitAllTypes(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    if (command.kind !== CommandKind.SET_QUOTA) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.SET_QUOTA>;
    return { ...entry, data: encodeAgain(command, { ...message, storageType: undefined }) };
  });
}

/** Reads the protected directories from the member's own configuration instead of the log. */
export function protectByFile(entries: readonly LogEntry[], { world }: SimMember): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    if (command.kind !== CommandKind.CONFIGURE) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.CONFIGURE>;
    return { ...entry, data: encodeAgain(command, { ...message, ...world.operator.settings }) };
  });
}

/** The keys of the retry cache’s rows begin with this byte (docs/reference/formats/store.md). */
const RETRY_ROWS = 0x15;

export function forgetRetries(copy: ImageStore): ImageStore {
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
export function forgetAttempts(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    const first = { ...command, header: { ...command.header, attempt: undefined } };
    return { ...entry, data: encodeAgain(first, command.message) };
  });
}

/** Keeps no old rows for snapshots, so they show the present state. */
export function keepNothing(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) copyOnWriteOf(running.machine).preserve = () => undefined;
  return entries;
}

/** Removes the blocks of a deleted file although a snapshot has them. */
export function keepNoBlocks(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) copyOnWriteOf(running.machine).preserveRemovedBlock = () => false;
  return entries;
}

/** Tells those who follow the changes nothing about renames. */
export function hideRenames(entries: readonly LogEntry[], { running }: SimMember): readonly LogEntry[] {
  if (running !== undefined) feedOf(running.machine).renamed = () => {};
  return entries;
}

/** Publishes new content by a rename, so that the file loses its inode id and its attributes. */
export function publishByRename(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    if (command.kind !== CommandKind.PUBLISH) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.PUBLISH>;
    return {
      ...entry,
      data: encodeAgain(command, { ...message, mode: Math.min(message.mode, RfsPublishModeProto.REPLACE_FILE) }),
    };
  });
}

/** Records the progress of a re-encryption, but gives its files no new EDEKs. */
export function skipReencryption(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    if (command.kind !== CommandKind.REENCRYPT_FILES) return entry;
    const message = command.message as CommandMessage<typeof CommandKind.REENCRYPT_FILES>;
    return { ...entry, data: encodeAgain(command, { ...message, files: [] }) };
  });
}

/** Lets every user undelete as a superuser. */
export function undeleteForAnybody(entries: readonly LogEntry[]): readonly LogEntry[] {
  return entries.map((entry) => {
    if (entry.kind !== EntryKind.normal) return entry;
    const { command } = decodeChange(entry.data);
    if (command.kind !== CommandKind.UNDELETE) return entry;
    const trusted = { ...command, header: { ...command.header, superuser: true } };
    return { ...entry, data: encodeAgain(trusted, command.message) };
  });
}

/** Does not read the access policies from the store at a start. */
export function forgetPolicies({ running }: SimMember): void {
  if (running !== undefined) running.machine.tree.authorizer = undefined;
}
