import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import type { BlockManager, OrphanCandidate } from '../../blocks/index.js';
import type { GroupStatusProto, VetoesProto } from '../../generated/federation.js';
import type { Nameservice, NameserviceMember } from '../../generated/mounts.js';
import type { Federation, StateMachine } from '../../namespace/index.js';
import { runLoop, Sleepers, settleAll, type Task, wait } from '../../runtime/index.js';
import type { GroupRequest, Leaders } from '../links/index.js';

/** The replicas in one question. Answering it takes about a millisecond. */
const BATCH_REPLICAS = 4096;
const PAUSE_MS = 1000;
/** So often a question is repeated at once when a procedure has come between the answers. */
const ATTEMPTS = 5;

type Question = 'findBlocks' | 'checkLeaving';

export interface OwnerLookupDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: Leaders;
  /** The root group according to the settings. */
  readonly rootContacts: readonly NameserviceMember[];
  readonly participant: {
    status(): GroupStatusProto;
    markOutdated(refusal: Failure): void;
    call<M extends Question>(method: M, request: GroupRequest<M>, sink: ReplySink<VetoesProto>): void;
  };
}

/**
 * A leader's work that needs the consent of all nameservices: deleting a replica of an unknown block, and taking a
 * datanode out of service. The answers must be from one epoch. Otherwise a block that moves could be missed by both sides.
 */
export class OwnerLookup {
  private readonly deps: OwnerLookupDeps;
  private readonly pauses: Sleepers;
  /** They stay here while a nameservice does not answer. */
  private candidates: OrphanCandidate[] = [];

  /** Works until it is closed. */
  constructor(deps: OwnerLookupDeps) {
    this.deps = deps;
    this.pauses = new Sleepers(deps.clock);
    runLoop('owner lookup', this.work(), deps.logger);
  }

  close(): void {
    this.pauses.close();
  }

  private *work(): Task<void> {
    for (;;) {
      yield* this.pauses.sleep(PAUSE_MS);
      yield* this.announce();
      yield* this.finishLeaving();
      while (yield* this.deleteOrphans()) yield* this.pauses.sleep(0);
    }
  }

  /**
   * A root group from before the federation would take the replicas of this one for its own, or for orphans. And after a restore
   * or a change of addresses, this is how the root group finds this one.
   */
  private *announce(): Task<void> {
    const { machine, leaders, participant, rootContacts } = this.deps;
    const { self, table } = machine.federation as Federation;
    if (self === ROOT_GROUP) return;
    const answer = yield* leaders.call(table.nameservices[ROOT_GROUP] as Nameservice, 'announce', participant.status());
    if (!isFailure(answer)) return;
    if (hasSubcode(answer, 'OUTDATED_NAMESERVICE')) participant.markOutdated(answer);
    else yield* leaders.callAll(rootContacts, 'announce', participant.status());
  }

  /** Returns true if more may be waiting. */
  private *deleteOrphans(): Task<boolean> {
    const { pool } = this.deps.blocks;
    if (this.candidates.length === 0) this.candidates = pool.orphans.take(BATCH_REPLICAS);
    const { candidates } = this;
    if (candidates.length === 0) return false;
    const held = yield* this.vetoes('findBlocks', { ids: candidates.map(({ id }) => id) });
    if (held === undefined) return false;
    for (const [at, candidate] of candidates.entries()) if (!held.has(at)) pool.deleteOrphan(candidate);
    this.candidates = [];
    return candidates.length === BATCH_REPLICAS;
  }

  private *finishLeaving(): Task<void> {
    const { pool } = this.deps.blocks;
    const released = pool.released();
    if (released.length === 0) return;
    const datanodes = released.map(({ uuid, underMaintenance, alive }) => ({
      uuid,
      isMaintenance: underMaintenance,
      isAlive: alive,
    }));
    const needed = yield* this.vetoes('checkLeaving', { datanodes });
    for (const [at, datanode] of released.entries()) if (needed?.has(at) === false) pool.finishLeaving(datanode);
  }

  /** The positions that any nameservice names, this one included; undefined unless all have answered under one epoch. One that was given up may have any block. */
  private *vetoes<M extends Question>(question: M, request: GroupRequest<M>): Task<Set<number> | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const federation = this.deps.machine.federation as Federation;
      if (question === 'findBlocks' && federation.givenUp.length > 0) break;
      const numbers = federation.numbers;
      const answers = yield* settleAll(numbers.map((number) => this.ask(federation, number, question, request)));
      const given = answers.filter((answer): answer is VetoesProto => !isFailure(answer));
      if (given.length < numbers.length) break;
      // A nameservice may have been added meanwhile.
      const isWhole = this.deps.machine.federation?.table.nameservices.length === federation.table.nameservices.length;
      if (isWhole && given.every((answer) => answer.epoch === given[0]?.epoch))
        return new Set(given.flatMap(({ positions }) => positions));
    }
    return undefined;
  }

  private ask(
    { table, self }: Federation,
    number: number,
    question: Question,
    request: GroupRequest<Question>,
  ): Task<VetoesProto | Failure> {
    const { leaders, participant } = this.deps;
    if (number !== self) return leaders.call(table.nameservices[number] as Nameservice, question, request);
    return wait((done) => participant.call(question, request, { reply: done, fail: done }));
  }
}
