import type { Codec } from '@rfs/base/bytes';
import type { CommandKind } from '../../generated/command.js';
import type { NamespaceOpContext } from '../batch/context.js';
import type { Refusal } from '../refusal.js';
import type { CommandFootprint } from './footprint.js';
import type { CachedReplyCodec, REPLY_NOT_CACHED } from './reply-codecs.js';

/** Everything that the namenode knows about one kind of command. `ops/index.ts` has the table of all kinds. */
export interface CommandDefinition<Message = unknown, Reply = unknown> {
  readonly codec: Codec<Message>;
  /**
   * Rejects out-of-range numbers that would be stored or summed. Other numbers need no range: those that are only
   * compared with existing ones (`fileId`), reduced to their valid bits (`mode`), or limited by the configuration.
   */
  ranges(message: Message): Refusal | undefined;
  footprint(message: Message): CommandFootprint;
  /** How the retry cache stores the reply. */
  readonly reply: CachedReplyCodec<Reply> | typeof REPLY_NOT_CACHED;
  /**
   * Executes the command. The function must check everything before it changes anything, and may only use the context
   * and the message. Afterwards, the context is reused for another command.
   */
  apply(context: NamespaceOpContext, message: Message): Reply | Refusal;
  /**
   * Permissions are checked even if dfs.permissions.enabled is false. Otherwise any user could take over files before
   * permissions are enabled again.
   */
  readonly alwaysChecksPermissions?: true;
  /** The kind under which the retry cache stores the command, if that differs from the command's own kind. */
  cachedAs?(message: Message): CommandKind | undefined;
}

/** Declares a kind of command. The codec gives all functions their type of message. */
export function defineCommand<Message, Reply>(
  declaration: CommandDefinition<NoInfer<Message>, Reply> & { readonly codec: Codec<Message> },
): CommandDefinition<Message, Reply> {
  return declaration;
}
