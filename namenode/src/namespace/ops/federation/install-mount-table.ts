import { isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind } from '../../../generated/command.js';
import {
  DecideCommand,
  type EntryRecord,
  type IdCounters,
  InstallTableCommand,
  type MountTable,
  type Nameservice,
  RecoverCommand,
  type SharedAttributes,
} from '../../../generated/mounts.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { SCANNING_COMMAND_FOOTPRINT } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED, SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { FederationState, outdatedNameserviceRefusal, PROCEDURE_BUSY_REFUSAL } from '../../mounts/federation.js';
import type { Refusal } from '../../refusal.js';
import { TablePrefix } from '../../rows/keys.js';
import { inodeIdOfTransferRecord } from '../../subtree-transfer/inode-records.js';
import { commitFederationProcedure, procedureTargetPath } from './commit.js';
import { assertFederationInvariants } from './invariants.js';
import { reconcileTreeWithMountTable } from './reconcile-tree.js';
import { copySharedDirectoryAttributes, createSharedDirectoryCopy } from './shared-directory-copies.js';
import { checkSharedDirectoryLimits } from './shared-directory-limits.js';

const DECIDED_CALLS: readonly CommandKind[] = [CommandKind.RENAME, CommandKind.RENAME2, CommandKind.DELETE];

export const installMountTableCommands = {
  [CommandKind.DECIDE]: defineCommand({
    codec: DecideCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => SCANNING_COMMAND_FOOTPRINT,
    reply: SUCCESS_REPLY_CODEC,
    apply: decide,
    // A rename or a delete is the same call whether it changes one nameservice or several.
    cachedAs: ({ standsFor }) => DECIDED_CALLS.find((kind) => kind === standsFor),
  }),
  [CommandKind.INSTALL_TABLE]: defineCommand({
    codec: InstallTableCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => SCANNING_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: installTable,
  }),
  [CommandKind.RECOVER]: defineCommand({
    codec: RecoverCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => SCANNING_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: recover,
  }),
};

/**
 * Applies the root group's decision about a procedure, which is the only way to change the mount table. The first
 * decision creates the federation. Fails with `PROCEDURE_BUSY_REFUSAL` if another decision came first.
 */
function decide(context: NamespaceOpContext, { table, directories }: DecideCommand): true | Refusal {
  const { view } = context;
  const { lastInodeId, lastBlockId, lastStamp } = view.state;
  const before = view.tree.federation ?? FederationState.empty((table.nameservices[ROOT_GROUP] as Nameservice).name);
  if (table.epoch !== before.epoch + 1) return PROCEDURE_BUSY_REFUSAL;
  const floor = before.table.floor ?? { lastInodeId, lastBlockId, lastStamp };
  const version = before.participation.attributesVersion + (directories.length > 0 || before.epoch === 0 ? 1 : 0);
  // An abort, an address update or a change of the list of moves affects no entry, and is allowed in safe mode.
  const commits = table.nameservices.some(({ decision }) => decision?.epoch === table.epoch);
  return (
    (commits ? checkSafeMode(context, 'Cannot change what the nameservices own') : undefined) ??
    checkSharedDirectoryLimits(context, before, { table, directories }) ??
    adopt(context, before, { ...table, floor }, directories, version)
  );
}

/**
 * Installs the mount table and the shared attributes in a nameservice other than the root group. Older versions are
 * ignored.
 */
function installTable(context: NamespaceOpContext, { table, attributes }: InstallTableCommand): true | Refusal {
  const { view } = context;
  const before = view.tree.federation;
  if (
    before === undefined ||
    before.self === ROOT_GROUP ||
    !table.nameservices.some(({ name }) => name === before.participation.name)
  ) {
    return failure('IOException', 'This group is not a nameservice of the federation that has sent its mount table');
  }
  if (table.epoch < before.epoch) return true;
  return follow(context, before, table, attributes);
}

/**
 * Installs the newest mount table in an outdated nameservice. Turns safe mode on, so that no replica is deleted before
 * an operator has reviewed the losses. Idempotent.
 */
function recover(context: NamespaceOpContext, command: RecoverCommand): true | Refusal {
  const { view } = context;
  const { table, attributes, lastInodeId } = command;
  const old = view.tree.federation ?? FederationState.empty((table.nameservices[ROOT_GROUP] as Nameservice).name);
  if (table.epoch <= old.epoch) return true;
  const before = old.hasMissed(table) ? reconcileTreeWithMountTable(view, old, command) : old;
  const adopted = isFailure(before) ? before : follow(context, before, table, attributes);
  if (adopted !== true) return adopted;
  // Other nameservices may have inodes with ids that this nameservice issued in its lost history.
  skipTo(context, table.floor as IdCounters);
  view.state.lastInodeId = Math.max(view.state.lastInodeId, lastInodeId);
  view.state.safeMode = true;
  return true;
}

function follow(
  context: NamespaceOpContext,
  before: FederationState,
  table: MountTable,
  attributes: SharedAttributes | undefined,
): true | Refusal {
  const { view } = context;
  const newer =
    attributes !== undefined && attributes.version > before.participation.attributesVersion ? attributes : undefined;
  const adopted = adopt(
    context,
    before,
    table,
    newer?.directories ?? [],
    newer?.version ?? before.participation.attributesVersion,
  );
  if (adopted !== true) return adopted;
  // The first byte of a policy's row is its id.
  for (const row of newer?.ecPolicies ?? [])
    view.setRow(view.tree.keys.small(TablePrefix.EC_POLICIES, row[0] as number), row, NO_SNAPSHOT_SPANS);
  return true;
}

function adopt(
  context: NamespaceOpContext,
  before: FederationState,
  table: MountTable,
  directories: readonly EntryRecord[],
  attributesVersion: number,
): true | Refusal {
  const { view } = context;
  const { prepared } = before.participation;
  const decided = before.decisionIn(table);
  if (decided !== undefined && before.hasMissed(table)) return outdatedNameserviceRefusal(before, decided.epoch);
  const described = new Set(directories.map(inodeIdOfTransferRecord));
  if (table.directories.some(({ id, parent }) => parent !== 0 && !before.shared.has(id) && !described.has(id)))
    return PROCEDURE_BUSY_REFUSAL;

  view.flushDirectories();
  // Resolve the path first: under the new mount table, it may no longer resolve.
  const subject = decided && prepared && procedureTargetPath(view.tree, prepared);
  const released = table.epoch > before.epoch ? undefined : prepared;
  view.setFederation(new FederationState(table, { ...before.participation, prepared: released, attributesVersion }));
  if (before.epoch === 0) skipTo(context, table.floor as IdCounters);
  for (const record of directories) createSharedDirectoryCopy(view, record);
  if (decided !== undefined && prepared !== undefined) commitFederationProcedure(context, prepared, decided, subject);
  for (const record of directories) copySharedDirectoryAttributes(view, record);
  assertFederationInvariants(view.tree.federation as FederationState);
  return true;
}

function skipTo({ view: { state } }: NamespaceOpContext, floor: IdCounters): void {
  state.lastInodeId = Math.max(state.lastInodeId, floor.lastInodeId);
  state.lastBlockId = Math.max(state.lastBlockId, floor.lastBlockId);
  state.lastStamp = Math.max(state.lastStamp, floor.lastStamp);
}
