import { assert } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import type {
  BootstrapCommand,
  ConfigureCommand,
  RaiseVersionCommand,
  SetSafeModeCommand,
  SkipIdsCommand,
} from '../../generated/command.js';
import type { OpContext } from '../batch/context.js';
import { Directory } from '../inodes/inode.js';
import { Federation } from '../mounts/federation.js';
import { MetaRow } from '../rows/keys.js';
import { encodeLimits, limitsOf } from '../rows/limits.js';
import { encodeIdentity, type IdentityRow } from '../rows/records.js';
import { FIRST_VERSION } from '../rows/versions.js';

/** Creates the filesystem, with its permanent identity and its root. This is the first entry of every log. */
export function bootstrap(context: OpContext, command: BootstrapCommand): IdentityRow {
  const { view } = context;
  assert(view.identity === undefined, 'a second bootstrap in the log');
  const identity: IdentityRow = {
    clusterId: command.clusterId,
    namespaceId: command.namespaceId,
    blockPoolId: command.blockPoolId,
    creationTimeMs: command.creationTimeMs,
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
 * From the next command on, the rules of another version are valid. Returns that version. The version never becomes
 * lower.
 */
export function raiseVersion({ view, release }: OpContext, { version }: RaiseVersionCommand): number {
  const { newestVersion } = release;
  if (version > newestVersion) throw new NewerRelease(`The log has version ${version} from here on`, newestVersion);
  if (version > view.state.version) {
    view.state.version = version;
    view.changes++;
  }
  return view.state.version;
}

/** New blocks get ids and generation stamps above these numbers. */
export function skipIds({ view }: OpContext, { lastBlockId, lastStamp }: SkipIdsCommand): true {
  const { state } = view;
  state.lastBlockId = Math.max(state.lastBlockId, lastBlockId);
  state.lastStamp = Math.max(state.lastStamp, lastStamp);
  view.changes++;
  return true;
}

/** Sets the limits for the operations from the next command on. */
export function configure({ view }: OpContext, command: ConfigureCommand): true {
  view.limits = limitsOf(command);
  const row = new ByteWriter(64);
  encodeLimits(row, view.limits);
  view.writer.put(view.tree.keys.meta(MetaRow.LIMITS), row.written());
  view.changes++;
  return true;
}

/** Turns safe mode on or off by command. Returns whether it is on now. */
export function setSafeMode({ view }: OpContext, command: SetSafeModeCommand): boolean {
  view.state.safeMode = command.on;
  view.changes++;
  return command.on;
}
