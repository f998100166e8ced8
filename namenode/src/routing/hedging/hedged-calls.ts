import { RingBuffer } from '@rfs/base/collections';
import type { Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, compareCallIds, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { ServeCall } from '../../clients/index.js';
import { callTraitsOf, isMutatingRoute } from '../calls.js';
import { type HedgedCallKey, hedgedCallKeyOf, hedgedCopyKeyOf } from './call-key.js';
import { type RecentSucceededCall, RecentSucceededCalls } from './recent-calls.js';

/** The receiver id of calls that this namenode received directly from their clients. */
const LOCAL_RECEIVING_NAMENODE_ID = 0;

/**
 * The receiver id of a forwarded call, which identifies the namenode that got the call from its client. `nameservice`
 * is undefined for a member of this group. Never `LOCAL_RECEIVING_NAMENODE_ID`.
 */
export function receivingNamenodeId(member: number, nameservice: number | undefined): number {
  return (member + Math.imul(nameservice === undefined ? 0 : nameservice + 1, 0x9e3779b1)) | 0;
}

/** The receiver id recorded when this namenode knows only that another copy of the call has succeeded. */
const UNKNOWN_NAMENODE = -1;

/** The minimum number of successful calls that are remembered. They take 64 MB. */
const REMEMBERED_CALLS = 1 << 20;

/** The refusal of a duplicate that is sent to another namenode, which would retry the call after a StandbyException. */
const DUPLICATE = failure('DuplicateCallException', 'Another copy of this call has succeeded');
/**
 * The refusal of a duplicate that is sent to a client. A client that did not hedge retries with a higher retry count,
 * which makes the retry a new call.
 */
const STANDBY = failure(
  'StandbyException',
  'Operation category WRITE is not supported in state standby: this client has made the same call at another namenode',
);

/**
 * True for a change from Hadoop RPC with a retry count, as Hadoop's client sends it. False for calls that a namenode
 * sends to several nameservices, because two such calls could wait for each other.
 */
function mayBeHedged(method: ClientMethod, context: CallContext): boolean {
  return (
    isMutatingRoute(callTraitsOf(method).route) &&
    context.retryCount >= 0 &&
    context.protocol === undefined &&
    !context.isPart &&
    context.partEpoch !== 0 &&
    hasCallId(context)
  );
}

/** The equal calls of one receiver that are in flight, and the calls that wait for them. */
interface Running {
  receiver: number;
  count: number;
  waiting: RingBuffer<{ readonly receiver: number; readonly start: () => void }> | undefined;
}

/**
 * Lets one copy of a hedged call take effect (docs/contributing/requests.md#hedged-calls).
 * Hadoop's RequestHedgingProxyProvider sends a call to all namenodes and expects the standbys to refuse it. rfs
 * namenodes forward it, so the copies meet at the leader.
 *
 * Equal calls of a client that different namenodes have received run one after another. Once one has succeeded, the
 * next such call from each other namenode is refused. A call that has failed leaves no trace, because the client then
 * waits for the other copies and needs the real exception from each.
 */
export class HedgedCallDeduplicator {
  /** The copies that were refused since the start. */
  refusedCount = 0;
  /**
   * Maps a call key to the last success, and a copy key to the last success for which that receiver's copy has arrived.
   */
  private readonly recent: RecentSucceededCalls;
  /**
   * The calls in flight, keyed by 30 bits of the call key. A collision only makes unrelated calls wait for each other.
   */
  private readonly running = new Map<number, Running>();

  private readonly seed: HedgedCallKey;

  constructor(random: Random, capacity = REMEMBERED_CALLS) {
    this.seed = { high: random.uint32(), low: random.uint32() };
    this.recent = new RecentSucceededCalls(capacity);
  }

  /** Passes the call to `proceed`, now or later, or refuses it. */
  admit(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    proceed: ServeCall,
  ): void {
    if (!mayBeHedged(method, context)) {
      proceed(method, request, context, sink);
      return;
    }
    const receiver = context.receivingNamenode ?? LOCAL_RECEIVING_NAMENODE_ID;
    const key = hedgedCallKeyOf(method, request, context, this.seed);
    const slot = key.high >> 2;
    const running = this.running.get(slot) ?? { receiver, count: 0, waiting: undefined };
    const start = (): void => {
      const duplicate = receiver === LOCAL_RECEIVING_NAMENODE_ID ? STANDBY : DUPLICATE;
      if (this.isCopy(key, receiver, context)) {
        this.refusedCount++;
        sink.fail(duplicate);
        return;
      }
      if (running.count++ === 0) this.running.set(slot, running);
      const ended = (refusal: Failure | undefined): void => {
        const { callId } = context;
        if (refusal === undefined) this.succeeded(key, { callId, receiver });
        // A follower that becomes the leader must know of the success, because more copies may still arrive.
        else if (refusal.code === DUPLICATE.code) this.succeeded(key, { callId, receiver: UNKNOWN_NAMENODE }, receiver);
        if (--running.count === 0) this.startWaiting(slot, running);
      };
      proceed(method, request, context, new WatchedSink(sink, duplicate, ended));
    };
    // No call overtakes the waiting calls, because they occupy the connection that all users of their namenode share.
    if (running.receiver === receiver && !running.waiting?.length) start();
    else {
      running.waiting ??= new RingBuffer();
      running.waiting.push({ receiver, start });
    }
  }

  /** Starts the waiting calls in their order, up to one that must wait for another receiver. */
  private startWaiting(slot: number, running: Running): void {
    // This loop counts as a running call, so that a call that completes synchronously does not start a nested loop.
    running.count++;
    for (let next = running.waiting?.peek(); next !== undefined; next = running.waiting?.peek()) {
      if (running.count > 1 && next.receiver !== running.receiver) break;
      running.waiting?.shift();
      running.receiver = next.receiver;
      next.start();
    }
    if (--running.count === 0) this.running.delete(slot);
  }

  /** True when the call may be a copy of one that has succeeded. Records that this receiver's copy has arrived. */
  private isCopy(key: HedgedCallKey, receiver: number, { callId, resendCount }: CallContext): boolean {
    const success = this.recent.get(key);
    if (success === undefined || success.receiver === receiver) return false;
    const order = compareCallIds(callId, success.callId);
    // This is not a later call, but it may be a copy of an even earlier one.
    if (order < 0) return true;
    const copyKey = hedgedCopyKeyOf(key, receiver);
    const hasArrived = this.recent.get(copyKey)?.callId === success.callId;
    if (hasArrived && order > 0 && !resendCount) return false;
    this.recent.set(copyKey, success);
    return true;
  }

  private succeeded(key: HedgedCallKey, success: RecentSucceededCall, alsoReceivedBy?: number): void {
    this.recent.set(key, success);
    if (alsoReceivedBy !== undefined) this.recent.set(hedgedCopyKeyOf(key, alsoReceivedBy), success);
  }
}

/** Forwards a response, and then notifies `ended`. */
class WatchedSink implements ReplySink<unknown> {
  private readonly sink: ReplySink<unknown>;
  private readonly ended: (refusal: Failure | undefined) => void;
  private readonly duplicate: Failure;

  constructor(sink: ReplySink<unknown>, duplicate: Failure, ended: WatchedSink['ended']) {
    this.sink = sink;
    this.duplicate = duplicate;
    this.ended = ended;
  }

  reply(response: unknown, stateId?: number): void {
    this.sink.reply(response, stateId);
    this.ended(undefined);
  }

  fail(refusal: Failure, stateId?: number): void {
    this.sink.fail(refusal.code === DUPLICATE.code ? this.duplicate : refusal, stateId);
    this.ended(refusal);
  }
}
