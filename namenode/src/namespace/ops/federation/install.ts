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
import { checkSafeMode, type OpContext } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { SCAN } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { NOT_CACHED, SUCCESS } from '../../commands/replies.js';
import { NO_SPANS } from '../../inodes/snapshot-spans.js';
import { BUSY, Federation, outdated } from '../../mounts/federation.js';
import type { Refusal } from '../../refusal.js';
import { Table } from '../../rows/keys.js';
import { idOfRecord } from '../../transfer/inode-records.js';
import { checkNewlyShared } from './budgets.js';
import { commit, subjectOf } from './commit.js';
import { assertConsistent } from './invariants.js';
import { reshape } from './reshape.js';
import { copyAttributes, makeCopy } from './shared-copies.js';

const DECIDED_CALLS: readonly CommandKind[] = [CommandKind.RENAME, CommandKind.RENAME2, CommandKind.DELETE];

export const installCommands = {
  [CommandKind.DECIDE]: command({
    codec: DecideCommand,
    ranges: NO_RANGES,
    footprint: () => SCAN,
    reply: SUCCESS,
    apply: decide,
    // A rename or a delete is the same call whether it changes one nameservice or several.
    cachedAs: ({ standsFor }) => DECIDED_CALLS.find((kind) => kind === standsFor),
  }),
  [CommandKind.INSTALL_TABLE]: command({
    codec: InstallTableCommand,
    ranges: NO_RANGES,
    footprint: () => SCAN,
    reply: NOT_CACHED,
    apply: installTable,
  }),
  [CommandKind.RECOVER]: command({
    codec: RecoverCommand,
    ranges: NO_RANGES,
    footprint: () => SCAN,
    reply: NOT_CACHED,
    apply: recover,
  }),
};

/**
 * Applies the root group's decision about a procedure, which is the only way to change the mount table. The first
 * decision creates the federation. Fails with `BUSY` if another decision came first.
 */
function decide(context: OpContext, { table, directories }: DecideCommand): true | Refusal {
  const { view } = context;
  const { lastInodeId, lastBlockId, lastStamp } = view.state;
  const before = view.tree.federation ?? Federation.empty((table.nameservices[ROOT_GROUP] as Nameservice).name);
  if (table.epoch !== before.epoch + 1) return BUSY;
  const floor = before.table.floor ?? { lastInodeId, lastBlockId, lastStamp };
  const version = before.participation.attributesVersion + (directories.length > 0 || before.epoch === 0 ? 1 : 0);
  // An abort, an address update or a change of the list of moves affects no entry, and is allowed in safe mode.
  const commits = table.nameservices.some(({ decision }) => decision?.epoch === table.epoch);
  return (
    (commits ? checkSafeMode(context, 'Cannot change what the nameservices own') : undefined) ??
    checkNewlyShared(context, before, { table, directories }) ??
    adopt(context, before, { ...table, floor }, directories, version)
  );
}

/**
 * Installs the mount table and the shared attributes in a nameservice other than the root group. Older versions are
 * ignored.
 */
function installTable(context: OpContext, { table, attributes }: InstallTableCommand): true | Refusal {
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
function recover(context: OpContext, command: RecoverCommand): true | Refusal {
  const { view } = context;
  const { table, attributes, lastInodeId } = command;
  const old = view.tree.federation ?? Federation.empty((table.nameservices[ROOT_GROUP] as Nameservice).name);
  if (table.epoch <= old.epoch) return true;
  const before = old.hasMissed(table) ? reshape(view, old, command) : old;
  const adopted = isFailure(before) ? before : follow(context, before, table, attributes);
  if (adopted !== true) return adopted;
  // Other nameservices may have inodes with ids that this nameservice issued in its lost history.
  skipTo(context, table.floor as IdCounters);
  view.state.lastInodeId = Math.max(view.state.lastInodeId, lastInodeId);
  view.state.safeMode = true;
  return true;
}

function follow(
  context: OpContext,
  before: Federation,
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
    view.setRow(view.tree.keys.small(Table.EC_POLICIES, row[0] as number), row, NO_SPANS);
  return true;
}

function adopt(
  context: OpContext,
  before: Federation,
  table: MountTable,
  directories: readonly EntryRecord[],
  attributesVersion: number,
): true | Refusal {
  const { view } = context;
  const { prepared } = before.participation;
  const decided = before.decisionIn(table);
  if (decided !== undefined && before.hasMissed(table)) return outdated(before, decided.epoch);
  const described = new Set(directories.map(idOfRecord));
  if (table.directories.some(({ id, parent }) => parent !== 0 && !before.shared.has(id) && !described.has(id)))
    return BUSY;

  view.flushDirectories();
  // Resolve the path first: under the new mount table, it may no longer resolve.
  const subject = decided && prepared && subjectOf(view.tree, prepared);
  const released = table.epoch > before.epoch ? undefined : prepared;
  view.setFederation(new Federation(table, { ...before.participation, prepared: released, attributesVersion }));
  if (before.epoch === 0) skipTo(context, table.floor as IdCounters);
  for (const record of directories) makeCopy(view, record);
  if (decided !== undefined && prepared !== undefined) commit(context, prepared, decided, subject);
  for (const record of directories) copyAttributes(view, record);
  assertConsistent(view.tree.federation as Federation);
  return true;
}

function skipTo({ view: { state } }: OpContext, floor: IdCounters): void {
  state.lastInodeId = Math.max(state.lastInodeId, floor.lastInodeId);
  state.lastBlockId = Math.max(state.lastBlockId, floor.lastBlockId);
  state.lastStamp = Math.max(state.lastStamp, floor.lastStamp);
}
