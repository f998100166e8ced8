import { maxOf, minOf, pushAll } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { RfsMismatchKindProto, type RfsMismatchProto } from '@rfs/protocol/messages';
import type { ResponseOf } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';
import type { GroupStatusProto } from '../../generated/federation.js';
import type { MountTable, RecoverCommand, SharedAttributes } from '../../generated/mounts.js';
import { checkMountTableCurrent, FederationState, type StateMachine } from '../../namespace/index.js';
import { settleAllTasks, settleTask, type Task } from '../../runtime/index.js';
import type { NameserviceLeaderCache } from '../links/index.js';
import { illegalArgumentRefusal } from './admin-requests.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';
import {
  findDescendantsLostInRecovery,
  findDirectoriesMissingEntries,
  findSurplusNameserviceEntries,
  type NameserviceContact,
  type OutdatedNameservice,
} from './outdated-nameservices.js';

/** The approximate limit on the total path length in one response. Each additional response repeats the comparison. */
const RESPONSE_CHARACTERS = 8 << 20;
/**
 * An upper bound on how many later epochs, attribute versions and inode ids an unresponsive nameservice may have seen.
 */
const MARGIN = 2 ** 24;

interface RecoveryDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly leaders: Pick<NameserviceLeaderCache, 'announcedNames'>;
  readonly groups: NameserviceSynchronizer;
  /** A procedure id that no nameservice has prepared. */
  readonly procedureId: number;
}

interface Responder {
  readonly contact: NameserviceContact;
  readonly status: GroupStatusProto;
}

type Newest = Pick<RecoverCommand, 'table' | 'attributes'>;

/**
 * One run of `rfs federation recover`. The newest mount table among the responding nameservices is authoritative. Each
 * nameservice that has missed a decision gives up the entries that the others have, and installs that table, in one log
 * entry. An interrupted run can therefore be repeated.
 */
export class FederationRecovery {
  private readonly deps: RecoveryDeps;
  private readonly isConfirmed: boolean;
  /** The responding nameservices by name, starting with the root group. */
  private readonly answering = new Map<string, Responder>();
  private readonly mismatches: RfsMismatchProto[] = [];

  /** Without `isConfirmed`, the run only reports mismatches. */
  constructor(deps: RecoveryDeps, isConfirmed: boolean) {
    this.deps = deps;
    this.isConfirmed = isConfirmed;
  }

  /**
   * Runs the recovery. Throws the error of any nameservice.
   * @param offset the index of the first mismatch in the response
   */
  *run(offset: number): Task<ResponseOf<'rfsRecoverFederation'>> {
    const { machine, blocks, groups, procedureId } = this.deps;
    const newest = yield* this.newestTable();
    const names = newest.table.nameservices.flatMap(({ name, isRemoved }) => (isRemoved ? [] : [name]));
    const absent = names.filter((name) => !this.answering.has(name));
    const present = names.flatMap((name) => this.answering.get(name) ?? []);
    const known = { epoch: newest.table.epoch, attributesVersion: newest.attributes.version };
    const isRootOutdated =
      checkMountTableCurrent(machine.federation ?? FederationState.empty(''), known) !== undefined ||
      blocks.safeMode.outdated !== undefined ||
      (absent.length > 0 && blocks.safeMode.mountTableReason !== undefined);
    const next = isRootOutdated ? fenced(newest, absent, procedureId) : newest;

    const current: NameserviceContact[] = [];
    const outdated: OutdatedNameservice[] = [];
    for (const { contact, status } of present) {
      if (contact === ROOT_GROUP ? !isRootOutdated : yield* this.takes(contact, newest)) current.push(contact);
      else outdated.push(yield* this.describe(contact, status.name, next.table));
    }
    // If the root group is outdated, absent nameservices are fenced instead, and are compared when they return.
    if (this.isConfirmed && !isRootOutdated) refuseUncompared(newest.table, absent, outdated);
    const lastInodeId = MARGIN + maxOf(present.map(({ status }) => status.lastInodeId ?? 0));
    for (const group of outdated.sort((one, other) => other.old.epoch - one.old.epoch)) {
      const doubledIds = yield* this.compare(group, current);
      if (this.isConfirmed) yield* groups.request(group.contact, 'recover', { ...next, doubledIds, lastInodeId });
      current.push(group.contact);
    }
    if (this.isConfirmed && isRootOutdated) blocks.safeMode.confirmEpoch();
    const outdatedNames = outdated.map(({ wanted }) => wanted.participation.name);
    const points = outdatedNames.map((name) => this.answering.get(name)?.status.recoveryPointMs ?? 0);
    return {
      outdated: outdatedNames,
      absent,
      mismatches: pageOf(this.mismatches, offset),
      mismatchCount: this.mismatches.length,
      recoveryPointMs: points.length === 0 || points.includes(0) ? undefined : minOf(points),
    };
  }

  /**
   * Finds the newest mount table. Queries the nameservices in the root group's table, those that have announced
   * themselves, and those in any newer table.
   */
  private *newestTable(): Task<Newest> {
    const { machine, groups, leaders } = this.deps;
    const own = yield* groups.request(ROOT_GROUP, 'status', {});
    let newest: Responder = { contact: ROOT_GROUP, status: own };
    yield* this.find(machine.federation?.table.nameservices.slice(1) ?? []);
    yield* this.find(leaders.announcedNames.map((name) => ({ name, members: [] })));
    for (const each of this.answering.values()) if (isNewer(each.status, newest.status)) newest = each;
    if (newest.status.epoch === 0)
      throw illegalArgumentRefusal(
        'No other nameservice is known. Start them, with the addresses of this group in rfs.federation.root',
      );
    const { table, attributes } = yield* groups.request(newest.contact, 'mountTable', {});
    yield* this.find(table.nameservices.slice(1));
    // A root group that was restored from before the federation has no name yet.
    const name = table.nameservices[ROOT_GROUP]?.name ?? '';
    this.answering.set(name, { contact: ROOT_GROUP, status: { ...own, name } });
    return { table, attributes: attributes as SharedAttributes };
  }

  private *find(nameservices: MountTable['nameservices']): Task<void> {
    const { machine, groups } = this.deps;
    const requested = nameservices.filter(({ name, isRemoved }) => !isRemoved && !this.answering.has(name));
    const responses = yield* settleAllTasks(requested.map((contact) => groups.request(contact, 'status', {})));
    for (const [at, contact] of requested.entries()) {
      const status = responses[at] as GroupStatusProto;
      if (!isFailure(status) && status.name === contact.name && status.clusterId === machine.identity?.clusterId)
        this.answering.set(contact.name, { contact, status });
    }
  }

  /**
   * Tries to install the mount table in a nameservice normally. Returns false if the nameservice has missed a decision.
   */
  private *takes(contact: NameserviceContact, newest: Newest): Task<boolean> {
    const response = yield* settleTask(this.deps.groups.request(contact, 'installTable', newest));
    if (!isFailure(response)) return true;
    if (hasSubcode(response, 'OUTDATED_NAMESERVICE')) return false;
    throw new FailureError(response);
  }

  private *describe(contact: NameserviceContact, name: string, table: MountTable): Task<OutdatedNameservice> {
    const { machine, groups } = this.deps;
    const empty = FederationState.empty(name);
    const old =
      contact === ROOT_GROUP
        ? (machine.federation ?? empty)
        : new FederationState((yield* groups.request(contact, 'mountTable', {})).table, empty.participation);
    return { contact, old, wanted: new FederationState(table, empty.participation) };
  }

  /** Adds a nameservice's mismatches to the report. Returns the ids of its inodes that another nameservice also has. */
  private *compare(group: OutdatedNameservice, current: readonly NameserviceContact[]): Task<number[]> {
    if (!group.old.hasMissed(group.wanted.table)) return [];
    const { groups } = this.deps;
    const surplus = yield* findSurplusNameserviceEntries(groups, group, current);
    pushAll(this.mismatches, [...findDirectoriesMissingEntries(group), ...surplus.values()]);
    pushAll(this.mismatches, yield* findDescendantsLostInRecovery(groups, group, current, surplus));
    return [...surplus].flatMap(([id, { kind }]) => (kind === RfsMismatchKindProto.DOUBLED ? [id] : []));
  }
}

/**
 * Fails if an absent nameservice took part in a later decision, and so may have files of an outdated nameservice. Both
 * would keep those files, with the same replicas.
 */
function refuseUncompared(
  table: MountTable,
  absent: readonly string[],
  outdated: readonly OutdatedNameservice[],
): void {
  for (const { name, decision } of table.nameservices) {
    const group = outdated.find(({ old }) => absent.includes(name) && (decision?.epoch ?? 0) > old.epoch);
    if (group === undefined) continue;
    throw illegalArgumentRefusal(
      `${name} does not respond, and may have files that ${group.wanted.participation.name} also has. Start it, restore it, ` +
        `or remove it with "rfs federation remove ${name} --lost". Then run this command again`,
    );
  }
}

function pageOf(mismatches: readonly RfsMismatchProto[], offset: number): RfsMismatchProto[] {
  const page: RfsMismatchProto[] = [];
  let characters = 0;
  for (const mismatch of mismatches.slice(offset)) {
    if (characters > RESPONSE_CHARACTERS) break;
    characters += mismatch.path.length + (mismatch.keptPath?.length ?? 0);
    page.push(mismatch);
  }
  return page;
}

function isNewer(one: GroupStatusProto, other: GroupStatusProto): boolean {
  return (one.epoch - other.epoch || one.attributesVersion - other.attributesVersion) > 0;
}

/**
 * The mount table for a root group that may have lost decisions. An absent nameservice may have taken part in those
 * decisions, so the table lists a decision that it never prepared, which marks it as outdated when it returns.
 */
function fenced({ table, attributes }: Newest, absent: readonly string[], procedureId: number): Newest {
  const step = absent.length > 0 ? MARGIN : 1;
  const epoch = table.epoch + step;
  const nameservices = table.nameservices.map((each) =>
    absent.includes(each.name) ? { ...each, decision: { procedureId, epoch } } : each,
  );
  return {
    table: { ...table, nameservices, epoch, layoutEpoch: epoch },
    attributes: { ...attributes, version: attributes.version + step },
  };
}
