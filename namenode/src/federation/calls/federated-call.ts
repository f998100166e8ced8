import { ByteWriter, type Codec } from '@rfs/base/bytes';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { RowMiss } from '@rfs/base/store';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import { protocols } from '@rfs/protocol/rpc';
import {
  type CallContext,
  type ClientMethod,
  decodeResponse,
  EncodedResponse,
  hasCallId,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';
import type { ServeCall } from '../../clients/index.js';
import type { LocateRequestProto } from '../../generated/federation.js';
import type { ForwardedCallProto } from '../../generated/forward.js';
import type { Nameservice } from '../../generated/mounts.js';
import { type FederationState, type StateMachine, WRONG_NAMESERVICE_REFUSAL } from '../../namespace/index.js';
import { callTraitsOf, forwardedCallMessage, isCallSafeToResend, isMutatingRoute } from '../../routing/index.js';
import { settleAllTasks, settleTask, type Task, waitForCallback } from '../../runtime/index.js';
import {
  isCallOutcomeUnknown,
  isLeaderUnreachable,
  type NameserviceLeaderCache,
  unreachableNameserviceRefusal,
} from '../links/index.js';
import type { CallBackoffQueue, CallRetryOptions } from './call-backoff-queue.js';
import type { FormerOwnerNameservices } from './former-owners.js';
import { type CallRoutingPlan, type InodePathFinder, planCallRouting } from './routing-plan.js';
import { ANY_MOUNT_TABLE_EPOCH, type ScatterGatherContext } from './scatter.js';

/** The maximum backoff for coordinated calls. Each attempt of a procedure freezes paths and writes to the logs. */
const LONGEST_PROCEDURE_PAUSE_MS = 500;

/** Counters of the federated calls that this namenode has received since startup. */
export interface FederatedCallCounters {
  /** Requests sent to another nameservice, for a whole call or for a partial result. */
  forwarded: number;
  gathered: number;
  /** Calls that were retried because of a frozen path, an outdated mount table or a missing leader. */
  delayed: number;
}

export interface FederatedCallDeps {
  readonly machine: StateMachine;
  readonly group: { readonly self: number };
  readonly find: InodePathFinder;
  readonly leaders: NameserviceLeaderCache;
  readonly held: CallBackoffQueue;
  readonly formerOwners: FormerOwnerNameservices;
  readonly counts: FederatedCallCounters;
  readonly listings: ScatterGatherContext['listings'];
}

/** A message, or an `EncodedResponse`, whose bytes are valid only until the task next waits. */
interface CallResult {
  readonly response: unknown;
}

const writer = new ByteWriter(1024);

/** Routes one client call to the nameservices that serve it. */
export class FederatedCall {
  /**
   * True if the last attempt was merged from partial results, so that no nameservice has counted or audited the call.
   */
  isGathered = false;
  private readonly deps: FederatedCallDeps;
  /** Serves a call in this nameservice. */
  private readonly local: ServeCall;
  private readonly method: ClientMethod;
  private readonly request: unknown;
  private context: CallContext;
  /** True if an earlier attempt may have been executed. */
  private isRepeated: boolean;
  private isCoordinated = false;
  private isDelayed = false;
  /** For each nameservice, the epoch in which its retry cache had no response to an earlier attempt. */
  private readonly searched: number[] = [];

  constructor(deps: FederatedCallDeps, local: ServeCall, method: ClientMethod, request: unknown, context: CallContext) {
    this.deps = deps;
    this.local = local;
    this.method = method;
    this.request = request;
    this.context = context;
    this.isRepeated = context.retryCount > 0;
  }

  /** Retries until a nameservice responds, for at most as long as a call waits for a leader. */
  respond(): Task<CallResult> {
    return this.deps.held.repeat(
      this.context.user,
      () => this.attempt(),
      (refusal) => this.retryAfter(refusal),
    );
  }

  /**
   * Finds a path without waiting for a remote store. After a cache miss, the call is routed as if another nameservice
   * had the inode.
   */
  private findInMemory(query: LocateRequestProto): string | undefined {
    const path = this.deps.machine.misses.orMiss(() => this.deps.find(query), 'THROW');
    return path instanceof RowMiss ? undefined : path;
  }

  private retryAfter(refusal: Failure): CallRetryOptions | undefined {
    const isNotHere = hasSubcode(refusal, 'NOT_HERE');
    const isRetriable = this.isCoordinated || isNotHere || hasSubcode(refusal, 'UNREACHABLE_NAMESERVICE');
    if (refusal.code !== 'RetriableException' || !isRetriable) return undefined;
    if (!this.isDelayed) this.deps.counts.delayed++;
    this.isDelayed = true;
    this.isRepeated = true;
    return {
      longestPauseMs: this.isCoordinated ? LONGEST_PROCEDURE_PAUSE_MS : undefined,
      // Other nameservices may have spent a long time on their partial results, for example for a content summary.
      hasWorked: this.isGathered && isNotHere,
    };
  }

  private *attempt(): Task<CallResult> {
    const { machine, counts } = this.deps;
    const federation = machine.federation as FederationState;
    const { method } = this;
    let plan = planCallRouting(federation, (query) => this.findInMemory(query), method, this.request);
    let isLocated = false;
    if (plan.kind === 'LOCATE' && (plan.hint === undefined || this.isRepeated)) {
      plan = yield* this.locate(federation, plan);
      isLocated = true;
    }
    this.isCoordinated = plan.kind === 'COORDINATOR';
    this.isGathered = plan.kind === 'GATHER';
    if (plan.kind === 'GATHER') {
      counts.gathered++;
      return { response: yield* plan.gathering(this.scatter(federation, federation.changedEpochOf(plan.path))) };
    }
    const owner = ownerIn(plan, federation.self);
    const request = plan.kind === 'COORDINATOR' ? withRealPaths(this.request, plan) : this.request;
    const mayHaveResponse =
      this.isRepeated && plan.kind !== 'ANY' && isMutatingRoute(callTraitsOf(method).route) && hasCallId(this.context);
    const before = mayHaveResponse
      ? yield* this.earlierResponse(federation, plan, this.isCoordinated ? undefined : owner)
      : undefined;
    if (before !== undefined) return before;
    // Require this epoch: under a newer mount table, another nameservice may have the cached response or the inode.
    const epoch = mayHaveResponse || (isLocated && plan.kind === 'LOCATE') ? federation.epoch : undefined;
    return yield* this.send(federation, owner, method, request, epoch);
  }

  /**
   * Queries all nameservices for the inodes and blocks that the call references. The plan stays `LOCATE` if no
   * nameservice has one. Only responses in the epoch of `federation` count: an older mount table could route the call
   * to a nameservice that reports the file as missing.
   */
  private *locate(federation: FederationState, first: CallRoutingPlan): Task<CallRoutingPlan> {
    const found = new Map<number | undefined, string>();
    const find: InodePathFinder = (query) => found.get(query.inodeId ?? query.blockId);
    let plan = first;
    while (plan.kind === 'LOCATE') {
      const path = yield* this.pathOf(federation, plan.query);
      if (path === undefined) return plan;
      found.set(plan.query.inodeId ?? plan.query.blockId, path);
      plan = planCallRouting(federation, find, this.method, this.request);
    }
    return plan;
  }

  private *pathOf({ table }: FederationState, query: LocateRequestProto): Task<string | undefined> {
    const requested = table.nameservices.filter(({ isRemoved }) => !isRemoved);
    const responses = yield* settleAllTasks(requested.map((each) => this.deps.leaders.call(each, 'locate', query)));
    for (const response of responses)
      if (!isFailure(response) && response.epoch === table.epoch && response.path !== undefined) return response.path;
    for (const [at, response] of responses.entries()) {
      if (isFailure(response))
        throw new FailureError(unreachableNameserviceRefusal((requested[at] as Nameservice).name, response));
      if (response.epoch !== table.epoch) throw new FailureError(WRONG_NAMESERVICE_REFUSAL);
    }
    return undefined;
  }

  /**
   * Looks for the cached response to a retried call. The retry cache entry stays in the nameservice that executed the
   * call, so a retry first goes to the nameservices that recently exported entries, or to all if its inode or block no
   * longer exists. Each nameservice responds from its retry cache, or fails with `WRONG_NAMESERVICE_REFUSAL`.
   */
  private *earlierResponse(
    federation: FederationState,
    plan: CallRoutingPlan,
    except: number | undefined,
  ): Task<CallResult | undefined> {
    const { table } = federation;
    for (const nameservice of plan.kind === 'LOCATE' ? federation.numbers : this.deps.formerOwners.of(table)) {
      if (nameservice === except || this.searched[nameservice] === federation.epoch) continue;
      const response = yield* settleTask(
        this.send(federation, nameservice, this.method, this.request, ANY_MOUNT_TABLE_EPOCH),
      );
      if (!isFailure(response)) return response;
      if (
        isLeaderUnreachable(response) ||
        (response.code === 'RetriableException' && !hasSubcode(response, 'NOT_HERE'))
      )
        throw new FailureError(response);
      this.searched[nameservice] = federation.epoch;
    }
    return undefined;
  }

  private scatter(federation: FederationState, changedEpoch: number): ScatterGatherContext {
    const call = this;
    return {
      federation,
      listings: this.deps.listings,
      *route<M extends ClientMethod>(method: M, request: RequestOf<M>) {
        const part = new FederatedCall(call.deps, call.local, method, request, { ...call.context, isPart: true });
        return decodeCallResult(yield* part.respond(), method) as ResponseOf<M>;
      },
      requestMembers: (nameservice, method, request) => {
        const context = { ...this.context, partEpoch: ANY_MOUNT_TABLE_EPOCH, isPart: true };
        const { members } = federation.table.nameservices[nameservice] as Nameservice;
        return this.deps.leaders.callAll(members, 'forwardToMember', this.message(method, request, context));
      },
      *request<M extends ClientMethod>(nameservice: number, method: M, request: RequestOf<M>, epoch = changedEpoch) {
        return decodeCallResult(
          yield* call.send(federation, nameservice, method, request, epoch),
          method,
        ) as ResponseOf<M>;
      },
    };
  }

  private *send(
    federation: FederationState,
    to: number,
    method: ClientMethod,
    request: unknown,
    partEpoch?: number,
  ): Task<CallResult> {
    const { leaders, counts } = this.deps;
    const context =
      partEpoch === undefined
        ? this.context
        : { ...this.context, partEpoch, isPart: this.context.isPart || this.isGathered || undefined };
    if (to === federation.self) {
      return orThrow(
        yield* waitForCallback<CallResult | Failure>((done) =>
          this.local(method, request, context, {
            reply: (response) => done({ response }),
            fail: done,
          }),
        ),
      );
    }
    counts.forwarded++;
    const nameservice = federation.table.nameservices[to] as Nameservice;
    const reply = yield* leaders.call(nameservice, 'forward', this.message(method, request, context), context.span);
    if (!isFailure(reply)) return { response: new EncodedResponse(reply.response) };
    if (!isLeaderUnreachable(reply)) throw new FailureError(reply);
    const refusal = unreachableNameserviceRefusal(nameservice.name, reply);
    if (!isCallOutcomeUnknown(reply)) throw new FailureError(refusal);
    this.context = { ...this.context, resendCount: (this.context.resendCount ?? 0) + 1 };
    throw new FailureError(
      isCallSafeToResend(method, context) ? refusal : failure('StandbyException', refusal.message),
    );
  }

  private message(method: ClientMethod, request: unknown, context: CallContext): ForwardedCallProto {
    writer.reset();
    (protocols.client.methods[method].request as Codec<unknown>).encode(writer, request);
    const { machine, group } = this.deps;
    const call = forwardedCallMessage(machine.identity?.clusterId ?? '', group.self, method, writer.copy(), context);
    return { ...call, nameservice: machine.federation?.self };
  }
}

/** Decodes the response if necessary. Throws IOException if its bytes are malformed. */
function decodeCallResult({ response }: CallResult, method: ClientMethod): unknown {
  return orThrow(decodeResponse(method, response));
}

function ownerIn(plan: CallRoutingPlan, self: number): number {
  if (plan.kind === 'OWNER') return plan.owner;
  if (plan.kind === 'COORDINATOR') return ROOT_GROUP;
  return (plan.kind === 'LOCATE' ? plan.hint : undefined) ?? self;
}

/** Replaces inode paths with real paths, because the coordinator cannot resolve the inodes of other nameservices. */
function withRealPaths(
  request: unknown,
  { path, destination = [] }: CallRoutingPlan & { kind: 'COORDINATOR' },
): unknown {
  const { src, dst } = request as { readonly src: string; readonly dst?: string };
  const real = (text: string, components: readonly string[]): string =>
    text.includes('/.inodes/') ? `/${components.join('/')}` : text;
  return { ...(request as object), src: real(src, path), dst: dst && real(dst, destination) };
}
