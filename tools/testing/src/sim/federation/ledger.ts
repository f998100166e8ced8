import { isFailure } from '@rfs/base/failure';
import { nextIdForNameservice, ROOT_GROUP } from '@rfs/base/ids';
import { Intent, MoveState } from '@rfs/namenode/federation';
import { CommandKind, type CommandMessage, type DecodedCommand, listRetainedDeletions } from '@rfs/namenode/namespace';
import type { NamespaceCounters } from '@rfs/namenode/namespace/counters.fixture';
import { MemoryStore } from '@rfs/namenode/store';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { AppliedLogHistory, type ComparableLogEntry } from '../checkers/history.js';
import { formatCommandOutcome, formatOutcomeWithReason, type LoggedChange } from '../model/commands.js';
import { ModelFileSystem } from '../model/model.js';
import { splitPathComponents } from '../model/model-files.js';
import type { ModelAccessPolicy } from '../model/model-policies.js';
import { assertInvariant } from '../world/invariant.js';
import { writeOldNamespace } from '../world/origin.js';
import { AtMostOnceChecker, type CallAttemptOutcome, isNoChangeResponse } from './call-checker.js';
import { ShadowNamespaceReplica } from './shadow-replica.js';
import { StaleSharedAttributes, sharedDirectoryAttributes, sharedEcPolicies } from './stale-copies.js';

type Prepare = CommandMessage<typeof CommandKind.PREPARE>;

/** These move rows between groups, which the model does not see. */
const INVISIBLE: readonly number[] = [CommandKind.INSTALL_TABLE, CommandKind.IMPORT_PAGE, CommandKind.ABORT_IMPORT];
/** One group would not refuse this. */
const UNSUPPORTED = /not supported across nameservices/;

/**
 * Puts the changes of all groups in one order, and compares each with the one model. An ordinary command takes effect when
 * the first member of its group applies it. A rename or a delete in several groups does so with its decision.
 */
export class FederationChangeLedger {
  readonly model = new ModelFileSystem();
  readonly calls = new AtMostOnceChecker();
  readonly shadows: readonly ShadowNamespaceReplica[];
  /** Each is called after every command. */
  readonly readers = new Set<() => void>();
  /** The number of commands in all logs. */
  index = 0;
  movedRanges = 0;
  coordinatedChanges = 0;
  private readonly copies = new StaleSharedAttributes();
  /** The access policies that each group has last applied. The root group copies its own to the others. */
  private readonly policies = new Map<ShadowNamespaceReplica, readonly ModelAccessPolicy[] | undefined>();
  /** The last index at which a group lacked a change of a shared directory, or had other access policies than the root group. */
  private staleIndex = 0;
  /** By procedure, what its first participant has prepared, and when. */
  private readonly procedures = new Map<number, { readonly prepare: Prepare; readonly index: number }>();
  /** By answer and path, the last index at which a participant has found that a call changes nothing. */
  private readonly verdicts = new Map<string, number>();
  private readonly origin: NamespaceCounters | undefined;

  /** @param origin the counters of the root group, if it is old */
  constructor(groupCount: number, origin: NamespaceCounters | undefined) {
    this.origin = origin;
    const rootStore = origin && writeOldNamespace(new MemoryStore(), origin);
    this.shadows = Array.from(
      { length: groupCount },
      (_, number) => new ShadowNamespaceReplica(number, number === ROOT_GROUP ? rootStore : undefined),
    );
  }

  get root(): ShadowNamespaceReplica {
    return this.shadows[ROOT_GROUP]!;
  }

  /** The groups in the mount table. */
  get added(): readonly ShadowNamespaceReplica[] {
    return (this.root.federation?.numbers ?? [ROOT_GROUP]).map((number) => this.shadows[number]!);
  }

  /** The version of the shared attributes that every group has. */
  get publishedVersion(): number {
    return Math.min(...this.added.map(({ attributesVersion }) => attributesVersion));
  }

  /** True when every group has the access policies of the root group. */
  get hasSamePolicies(): boolean {
    return this.added.every((group) => this.policies.get(group) === this.policies.get(this.root));
  }

  /** The history of a group. It compares the members with each other, and leaves the model to this ledger. */
  historyOf(shadow: ShadowNamespaceReplica): AppliedLogHistory {
    const ledger = this;
    return new (class extends AppliedLogHistory {
      protected override committed(entry: ComparableLogEntry, change: LoggedChange | undefined): void {
        if (change === undefined) shadow.apply(entry);
        else ledger.follow(shadow, entry, change);
      }
    })(shadow === this.root ? this.origin : undefined, this.modelFor(shadow));
  }

  /** The results of `inspect` for the model as each group has it. */
  views<T>(inspect: () => T): T[] {
    return this.copies.isEmpty
      ? [inspect()]
      : this.added.map((group) => this.copies.at(group.attributesVersion, inspect));
  }

  /** True when a participant has given this answer for a rename or a delete of `path` after the index `since`. */
  hasVerdict(response: string, path: string | undefined, since: number): boolean {
    return (this.verdicts.get(`${response} ${path}`) ?? 0) > since;
  }

  /** The datanodes belong to the root group's cluster, so its checker of blocks needs those of all groups. */
  private modelFor(shadow: ShadowNamespaceReplica): ModelFileSystem {
    return shadow === this.root ? this.model : new ModelFileSystem();
  }

  private follow(group: ShadowNamespaceReplica, entry: ComparableLogEntry, change: LoggedChange): void {
    const { kind } = change.command;
    this.index++;
    const policies = this.policies.get(group);
    this.model.policies = policies;
    if (kind === CommandKind.PREPARE) this.prepare(group, entry, change.command);
    else if (kind === CommandKind.DECIDE) this.decide(entry, change);
    else if (INVISIBLE.includes(kind)) group.apply(entry);
    else this.change(group, entry, change);
    this.policies.set(group, this.model.policies);
    if (!this.copies.isEmpty || !this.hasSamePolicies || this.model.policies !== policies) this.staleIndex = this.index;
    this.copies.published(this.publishedVersion);
    for (const reader of this.readers) reader();
  }

  private change(group: ShadowNamespaceReplica, entry: ComparableLogEntry, change: LoggedChange): void {
    const { model, copies } = this;
    const { machine, federation, attributesVersion } = group;
    const { kind, message } = change.command;
    const { path, fileId, inodeId } = message as { path?: string; fileId?: number; inodeId?: number };
    const id = fileId || inodeId || 0;
    // The group says that there is no such file. The client must not get that answer.
    const isElsewhere = model.files.has(id) && machine.tree.byIdOrRetained(id) === undefined;
    if (kind === CommandKind.UNDELETE) {
      const retained = new Set(
        listRetainedDeletions(machine.tree, Number.POSITIVE_INFINITY).map(({ record }) => record.inodeId),
      );
      model.retention.isHere = (each) => retained.has(each);
    }
    const { lastInodeId, lastBlockId, lastStamp } = machine.state;
    const result = group.apply(entry);
    const isChangedAttribute = group.attributesVersion > attributesVersion;
    const outcome: CallAttemptOutcome = {
      group: group.name,
      kind,
      attempt: change.command.header.attempt ?? 0,
      response: formatOutcomeWithReason(kind, result),
      isPart: kind === CommandKind.SET_TIMES && federation?.sharedAt(splitPathComponents(path!)) !== undefined,
      attributesVersion: isChangedAttribute ? group.attributesVersion : 0,
    };
    if (isElsewhere || isTransient(result) || !this.calls.isNew(change, outcome, federation)) return;
    this.calls.add(change, outcome);
    if (isUnsupported(result)) return;

    const after = (last: number): number =>
      federation === undefined ? last + 1 : nextIdForNameservice(last, group.number);
    Object.assign(model.counters, { lastInodeId, lastBlockId, lastStamp, after, timeMs: machine.state.timeMs });
    const shared = isChangedAttribute && path !== undefined ? model.find(splitPathComponents(path)) : undefined;
    const before = shared === undefined ? sharedEcPolicies(model) : sharedDirectoryAttributes(shared);
    const actual = formatCommandOutcome(kind, result);
    const predicted = copies.at(attributesVersion, () => model.apply(change.command, actual));
    assertInvariant(predicted === actual, 'model', () => describe(group, change.command, result, predicted));
    if (isChangedAttribute) copies.changed(group.attributesVersion, before);
  }

  private prepare(group: ShadowNamespaceReplica, entry: ComparableLogEntry, { header, message }: DecodedCommand): void {
    const prepare = message as Prepare;
    const result = group.apply(entry);
    const verdict = isFailure(result) ? result : (result as { verdict?: boolean }).verdict;
    if (verdict === undefined) {
      if (!this.procedures.has(prepare.procedureId))
        this.procedures.set(prepare.procedureId, { prepare, index: this.index });
      return;
    }
    const command = clientCommand(prepare, header);
    // Nobody waits for a procedure of an earlier epoch.
    if (command === undefined || isTransient(result) || isUnsupported(result) || prepare.epoch < this.root.epoch)
      return;
    const response = formatOutcomeWithReason(command.kind, verdict);
    const predicted = this.copies.at(group.attributesVersion, () => this.model.apply(command, response));
    // Of two reasons against a call, one group may name another one than the participant.
    assertInvariant(isNoChangeResponse(predicted) === isNoChangeResponse(response), 'model', () =>
      describe(group, command, verdict, predicted),
    );
    const { rename, rename2, deletion } = prepare;
    this.verdicts.set(`${response} ${(rename ?? rename2)?.source ?? deletion?.path}`, this.index);
  }

  private decide(entry: ComparableLogEntry, change: LoggedChange): void {
    const { root } = this;
    const { header, message } = change.command;
    const { table } = message as CommandMessage<typeof CommandKind.DECIDE>;
    const { epoch } = root;
    root.apply(entry);
    if (root.epoch === epoch) return;
    for (const { state, path, reason = '' } of table.moves)
      assertInvariant(
        state !== MoveState.FAILED || UNSUPPORTED.test(reason),
        'move',
        () => `${path} has failed: ${reason}`,
      );
    const decision = table.nameservices.find((each) => each.decision?.epoch === table.epoch)?.decision;
    const procedure = decision && this.procedures.get(decision.procedureId);
    if (procedure?.prepare.intent === Intent.EXPORT_RANGE) this.movedRanges++;
    // The participants have checked the permissions earlier, each with its own copies of the shared directories and policies.
    const superuser = header.superuser === true || this.staleIndex >= (procedure?.index ?? 0);
    const command = procedure && clientCommand(procedure.prepare, { ...header, superuser });
    if (command === undefined) return;
    this.coordinatedChanges++;
    const outcome = {
      group: root.name,
      kind: command.kind,
      attempt: header.attempt ?? 0,
      response: 'true',
      isPart: false,
      attributesVersion: 0,
    };
    assertInvariant(this.calls.isNew(change, outcome, root.machine.federation), 'retry cache', () =>
      describe(root, command, true, 'from the cache'),
    );
    this.calls.add(change, outcome);
    const predicted = this.model.apply(command, 'true');
    assertInvariant(predicted === 'true', 'model', () => describe(root, command, true, predicted));
  }
}

/** The ordinary command that does what a procedure does for a client. */
function clientCommand(prepare: Prepare, header: DecodedCommand['header']): DecodedCommand | undefined {
  const { rename, rename2, deletion } = prepare;
  if (rename !== undefined) return { kind: CommandKind.RENAME, header, message: rename };
  if (rename2 !== undefined) return { kind: CommandKind.RENAME2, header, message: rename2 };
  return deletion && { kind: CommandKind.DELETE, header, message: deletion };
}

function isTransient(result: unknown): boolean {
  return isFailure(result) && result.code === 'RetriableException';
}

function isUnsupported(result: unknown): boolean {
  return isFailure(result) && hasSubcode(result, 'NEEDS_ONE_NAMESERVICE');
}

function describe(
  group: ShadowNamespaceReplica,
  { kind, header, message }: DecodedCommand,
  result: unknown,
  wanted: string,
): string {
  const entry = `entry ${group.machine.appliedIndex} of ${group.name}`;
  const response = isFailure(result) ? result.message : formatCommandOutcome(kind, result);
  return `${entry}, ${kind} ${JSON.stringify(message)} by ${header.user}: ${response}, not ${wanted}`;
}
