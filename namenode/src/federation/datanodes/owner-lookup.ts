import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import type { BlockManager, OrphanReplicaCandidate } from '../../blocks/index.js';
import type { GroupStatusProto, VetoesProto } from '../../generated/federation.js';
import type { Nameservice, NameserviceMember } from '../../generated/mounts.js';
import type { FederationState, StateMachine } from '../../namespace/index.js';
import { runTaskLoop, SleepingTasks, settleAllTasks, type Task, waitForCallback } from '../../runtime/index.js';
import type { FederationRpcRequest, NameserviceLeaderCache } from '../links/index.js';

/** The number of replicas in one query. Serving a query takes about a millisecond. */
const BATCH_REPLICAS = 4096;
const PAUSE_MS = 1000;
/**
 * The number of immediate attempts of a query whose responses have different epochs, because a procedure ran in
 * between.
 */
const ATTEMPTS = 5;

type Query = 'findBlocks' | 'checkLeaving';

export interface FederatedBlockOwnerLookupDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: NameserviceLeaderCache;
  /** The root group's namenodes according to the configuration. */
  readonly rootContacts: readonly NameserviceMember[];
  readonly participant: {
    status(): GroupStatusProto;
    markOutdated(refusal: Failure): void;
    call<M extends Query>(method: M, request: FederationRpcRequest<M>, sink: ReplySink<VetoesProto>): void;
  };
}

/**
 * Performs a leader's operations that need the consent of all nameservices: deleting a replica of an unknown block, and
 * taking a datanode out of service. All responses must be from the same epoch. Otherwise a block that moves could be
 * missed by both sides.
 */
export class FederatedBlockOwnerLookup {
  private readonly deps: FederatedBlockOwnerLookupDeps;
  private readonly pauses: SleepingTasks;
  /** The batch being looked up, which is retained while any nameservice does not respond. */
  private candidates: OrphanReplicaCandidate[] = [];

  /** Starts the lookup loop, which runs until `close`. */
  constructor(deps: FederatedBlockOwnerLookupDeps) {
    this.deps = deps;
    this.pauses = new SleepingTasks(deps.clock);
    runTaskLoop('owner lookup', this.work(), deps.logger);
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
   * Announces this nameservice to the root group. A root group restored from before the federation would otherwise
   * treat this nameservice's replicas as its own or as orphans. The announcement also lets the root group find this
   * nameservice after a restore or a change of addresses.
   */
  private *announce(): Task<void> {
    const { machine, leaders, participant, rootContacts } = this.deps;
    const { self, table } = machine.federation as FederationState;
    if (self === ROOT_GROUP) return;
    const response = yield* leaders.call(
      table.nameservices[ROOT_GROUP] as Nameservice,
      'announce',
      participant.status(),
    );
    if (!isFailure(response)) return;
    if (hasSubcode(response, 'OUTDATED_NAMESERVICE')) participant.markOutdated(response);
    else yield* leaders.callAll(rootContacts, 'announce', participant.status());
  }

  /** Deletes one batch of orphaned replicas. Returns true if more candidates may be queued. */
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

  /**
   * The positions that any nameservice, including this one, vetoes. Undefined unless all nameservices respond in the
   * same epoch. A nameservice that was declared lost may have any block.
   */
  private *vetoes<M extends Query>(query: M, request: FederationRpcRequest<M>): Task<Set<number> | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const federation = this.deps.machine.federation as FederationState;
      if (query === 'findBlocks' && federation.abandoned.length > 0) break;
      const numbers = federation.numbers;
      const responses = yield* settleAllTasks(
        numbers.map((number) => this.request(federation, number, query, request)),
      );
      const given = responses.filter((response): response is VetoesProto => !isFailure(response));
      if (given.length < numbers.length) break;
      // A nameservice may have been added meanwhile.
      const isWhole = this.deps.machine.federation?.table.nameservices.length === federation.table.nameservices.length;
      if (isWhole && given.every((response) => response.epoch === given[0]?.epoch))
        return new Set(given.flatMap(({ positions }) => positions));
    }
    return undefined;
  }

  private request(
    { table, self }: FederationState,
    number: number,
    query: Query,
    request: FederationRpcRequest<Query>,
  ): Task<VetoesProto | Failure> {
    const { leaders, participant } = this.deps;
    if (number !== self) return leaders.call(table.nameservices[number] as Nameservice, query, request);
    return waitForCallback((done) => participant.call(query, request, { reply: done, fail: done }));
  }
}
