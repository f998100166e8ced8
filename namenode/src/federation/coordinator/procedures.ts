import { assert } from '@rfs/base/assert';
import type { Random } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import type { CallContext } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';
import type {
  DecideCommand,
  EntryRecord,
  MountTable,
  Nameservice,
  PrepareAnswer,
  PrepareCommand,
} from '../../generated/mounts.js';
import { type Caller, CommandKind, type Federation } from '../../namespace/index.js';
import { type Proposer, ReplyingSink, runAll, settle, settleAll, type Task, wait } from '../../runtime/index.js';
import type { Groups } from './groups.js';
import { Turns } from './turns.js';

/** The call of a client that a procedure carries out. */
export interface Client {
  readonly caller: Caller;
  readonly context: CallContext;
  /** The command that would do it in one group. */
  readonly kind: CommandKind;
}

/** What a procedure changes, besides the epoch. */
export interface Outcome extends Partial<Pick<MountTable, 'nameservices' | 'directories' | 'moves'>> {
  /** The directories that become shared. */
  readonly added?: EntryRecord[];
  /** For a move, see Decision. */
  readonly totals?: Uint8Array | undefined;
  /** The groups that may have the answers to repeated calls about entries which they do not own afterwards. */
  readonly exporters?: readonly number[];
  /** For a rename between groups, its source and its destination. */
  readonly renamed?: readonly (readonly string[])[];
}

export interface ProcedureDeps {
  readonly groups: Groups;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly proposer: Proposer;
  readonly random: Random;
  /** The table of a filesystem that has none yet. */
  readonly federation: () => Federation;
}

/**
 * One two-phase commit. Groups prepare under the present epoch, and one entry of the root group begins the next epoch. A
 * group commits if that table names the procedure as its last decision, and aborts otherwise. So a new leader needs to know
 * nothing about its predecessor's procedures: any decision ends them.
 */
export class Procedure {
  readonly id: number;
  /** It stays the same until the decision. */
  readonly federation: Federation;
  private readonly deps: ProcedureDeps;
  private readonly client: Client | undefined;
  /** By name, the groups that have prepared, or may have. */
  private readonly participants = new Set<string>();
  /** A group has refused to prepare, or has not answered. */
  private isVetoed = false;
  private isDecided = false;

  constructor(deps: ProcedureDeps, id: number, client: Client | undefined) {
    this.deps = deps;
    this.id = id;
    this.client = client;
    this.federation = deps.federation();
  }

  /** Throws unless these groups answer and have the table. Called first, so that nothing is frozen in vain. */
  *needs(nameservices: readonly number[]): Task<void> {
    for (const nameservice of nameservices) yield* this.deps.groups.current(nameservice);
  }

  /** Throws the group's refusal. */
  *prepare(
    group: number | Nameservice,
    part: Pick<PrepareCommand, 'intent'> & Partial<PrepareCommand>,
  ): Task<PrepareAnswer> {
    const { groups } = this.deps;
    assert(!this.isDecided, `procedure ${this.id} prepares after its decision`);
    const name = typeof group === 'number' ? this.federation.nameOf(group) : group.name;
    if (typeof group === 'number') yield* groups.current(group);
    const command = { procedureId: this.id, epoch: this.federation.epoch, directories: [], ...part };
    const { client } = this;
    const caller = client && {
      user: client.caller.user,
      groups: [...client.caller.groups],
      clientMachine: client.context.clientAddress,
    };
    const callerContext = client?.context.callerContext;
    const answer = yield* settle(groups.ask(group, 'prepare', { command, caller, callerContext }));
    if (isFailure(answer) ? hasSubcode(answer, 'UNREACHABLE_NAMESERVICE') : answer.verdict === undefined)
      this.participants.add(name);
    this.isVetoed ||= isFailure(answer);
    return orThrow(answer);
  }

  /** The same for several groups side by side. */
  *prepareEach(nameservices: readonly number[], part: Parameters<Procedure['prepare']>[1]): Task<PrepareAnswer[]> {
    return yield* runAll(nameservices.map((nameservice) => this.prepare(nameservice, part)));
  }

  /** Commits. If it throws, the decision may still be made. */
  *decide({ added = [], totals, exporters, renamed = [], ...changes }: Outcome): Task<void> {
    assert(!this.isDecided, `procedure ${this.id} is decided twice`);
    assert(!this.isVetoed, `procedure ${this.id} is committed, although a nameservice has not prepared`);
    const { table } = this.federation;
    const epoch = table.epoch + 1;
    const decision = { procedureId: this.id, epoch, totals };
    const nameservices = (changes.nameservices ?? table.nameservices).map((nameservice, number) => ({
      ...nameservice,
      ...(this.participants.has(nameservice.name) && { decision }),
      ...(exporters?.includes(number) && { exportedEpoch: epoch }),
    }));
    const above = renamed.map((path) => this.federation.deepest(path)?.id);
    const directories = (changes.directories ?? table.directories).map((directory) =>
      above.includes(directory.id) ? { ...directory, renamedEpoch: epoch } : directory,
    );
    const layoutEpoch = (changes.directories ?? changes.nameservices) ? epoch : table.layoutEpoch;
    const next = { ...table, ...changes, nameservices, directories, epoch, layoutEpoch };
    yield* this.propose({ table: next, directories: added }, this.client);
    this.isDecided = true;
  }

  /** Aborts unless it was decided, and waits until the participants that answer have thawed. */
  *end(): Task<void> {
    const { groups } = this.deps;
    const { table } = this.federation;
    if (this.participants.size === 0 || (table.epoch === 0 && !this.isDecided)) return;
    if (!this.isDecided)
      yield* this.propose({ table: { ...table, epoch: table.epoch + 1 }, directories: [] }, undefined);
    const prepared = groups.numbers.filter((number) => this.participants.has(groups.federation.nameOf(number)));
    yield* settleAll(prepared.map((number) => groups.current(number)));
  }

  private *propose(command: DecideCommand, client: Client | undefined): Task<void> {
    const { proposer, groups } = this.deps;
    refuseUnconfirmedTable(this.deps);
    orThrow(
      yield* wait<Failure | true>((done) => {
        const outcome = new ReplyingSink<true>({ reply: done, fail: done }, () => true);
        if (client === undefined) proposer.proposeInternal(CommandKind.DECIDE, command, outcome);
        else {
          const { kind: standsFor, caller, context } = client;
          proposer.propose(CommandKind.DECIDE, { ...command, standsFor }, caller, context, outcome);
        }
      }),
    );
    groups.refresh();
  }
}

/** Runs procedures one after another. */
export class Procedures {
  private readonly deps: ProcedureDeps;
  private readonly turns = new Turns();

  constructor(deps: ProcedureDeps) {
    this.deps = deps;
  }

  /** An id that no other procedure has had, except by a chance of 1 in 2^52. */
  newId(): number {
    const { random } = this.deps;
    return 1 + random.below(2 ** 20) * 2 ** 32 + random.uint32();
  }

  /** Runs `work` between two procedures, also while the mount table may be outdated. */
  *exclusively<T>(work: Task<T>): Task<T> {
    yield* this.turns.take(undefined);
    const result = yield* settle(work);
    this.turns.pass();
    return orThrow(result);
  }

  /** Waits for its turn. What `body` has prepared and not decided is aborted. */
  *run<T>(body: (procedure: Procedure) => Task<T>, client?: Client, id = this.newId()): Task<T> {
    const { turns } = this;
    refuseUnconfirmedTable(this.deps);
    yield* turns.take(client?.caller.user);
    const procedure = new Procedure(this.deps, id, client);
    const result = yield* settle(body(procedure));
    // If the abort fails, the participants report that they are prepared, and it is done again.
    yield* settle(procedure.end());
    turns.pass();
    return orThrow(result);
  }
}

/** The decisions of a root group that was restored would give old epochs a second meaning, and then look current to the others. */
function refuseUnconfirmedTable({ blocks: { safeMode } }: ProcedureDeps): void {
  const { mountTableReason, outdated } = safeMode;
  if (mountTableReason !== undefined)
    throw new FailureError(failure(outdated === undefined ? 'RetriableException' : 'IOException', mountTableReason));
}
