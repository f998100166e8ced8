import { maxOf, minOf, pushAll } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { RfsMismatchKindProto, type RfsMismatchProto } from '@rfs/protocol/messages';
import type { ResponseOf } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';
import type { GroupStatusProto } from '../../generated/federation.js';
import type { MountTable, RecoverCommand, SharedAttributes } from '../../generated/mounts.js';
import { checkNotBehind, Federation, type StateMachine } from '../../namespace/index.js';
import { settle, settleAll, type Task } from '../../runtime/index.js';
import type { Leaders } from '../links/index.js';
import type { Groups } from './groups.js';
import { type Contact, droppedBelow, missingIn, type OutdatedGroup, surplusIn } from './mismatches.js';
import { illegal } from './requests.js';

/** The paths of one response have about this many characters at most. Each further response compares the groups again. */
const RESPONSE_CHARACTERS = 8 << 20;
/** A group that does not answer may have seen later epochs, attributes and inode ids, but not so many. */
const MARGIN = 2 ** 24;

interface RecoveryDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly leaders: Pick<Leaders, 'announcedNames'>;
  readonly groups: Groups;
  /** An id that no group has prepared. */
  readonly procedureId: number;
}

interface Answering {
  readonly contact: Contact;
  readonly status: GroupStatusProto;
}

type Newest = Pick<RecoverCommand, 'table' | 'attributes'>;

/**
 * One run of `rfs federation recover`. The newest mount table among the groups that answer counts. Each group that has missed a
 * decision gives up what the others have, and takes that table in one log entry. So a run that was interrupted can be repeated.
 */
export class Recovery {
  private readonly deps: RecoveryDeps;
  private readonly isConfirmed: boolean;
  /** By name. The root group comes first. */
  private readonly answering = new Map<string, Answering>();
  private readonly mismatches: RfsMismatchProto[] = [];

  /** Unless `isConfirmed`, it only reports. */
  constructor(deps: RecoveryDeps, isConfirmed: boolean) {
    this.deps = deps;
    this.isConfirmed = isConfirmed;
  }

  /**
   * Throws the refusal of a group.
   * @param offset the response begins with this mismatch
   */
  *run(offset: number): Task<ResponseOf<'rfsRecoverFederation'>> {
    const { machine, blocks, groups, procedureId } = this.deps;
    const newest = yield* this.newestTable();
    const names = newest.table.nameservices.flatMap(({ name, isRemoved }) => (isRemoved ? [] : [name]));
    const absent = names.filter((name) => !this.answering.has(name));
    const present = names.flatMap((name) => this.answering.get(name) ?? []);
    const known = { epoch: newest.table.epoch, attributesVersion: newest.attributes.version };
    const isRootOutdated =
      checkNotBehind(machine.federation ?? Federation.empty(''), known) !== undefined ||
      blocks.safeMode.outdated !== undefined ||
      (absent.length > 0 && blocks.safeMode.mountTableReason !== undefined);
    const next = isRootOutdated ? fenced(newest, absent, procedureId) : newest;

    const current: Contact[] = [];
    const outdated: OutdatedGroup[] = [];
    for (const { contact, status } of present) {
      if (contact === ROOT_GROUP ? !isRootOutdated : yield* this.takes(contact, newest)) current.push(contact);
      else outdated.push(yield* this.describe(contact, status.name, next.table));
    }
    // Otherwise the absent ones are fenced, and are compared when they return.
    if (this.isConfirmed && !isRootOutdated) refuseUncompared(newest.table, absent, outdated);
    const lastInodeId = MARGIN + maxOf(present.map(({ status }) => status.lastInodeId ?? 0));
    for (const group of outdated.sort((one, other) => other.old.epoch - one.old.epoch)) {
      const doubledIds = yield* this.compare(group, current);
      if (this.isConfirmed) yield* groups.ask(group.contact, 'recover', { ...next, doubledIds, lastInodeId });
      current.push(group.contact);
    }
    if (this.isConfirmed && isRootOutdated) blocks.safeMode.confirmEpoch();
    const outdatedNames = outdated.map(({ wanted }) => wanted.part.name);
    const points = outdatedNames.map((name) => this.answering.get(name)?.status.recoveryPointMs ?? 0);
    return {
      outdated: outdatedNames,
      absent,
      mismatches: pageOf(this.mismatches, offset),
      mismatchCount: this.mismatches.length,
      recoveryPointMs: points.length === 0 || points.includes(0) ? undefined : minOf(points),
    };
  }

  /** Asks the groups in the table of the root group, those that have announced themselves, and those in any newer table. */
  private *newestTable(): Task<Newest> {
    const { machine, groups, leaders } = this.deps;
    const own = yield* groups.ask(ROOT_GROUP, 'status', {});
    let newest: Answering = { contact: ROOT_GROUP, status: own };
    yield* this.find(machine.federation?.table.nameservices.slice(1) ?? []);
    yield* this.find(leaders.announcedNames.map((name) => ({ name, members: [] })));
    for (const each of this.answering.values()) if (isNewer(each.status, newest.status)) newest = each;
    if (newest.status.epoch === 0)
      throw illegal(
        'No other nameservice is known. Start them, with the addresses of this group in rfs.federation.root',
      );
    const { table, attributes } = yield* groups.ask(newest.contact, 'mountTable', {});
    yield* this.find(table.nameservices.slice(1));
    // A root group from before the federation has no name yet.
    const name = table.nameservices[ROOT_GROUP]?.name ?? '';
    this.answering.set(name, { contact: ROOT_GROUP, status: { ...own, name } });
    return { table, attributes: attributes as SharedAttributes };
  }

  private *find(nameservices: MountTable['nameservices']): Task<void> {
    const { machine, groups } = this.deps;
    const asked = nameservices.filter(({ name, isRemoved }) => !isRemoved && !this.answering.has(name));
    const answers = yield* settleAll(asked.map((contact) => groups.ask(contact, 'status', {})));
    for (const [at, contact] of asked.entries()) {
      const status = answers[at] as GroupStatusProto;
      if (!isFailure(status) && status.name === contact.name && status.clusterId === machine.identity?.clusterId)
        this.answering.set(contact.name, { contact, status });
    }
  }

  /** Offers a group the table in the ordinary way. Returns false if it has missed a decision. */
  private *takes(contact: Contact, newest: Newest): Task<boolean> {
    const answer = yield* settle(this.deps.groups.ask(contact, 'installTable', newest));
    if (!isFailure(answer)) return true;
    if (hasSubcode(answer, 'OUTDATED_NAMESERVICE')) return false;
    throw new FailureError(answer);
  }

  private *describe(contact: Contact, name: string, table: MountTable): Task<OutdatedGroup> {
    const { machine, groups } = this.deps;
    const empty = Federation.empty(name);
    const old =
      contact === ROOT_GROUP
        ? (machine.federation ?? empty)
        : new Federation((yield* groups.ask(contact, 'mountTable', {})).table, empty.part);
    return { contact, old, wanted: new Federation(table, empty.part) };
  }

  /** Adds a group to the report. Returns the ids of its doubled inodes. */
  private *compare(group: OutdatedGroup, current: readonly Contact[]): Task<number[]> {
    if (!group.old.hasMissed(group.wanted.table)) return [];
    const { groups } = this.deps;
    const surplus = yield* surplusIn(groups, group, current);
    pushAll(this.mismatches, [...missingIn(group), ...surplus.values()]);
    pushAll(this.mismatches, yield* droppedBelow(groups, group, current, surplus));
    return [...surplus].flatMap(([id, { kind }]) => (kind === RfsMismatchKindProto.DOUBLED ? [id] : []));
  }
}

/** An absent group that has taken part in a later decision may have files of an outdated one. Both would keep them, with the same replicas. */
function refuseUncompared(table: MountTable, absent: readonly string[], outdated: readonly OutdatedGroup[]): void {
  for (const { name, decision } of table.nameservices) {
    const group = outdated.find(({ old }) => absent.includes(name) && (decision?.epoch ?? 0) > old.epoch);
    if (group === undefined) continue;
    throw illegal(
      `${name} does not answer, and may have files that ${group.wanted.part.name} has too. Start it, restore it, or give it up ` +
        `with "rfs federation remove ${name} --lost". Then run this again`,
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
 * The table with which a root group goes on that may have forgotten decisions. An absent group may have taken part in these.
 * So the table names a decision that it has not prepared, and it is outdated when it returns.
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
