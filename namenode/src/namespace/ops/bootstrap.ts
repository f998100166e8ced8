import { assert } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import {
  BootstrapCommand,
  CommandKind,
  ConfigureCommand,
  RaiseVersionCommand,
  SetSafeModeCommand,
  SkipIdsCommand,
} from '../../generated/command.js';
import type { OpContext } from '../batch/context.js';
import { command } from '../commands/command.js';
import { NO_INODE } from '../commands/footprint.js';
import { ecPolicyNameRange, limitRange, NO_RANGES, range } from '../commands/ranges.js';
import { BOOLEAN, NOT_CACHED } from '../commands/replies.js';
import { Directory } from '../inodes/inode.js';
import { Federation } from '../mounts/federation.js';
import { MetaRow } from '../rows/keys.js';
import { encodeLimits, limitsOf } from '../rows/limits.js';
import { encodeIdentity, type IdentityRow } from '../rows/records.js';
import { FIRST_VERSION } from '../rows/versions.js';
import { skipLostNumbers } from './restore.js';

/** The limit leaves enough ids for all future blocks, including block groups, which take 16 ids each. */
const skippedRange = range('number of skipped ids', 0, 2 ** 48);
const sizeRange = range('limit', 0, Number.MAX_SAFE_INTEGER, 'IllegalArgumentException');

export const bootstrapCommands = {
  [CommandKind.BOOTSTRAP]: command({
    codec: BootstrapCommand,
    ranges: NO_RANGES,
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: bootstrap,
  }),
  [CommandKind.RAISE_VERSION]: command({
    codec: RaiseVersionCommand,
    ranges: NO_RANGES,
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: raiseVersion,
  }),
  [CommandKind.SKIP_IDS]: command({
    codec: SkipIdsCommand,
    ranges: (c) => skippedRange(c.lastBlockId) ?? skippedRange(c.lastStamp),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: skipIds,
  }),
  [CommandKind.CONFIGURE]: command({
    codec: ConfigureCommand,
    ranges: (c) =>
      limitRange(c.maxComponentLengthBytes) ??
      limitRange(c.maxDirectoryItems) ??
      sizeRange(c.minBlockSizeBytes) ??
      limitRange(c.maxBlocksPerFile) ??
      limitRange(c.minReplication) ??
      limitRange(c.maxReplication) ??
      sizeRange(c.accessTimePrecisionMs) ??
      sizeRange(c.eventBytes ?? 0) ??
      sizeRange(c.eventMs ?? 0) ??
      sizeRange(c.deleteRetentionMs ?? 0) ??
      ecPolicyNameRange(c.defaultEcPolicy?.length ?? 0),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: configure,
  }),
  [CommandKind.SET_SAFE_MODE]: command({
    codec: SetSafeModeCommand,
    ranges: (c) => sizeRange(c.restore?.backupMs ?? 0),
    footprint: () => NO_INODE,
    reply: BOOLEAN,
    apply: setSafeMode,
  }),
};

/** Creates the filesystem, with its permanent identity and its root. This is the first entry of every log. */
function bootstrap(context: OpContext, command: BootstrapCommand): IdentityRow {
  const { view } = context;
  assert(view.identity === undefined, 'a second bootstrap in the log');
  const identity: IdentityRow = {
    clusterId: command.clusterId,
    namespaceId: command.namespaceId,
    blockPoolId: command.blockPoolId,
    creationTimeMs: command.creationTimeMs,
    ...(command.cTime !== undefined && { cTime: command.cTime }),
  };
  view.identity = identity;
  raiseVersion(context, { version: command.version ?? FIRST_VERSION });
  view.feed.start();
  const row = new ByteWriter(256);
  encodeIdentity(row, identity);
  view.writer.put(view.tree.keys.meta(MetaRow.IDENTITY), row.written());
  const owner = view.intern(command.rootOwner);
  const group = view.intern(command.rootGroup);
  view.makeRoot(new Directory(ROOT_INODE_ID, null, '', command.rootMode, owner, group, view.state.timeMs));
  if (command.nameservice !== undefined) view.setFederation(Federation.empty(command.nameservice));
  return identity;
}

/**
 * Raises the log version, whose rules apply from the next command on. Returns the resulting version, which never
 * decreases.
 */
function raiseVersion({ view, release }: OpContext, { version }: RaiseVersionCommand): number {
  const { newestVersion } = release;
  if (version > newestVersion) throw new NewerRelease(`The log has version ${version} from here on`, newestVersion);
  if (version > view.state.version) {
    view.state.version = version;
    view.changes++;
  }
  return view.state.version;
}

/** Advances the counters, so that new blocks get ids and generation stamps above the command's values. */
function skipIds({ view }: OpContext, { lastBlockId, lastStamp, releasesSkippedStamps }: SkipIdsCommand): true {
  const { state } = view;
  if (releasesSkippedStamps === true) state.skippedStamps = [];
  state.lastBlockId = Math.max(state.lastBlockId, lastBlockId);
  state.lastStamp = Math.max(state.lastStamp, lastStamp);
  view.changes++;
  return true;
}

/** Sets the limits for the operations from the next command on. */
function configure({ view }: OpContext, command: ConfigureCommand): true {
  view.limits = limitsOf(command);
  const row = new ByteWriter(64);
  encodeLimits(row, view.limits);
  view.writer.put(view.tree.keys.meta(MetaRow.LIMITS), row.written());
  view.changes++;
  return true;
}

/** Turns manual safe mode on or off. Returns whether it is on now. */
function setSafeMode({ view }: OpContext, command: SetSafeModeCommand): boolean {
  view.state.safeMode = command.on;
  view.state.isRestorePending = command.on && (view.state.isRestorePending || command.restore !== undefined);
  if (!command.on) view.state.exitCount++;
  if (command.isForced === true) view.state.forcedExitCount++;
  if (command.restore !== undefined) skipLostNumbers(view.state, command.restore.backupMs ?? view.previousTimeMs);
  view.changes++;
  return command.on;
}
