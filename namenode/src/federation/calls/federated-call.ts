import { ByteReader, ByteWriter, type Codec, MalformedBytes } from '@rfs/base/bytes';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { RowMiss } from '@rfs/base/store';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import { protocols } from '@rfs/protocol/rpc';
import {
  type CallContext,
  type ClientMethod,
  type ClientService,
  hasCallId,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';
import type { LocateRequestProto } from '../../generated/federation.js';
import type { ForwardedCallProto } from '../../generated/forward.js';
import type { Nameservice } from '../../generated/mounts.js';
import { type Federation, NOT_HERE, type StateMachine } from '../../namespace/index.js';
import { callOf, forwardedCall, isChange, isRepeatable } from '../../routing/index.js';
import { settle, settleAll, type Task, wait } from '../../runtime/index.js';
import { isUnanswered, isUnreachable, type Leaders, unreachableNameservice } from '../links/index.js';
import type { FormerOwners } from './former-owners.js';
import type { HeldCalls, Retry } from './held-calls.js';
import { ANY_EPOCH, type Scatter } from './parts.js';
import { type PathFinder, type Plan, type PlannedContext, planOf } from './plan.js';

/** Each attempt of a procedure freezes paths and writes to the logs. */
const LONGEST_PROCEDURE_PAUSE_MS = 500;

/** What happened to the calls that reached this namenode since its start. */
export interface FederatedCounts {
  /** Sent to another nameservice, as a whole or as one part. */
  forwarded: number;
  gathered: number;
  /** Had to be tried again: frozen, an old mount table, or no leader. */
  delayed: number;
}

export interface FederatedCallDeps {
  readonly machine: StateMachine;
  readonly group: { readonly self: number };
  /** This nameservice. */
  readonly local: ClientService;
  readonly find: PathFinder;
  readonly leaders: Leaders;
  readonly held: HeldCalls;
  readonly formerOwners: FormerOwners;
  readonly counts: FederatedCounts;
  readonly listings: Scatter['listings'];
}

/** A response, or its bytes. They are valid until the task waits again. */
export type Answer = { readonly response: unknown } | { readonly bytes: Uint8Array };

const writer = new ByteWriter(1024);

/** One call of a client on its way to the nameservices that answer it. */
export class FederatedCall {
  /** Its last attempt was answered from parts, so no nameservice has counted or audited it. */
  isGathered = false;
  private readonly deps: FederatedCallDeps;
  private readonly method: ClientMethod;
  private readonly request: unknown;
  private context: CallContext;
  /** An earlier attempt may have been done. */
  private isRepeated: boolean;
  private isCoordinated = false;
  private isDelayed = false;
  /** By nameservice, the epoch in which it had no answer to an earlier attempt. */
  private readonly searched: number[] = [];

  constructor(deps: FederatedCallDeps, method: ClientMethod, request: unknown, context: CallContext) {
    this.deps = deps;
    this.method = method;
    this.request = request;
    this.context = context;
    this.isRepeated = context.retryCount > 0;
  }

  /** Tries until a nameservice has answered, for as long as a call waits for a leader. */
  answer(): Task<Answer> {
    return this.deps.held.repeat(
      this.context.user,
      () => this.attempt(),
      (refusal) => this.retryAfter(refusal),
    );
  }

  /** Does not wait for a remote store. The call then goes its way as if the inode were in another group. */
  private findInMemory(query: LocateRequestProto): string | undefined {
    const path = this.deps.machine.misses.orMiss(() => this.deps.find(query), 'THROW');
    return path instanceof RowMiss ? undefined : path;
  }

  private retryAfter(refusal: Failure): Retry | undefined {
    const isNotHere = hasSubcode(refusal, 'NOT_HERE');
    const isRetriable = this.isCoordinated || isNotHere || hasSubcode(refusal, 'UNREACHABLE_NAMESERVICE');
    if (refusal.code !== 'RetriableException' || !isRetriable) return undefined;
    if (!this.isDelayed) this.deps.counts.delayed++;
    this.isDelayed = true;
    this.isRepeated = true;
    return {
      longestPauseMs: this.isCoordinated ? LONGEST_PROCEDURE_PAUSE_MS : undefined,
      // The other parts of a count may have worked for long.
      hasWorked: this.isGathered && isNotHere,
    };
  }

  private *attempt(): Task<Answer> {
    const { machine, counts } = this.deps;
    const federation = machine.federation as Federation;
    const { method } = this;
    let plan = planOf(federation, (query) => this.findInMemory(query), method, this.request);
    let isLocated = false;
    if (plan.kind === 'LOCATE' && (plan.hint === undefined || this.isRepeated)) {
      plan = yield* this.locate(federation, plan);
      isLocated = true;
    }
    this.isCoordinated = plan.kind === 'COORDINATOR';
    this.isGathered = plan.kind === 'GATHER';
    if (plan.kind === 'GATHER') {
      counts.gathered++;
      return { response: yield* plan.gathering(this.parts(federation, federation.changedEpochOf(plan.path))) };
    }
    const owner = ownerIn(plan, federation.self);
    const request = plan.kind === 'COORDINATOR' ? withRealPaths(this.request, plan) : this.request;
    const mayHaveAnswer =
      this.isRepeated && plan.kind !== 'ANY' && isChange(callOf(method).route) && hasCallId(this.context);
    const before = mayHaveAnswer
      ? yield* this.earlierAnswer(federation, plan, this.isCoordinated ? undefined : owner)
      : undefined;
    if (before !== undefined) return before;
    // With a newer table, yet another group may have the earlier answer, or the inode.
    const epoch = mayHaveAnswer || (isLocated && plan.kind === 'LOCATE') ? federation.epoch : undefined;
    const planned = plan.kind === 'OWNER' && !isLocated ? { plan, federation, request } : undefined;
    return yield* this.send(federation, owner, method, request, epoch, planned);
  }

  /**
   * Asks all groups for the inodes and blocks that the call names. The plan stays `LOCATE` if none has one. Only answers under
   * the epoch of `federation` count: by an older table the call could go to a group that says that there is no such file.
   */
  private *locate(federation: Federation, first: Plan): Task<Plan> {
    const found = new Map<number | undefined, string>();
    const find: PathFinder = (query) => found.get(query.inodeId ?? query.blockId);
    let plan = first;
    while (plan.kind === 'LOCATE') {
      const path = yield* this.pathOf(federation, plan.query);
      if (path === undefined) return plan;
      found.set(plan.query.inodeId ?? plan.query.blockId, path);
      plan = planOf(federation, find, this.method, this.request);
    }
    return plan;
  }

  private *pathOf({ table }: Federation, query: LocateRequestProto): Task<string | undefined> {
    const asked = table.nameservices.filter(({ isRemoved }) => !isRemoved);
    const answers = yield* settleAll(asked.map((each) => this.deps.leaders.call(each, 'locate', query)));
    for (const answer of answers)
      if (!isFailure(answer) && answer.epoch === table.epoch && answer.path !== undefined) return answer.path;
    for (const [at, answer] of answers.entries()) {
      if (isFailure(answer)) throw new FailureError(unreachableNameservice((asked[at] as Nameservice).name, answer));
      if (answer.epoch !== table.epoch) throw new FailureError(NOT_HERE);
    }
    return undefined;
  }

  /**
   * The retry cache stays with the group that has done the call. So a repeated call goes first to the groups that have given
   * entries away lately, or to all if its inode or block is gone. Each answers from its cache, or refuses with `NOT_HERE`.
   */
  private *earlierAnswer(federation: Federation, plan: Plan, except: number | undefined): Task<Answer | undefined> {
    const { table } = federation;
    for (const nameservice of plan.kind === 'LOCATE' ? federation.numbers : this.deps.formerOwners.of(table)) {
      if (nameservice === except || this.searched[nameservice] === federation.epoch) continue;
      const answer = yield* settle(this.send(federation, nameservice, this.method, this.request, ANY_EPOCH));
      if (!isFailure(answer)) return answer;
      if (isUnreachable(answer) || (answer.code === 'RetriableException' && !hasSubcode(answer, 'NOT_HERE')))
        throw new FailureError(answer);
      this.searched[nameservice] = federation.epoch;
    }
    return undefined;
  }

  private parts(federation: Federation, changedEpoch: number): Scatter {
    const call = this;
    return {
      federation,
      listings: this.deps.listings,
      *route<M extends ClientMethod>(method: M, request: RequestOf<M>) {
        const part = new FederatedCall(call.deps, method, request, { ...call.context, isPart: true });
        return responseIn(yield* part.answer(), method) as ResponseOf<M>;
      },
      askMembers: (nameservice, method, request) => {
        const context = { ...this.context, partEpoch: ANY_EPOCH, isPart: true };
        const { members } = federation.table.nameservices[nameservice] as Nameservice;
        return this.deps.leaders.callAll(members, 'forwardToMember', this.message(method, request, context));
      },
      *ask<M extends ClientMethod>(nameservice: number, method: M, request: RequestOf<M>, epoch = changedEpoch) {
        return responseIn(yield* call.send(federation, nameservice, method, request, epoch), method) as ResponseOf<M>;
      },
    };
  }

  private *send(
    federation: Federation,
    to: number,
    method: ClientMethod,
    request: unknown,
    partEpoch?: number,
    planned?: PlannedContext['planned'],
  ): Task<Answer> {
    const { local, leaders, counts } = this.deps;
    const context =
      partEpoch === undefined
        ? this.context
        : { ...this.context, partEpoch, isPart: this.context.isPart || this.isGathered || undefined };
    if (to === federation.self) {
      const own: PlannedContext = planned === undefined ? context : { ...context, planned };
      return orThrow(
        yield* wait<Answer | Failure>((done) =>
          local.call(method, request as never, own, {
            reply: (response) => done({ response }),
            replyBytes: (bytes) => done({ bytes }),
            fail: done,
          }),
        ),
      );
    }
    counts.forwarded++;
    const nameservice = federation.table.nameservices[to] as Nameservice;
    const answer = yield* leaders.call(nameservice, 'forward', this.message(method, request, context), context.span);
    if (!isFailure(answer)) return { bytes: answer.response };
    if (!isUnreachable(answer)) throw new FailureError(answer);
    const refusal = unreachableNameservice(nameservice.name, answer);
    if (!isUnanswered(answer)) throw new FailureError(refusal);
    this.context = { ...this.context, resendCount: (this.context.resendCount ?? 0) + 1 };
    throw new FailureError(isRepeatable(method, context) ? refusal : failure('StandbyException', refusal.message));
  }

  private message(method: ClientMethod, request: unknown, context: CallContext): ForwardedCallProto {
    writer.reset();
    (protocols.client.methods[method].request as Codec<unknown>).encode(writer, request);
    const { machine, group } = this.deps;
    const call = forwardedCall(machine.identity?.clusterId ?? '', group.self, method, writer.copy(), context);
    return { ...call, nameservice: machine.federation?.self };
  }
}

/** The response as a message. Throws IOException if its bytes are malformed. */
export function responseIn(answer: Answer, method: ClientMethod): unknown {
  if ('response' in answer) return answer.response;
  try {
    return (protocols.client.methods[method].response as Codec<unknown>).decode(
      new ByteReader(answer.bytes),
      answer.bytes.length,
    );
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new FailureError(failure('IOException', `Another nameservice's answer to ${method}: ${error.message}`));
  }
}

function ownerIn(plan: Plan, self: number): number {
  if (plan.kind === 'OWNER') return plan.owner;
  if (plan.kind === 'COORDINATOR') return ROOT_GROUP;
  return (plan.kind === 'LOCATE' ? plan.hint : undefined) ?? self;
}

/** The coordinator does not know where the inodes of other groups are. */
function withRealPaths(request: unknown, { path, destination = [] }: Plan & { kind: 'COORDINATOR' }): unknown {
  const { src, dst } = request as { readonly src: string; readonly dst?: string };
  const real = (text: string, components: readonly string[]): string =>
    text.includes('/.inodes/') ? `/${components.join('/')}` : text;
  return { ...(request as object), src: real(src, path), dst: dst && real(dst, destination) };
}
