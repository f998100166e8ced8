import { assert } from '@rfs/base/assert';
import type { Random } from '@rfs/base/env';
import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import { hasSubcode, refusalError } from '@rfs/protocol/exceptions';
import type { CallContext } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';
import type {
  DecideCommand,
  EntryRecord,
  MountTable,
  Nameservice,
  PrepareCommand,
  PrepareResponse,
} from '../../generated/mounts.js';
import { type Caller, CommandKind, type FederationState } from '../../namespace/index.js';
import {
  CommandReplySink,
  type Proposer,
  runAllTasks,
  settleAllTasks,
  settleTask,
  type Task,
  waitForCallback,
} from '../../runtime/index.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';
import { TwoPhaseProcedureScheduler } from './procedure-scheduler.js';

/** The client call that a procedure executes. */
export interface ProcedureClientCall {
  readonly caller: Caller;
  readonly context: CallContext;
  /** The command that would execute the call within a single nameservice. */
  readonly kind: CommandKind;
}

/** What a procedure changes, besides the epoch. */
export interface ProcedureOutcome extends Partial<Pick<MountTable, 'nameservices' | 'directories' | 'moves'>> {
  /** The directories that become shared. */
  readonly added?: EntryRecord[];
  /** The totals of a move; see Decision. */
  readonly totals?: Uint8Array | undefined;
  /** The nameservices whose retry cache may have responses for entries that they no longer own after the decision. */
  readonly exporters?: readonly number[];
  /** The source and the destination of a rename between nameservices. */
  readonly renamed?: readonly (readonly string[])[];
}

export interface TwoPhaseProcedureDeps {
  readonly groups: NameserviceSynchronizer;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly proposer: Proposer;
  readonly random: Random;
  /** The current federation, with an implicit mount table if the filesystem has none yet. */
  readonly federation: () => FederationState;
}

/**
 * One two-phase commit. Nameservices prepare in the current epoch, and one log entry of the root group starts the next
 * epoch. A nameservice commits if the new mount table lists the procedure as its last decision, and aborts otherwise. A
 * new leader therefore needs no knowledge of its predecessor's procedures: any decision ends them.
 */
export class TwoPhaseProcedure {
  readonly id: number;
  /** The federation at the start of the procedure, which does not change until the decision. */
  readonly federation: FederationState;
  private readonly deps: TwoPhaseProcedureDeps;
  private readonly client: ProcedureClientCall | undefined;
  /** The names of the nameservices that have prepared, or may have. */
  private readonly participants = new Set<string>();
  /** True if a nameservice has refused to prepare or has not responded. */
  private isVetoed = false;
  private isDecided = false;

  constructor(deps: TwoPhaseProcedureDeps, id: number, client: ProcedureClientCall | undefined) {
    this.deps = deps;
    this.id = id;
    this.client = client;
    this.federation = deps.federation();
  }

  /**
   * Throws unless these nameservices respond and have the current mount table. Called first, to avoid needless freezes.
   */
  *needs(nameservices: readonly number[]): Task<void> {
    for (const nameservice of nameservices) yield* this.deps.groups.current(nameservice);
  }

  /** Prepares one nameservice. Throws the nameservice's error. */
  *prepare(
    group: number | Nameservice,
    fields: Pick<PrepareCommand, 'intent'> & Partial<PrepareCommand>,
  ): Task<PrepareResponse> {
    const { groups } = this.deps;
    assert(!this.isDecided, `procedure ${this.id} prepares after its decision`);
    const name = typeof group === 'number' ? this.federation.nameOf(group) : group.name;
    if (typeof group === 'number') yield* groups.current(group);
    const command = { procedureId: this.id, epoch: this.federation.epoch, directories: [], ...fields };
    const { client } = this;
    const caller = client && {
      user: client.caller.user,
      groups: [...client.caller.groups],
      clientMachine: client.context.clientAddress,
    };
    const callerContext = client?.context.callerContext;
    const response = yield* settleTask(groups.request(group, 'prepare', { command, caller, callerContext }));
    if (isFailure(response) ? hasSubcode(response, 'UNREACHABLE_NAMESERVICE') : response.verdict === undefined)
      this.participants.add(name);
    this.isVetoed ||= isFailure(response);
    return orThrow(response);
  }

  /** Prepares several nameservices in parallel. */
  *prepareEach(
    nameservices: readonly number[],
    fields: Parameters<TwoPhaseProcedure['prepare']>[1],
  ): Task<PrepareResponse[]> {
    return yield* runAllTasks(nameservices.map((nameservice) => this.prepare(nameservice, fields)));
  }

  /** Commits the procedure. If this method throws, the decision may still take effect. */
  *decide({ added = [], totals, exporters, renamed = [], ...changes }: ProcedureOutcome): Task<void> {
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

  /**
   * Aborts the procedure unless it was decided, and waits until the responding participants have unfrozen their paths.
   */
  *end(): Task<void> {
    const { groups } = this.deps;
    const { table } = this.federation;
    if (this.participants.size === 0 || (table.epoch === 0 && !this.isDecided)) return;
    if (!this.isDecided)
      yield* this.propose({ table: { ...table, epoch: table.epoch + 1 }, directories: [] }, undefined);
    const prepared = groups.numbers.filter((number) => this.participants.has(groups.federation.nameOf(number)));
    yield* settleAllTasks(prepared.map((number) => groups.current(number)));
  }

  private *propose(command: DecideCommand, client: ProcedureClientCall | undefined): Task<void> {
    const { proposer, groups } = this.deps;
    refuseUnconfirmedTable(this.deps);
    orThrow(
      yield* waitForCallback<Failure | true>((done) => {
        const outcome = new CommandReplySink<unknown, true>({ reply: done, fail: done }, () => true);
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
export class TwoPhaseProcedureRunner {
  private readonly deps: TwoPhaseProcedureDeps;
  private readonly scheduler = new TwoPhaseProcedureScheduler();

  constructor(deps: TwoPhaseProcedureDeps) {
    this.deps = deps;
  }

  /** Returns a random procedure id. The chance of a collision with a given id is 1 in 2^52. */
  newId(): number {
    const { random } = this.deps;
    return 1 + random.below(2 ** 20) * 2 ** 32 + random.uint32();
  }

  /** Runs `work` while no procedure runs, even if the mount table may be outdated. */
  *exclusively<T>(work: Task<T>): Task<T> {
    yield* this.scheduler.take(undefined);
    const result = yield* settleTask(work);
    this.scheduler.pass();
    return orThrow(result);
  }

  /** Runs `body` as a procedure once it is scheduled. Anything that `body` prepares but does not decide is aborted. */
  *run<T>(body: (procedure: TwoPhaseProcedure) => Task<T>, client?: ProcedureClientCall, id = this.newId()): Task<T> {
    const { scheduler } = this;
    refuseUnconfirmedTable(this.deps);
    yield* scheduler.take(client?.caller.user);
    const procedure = new TwoPhaseProcedure(this.deps, id, client);
    const result = yield* settleTask(body(procedure));
    // If the abort fails, the participants report that they are still prepared, and the abort is retried.
    yield* settleTask(procedure.end());
    scheduler.pass();
    return orThrow(result);
  }
}

/**
 * Fails while the mount table may be outdated. A restored root group would otherwise reuse old epochs for new
 * decisions, and then appear current to the other nameservices.
 */
function refuseUnconfirmedTable({ blocks: { safeMode } }: TwoPhaseProcedureDeps): void {
  const { mountTableReason, outdated } = safeMode;
  if (mountTableReason !== undefined)
    throw refusalError(outdated === undefined ? 'RetriableException' : 'IOException', mountTableReason);
}
