import { ByteReader, ByteWriter, type Codec } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import * as messages from '../../generated/command.js';
import { CommandKind, type CommandOrigin, decodeCommandOrigin, encodeCommandOrigin } from '../../generated/command.js';
import * as mounts from '../../generated/mounts.js';
import type { Refusal } from '../refusal.js';
import { FIRST_VERSION, NEWEST_VERSION, type Release } from '../rows/versions.js';
import { type Origin, Origins } from './origins.js';

/** The message type of each kind of command. */
const commandCodecs = {
  [CommandKind.BOOTSTRAP]: messages.BootstrapCommand,
  [CommandKind.CONFIGURE]: messages.ConfigureCommand,
  [CommandKind.SET_SAFE_MODE]: messages.SetSafeModeCommand,
  [CommandKind.PURGE]: messages.PurgeCommand,
  [CommandKind.RAISE_VERSION]: messages.RaiseVersionCommand,
  [CommandKind.SKIP_IDS]: messages.SkipIdsCommand,
  [CommandKind.MKDIRS]: messages.MkdirsCommand,
  [CommandKind.CREATE]: messages.CreateCommand,
  [CommandKind.APPEND]: messages.AppendCommand,
  [CommandKind.TRUNCATE]: messages.TruncateCommand,
  [CommandKind.CONCAT]: messages.ConcatCommand,
  [CommandKind.RENAME]: messages.RenameCommand,
  [CommandKind.RENAME2]: messages.Rename2Command,
  [CommandKind.DELETE]: messages.DeleteCommand,
  [CommandKind.SET_PERMISSION]: messages.SetPermissionCommand,
  [CommandKind.SET_OWNER]: messages.SetOwnerCommand,
  [CommandKind.SET_REPLICATION]: messages.SetReplicationCommand,
  [CommandKind.SET_TIMES]: messages.SetTimesCommand,
  [CommandKind.TOUCH_ACCESS_TIMES]: messages.TouchAccessTimesCommand,
  [CommandKind.SET_QUOTA]: messages.SetQuotaCommand,
  [CommandKind.SET_STORAGE_POLICY]: messages.SetStoragePolicyCommand,
  [CommandKind.CHANGE_ACL]: messages.ChangeAclCommand,
  [CommandKind.SET_XATTR]: messages.SetXAttrCommand,
  [CommandKind.REMOVE_XATTR]: messages.RemoveXAttrCommand,
  [CommandKind.CREATE_SYMLINK]: messages.CreateSymlinkCommand,
  [CommandKind.ALLOW_SNAPSHOT]: messages.AllowSnapshotCommand,
  [CommandKind.DISALLOW_SNAPSHOT]: messages.DisallowSnapshotCommand,
  [CommandKind.CREATE_SNAPSHOT]: messages.CreateSnapshotCommand,
  [CommandKind.RENAME_SNAPSHOT]: messages.RenameSnapshotCommand,
  [CommandKind.DELETE_SNAPSHOT]: messages.DeleteSnapshotCommand,
  [CommandKind.ISSUE_TOKEN]: messages.IssueTokenCommand,
  [CommandKind.RENEW_TOKEN]: messages.RenewTokenCommand,
  [CommandKind.CANCEL_TOKEN]: messages.CancelTokenCommand,
  [CommandKind.REVOKE_TOKENS]: messages.RevokeTokensCommand,
  [CommandKind.CREATE_S3_KEY]: messages.CreateS3KeyCommand,
  [CommandKind.REVOKE_S3_KEY]: messages.RevokeS3KeyCommand,
  [CommandKind.CREATE_ENCRYPTION_ZONE]: messages.CreateEncryptionZoneCommand,
  [CommandKind.START_REENCRYPTION]: messages.StartReencryptionCommand,
  [CommandKind.CANCEL_REENCRYPTION]: messages.CancelReencryptionCommand,
  [CommandKind.REENCRYPT_FILES]: messages.ReencryptFilesCommand,
  [CommandKind.ADD_EC_POLICIES]: messages.AddEcPoliciesCommand,
  [CommandKind.SET_EC_POLICY_STATE]: messages.SetEcPolicyStateCommand,
  [CommandKind.SET_EC_POLICY]: messages.SetEcPolicyCommand,
  [CommandKind.SWAP_BLOCKS]: messages.SwapBlocksCommand,
  [CommandKind.ADD_BLOCK]: messages.AddBlockCommand,
  [CommandKind.ABANDON_BLOCK]: messages.AbandonBlockCommand,
  [CommandKind.COMPLETE]: messages.CompleteCommand,
  [CommandKind.FSYNC]: messages.FsyncCommand,
  [CommandKind.UPDATE_BLOCK_FOR_PIPELINE]: messages.UpdateBlockForPipelineCommand,
  [CommandKind.UPDATE_PIPELINE]: messages.UpdatePipelineCommand,
  [CommandKind.RELEASE_LEASE]: messages.ReleaseLeaseCommand,
  [CommandKind.COMMIT_BLOCK_SYNCHRONIZATION]: messages.CommitBlockSynchronizationCommand,
  [CommandKind.PREPARE]: mounts.PrepareCommand,
  [CommandKind.DECIDE]: mounts.DecideCommand,
  [CommandKind.INSTALL_TABLE]: mounts.InstallTableCommand,
  [CommandKind.IMPORT_PAGE]: mounts.ImportPageCommand,
  [CommandKind.ABORT_IMPORT]: mounts.AbortImportCommand,
} as const satisfies Record<CommandKind, { readonly name: string }>;

type MessageIn<C> = C extends Codec<infer Message> ? Message : never;

/** The message type of a kind of command. */
export type CommandMessage<K extends CommandKind> = MessageIn<(typeof commandCodecs)[K]>;

/** What every command has in addition to its message. */
export interface CommandHeader extends CommandOrigin {
  readonly timeMs: number;
  /** 16 bytes; undefined when the retry cache does not apply to the command. */
  readonly clientId?: Uint8Array | undefined;
  readonly callId?: number | undefined;
}

const CLIENT_ID_BYTES = 16;
const NO_CALL = -1;

/**
 * Commands share memory in pieces of this size. Their lifetimes are similar, and separate memory for each one would be
 * expensive.
 */
const PIECE_BYTES = 32_768;
/** A piece with less free space than this counts as full. */
const SPARE_BYTES = 1024;

/** Encodes the data of log entries. */
export class CommandEncoder {
  private readonly writer = new ByteWriter(PIECE_BYTES);
  private readonly originWriter = new ByteWriter(256);
  private lastOrigin: CommandHeader | null = null;
  private originBytes: Uint8Array = new Uint8Array(0);

  /** Returns the data of an entry. Its memory is never written again. */
  encode<K extends CommandKind>(kind: K, header: CommandHeader, message: CommandMessage<K>): Uint8Array {
    const { writer } = this;
    const { clientId, callId = NO_CALL } = header;
    if (writer.offset > PIECE_BYTES - SPARE_BYTES) writer.take(PIECE_BYTES);
    const start = writer.offset;
    writer.varint32(kind);
    writer.bytes(this.originAndTime(header));
    if (clientId !== undefined && clientId.length === CLIENT_ID_BYTES && callId >= 0) {
      writer.zigzag32(callId);
      writer.bytes(clientId);
    } else writer.zigzag32(NO_CALL);
    (commandCodecs[kind] as unknown as Codec<CommandMessage<K>>).encode(writer, message);
    return writer.buffer.subarray(start, writer.offset);
  }

  /** PERF: the same client often makes many calls in a row, so the last origin is reused. */
  private originAndTime(origin: CommandHeader): Uint8Array {
    const last = this.lastOrigin;
    if (
      last === null ||
      last.timeMs !== origin.timeMs ||
      last.user !== origin.user ||
      last.groups !== origin.groups ||
      last.superuser !== origin.superuser ||
      last.clientMachine !== origin.clientMachine ||
      last.attempt !== origin.attempt
    ) {
      const writer = this.originWriter;
      writer.reset();
      const at = writer.beginDelimited();
      encodeCommandOrigin(writer, origin);
      writer.endDelimited(at);
      writer.varint64(origin.timeMs);
      this.originBytes = writer.written();
      this.lastOrigin = origin;
    }
    return this.originBytes;
  }
}

/** Decodes the data of log entries, one after another. Each entry overwrites the one before. */
export class CommandReader {
  kind: CommandKind = CommandKind.BOOTSTRAP;
  origin!: Origin;
  timeMs = 0;
  /** -1 means that the retry cache does not apply to the command. */
  callId = NO_CALL;
  /** The position of the client id, which has 16 bytes. Not valid without a call id. */
  clientIdAt = 0;
  message: unknown = undefined;
  private readonly origins = new Origins();
  private readonly reader = new ByteReader(new Uint8Array(0));

  read(data: Uint8Array): void {
    const { reader } = this;
    reader.reset(data);
    this.kind = reader.varint32() as CommandKind;
    const originEnd = reader.delimitedEnd();
    this.origin = this.origins.read(reader.buffer, reader.offset, originEnd);
    reader.offset = originEnd;
    this.timeMs = reader.varint64();
    this.callId = reader.zigzag32();
    this.clientIdAt = reader.offset;
    if (this.callId !== NO_CALL) reader.skip(CLIENT_ID_BYTES);
    this.message = codecOf(this.kind).decode(reader, data.length);
  }

  /** Removes the cached origins. */
  clear(): void {
    this.origins.clear();
  }
}

/** A decoded log entry. */
export interface DecodedCommand {
  readonly kind: CommandKind;
  readonly header: CommandHeader;
  readonly message: unknown;
}

/** Decodes a whole entry, for tools that inspect a log. */
export function decodeCommand(data: Uint8Array): DecodedCommand {
  const reader = new ByteReader(data);
  const kind = reader.varint32() as CommandKind;
  const origin = decodeCommandOrigin(reader, reader.delimitedEnd());
  const timeMs = reader.varint64();
  const callId = reader.zigzag32();
  const clientId = callId === NO_CALL ? undefined : reader.bytesCopy(CLIENT_ID_BYTES);
  return { kind, header: { ...origin, timeMs, callId, clientId }, message: codecOf(kind).decode(reader, data.length) };
}

function codecOf(kind: CommandKind): Codec<unknown> {
  const codec = commandCodecs[kind] as unknown as Codec<unknown> | undefined;
  if (codec === undefined) throw new NewerRelease(`The log has a command of the unknown kind ${kind}`, NEWEST_VERSION);
  return codec;
}

/**
 * Refuses a command that the log's `version` does not have yet, because older releases would stop at it. Clients try
 * again until all members are upgraded.
 */
export function checkSince(kind: CommandKind, version: number, { since }: Release): Refusal | undefined {
  if ((since[kind] ?? FIRST_VERSION) <= version) return undefined;
  return failure('RetriableException', 'Some namenodes have an older release that does not support this call');
}
