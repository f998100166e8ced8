import type { Failure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, ReplySink } from '@rfs/protocol/service';
import type { Proceed } from '../hedging/index.js';
import type { Account } from './account.js';

/** The memory of a waiting call without its request. */
const CALL_BYTES = 400;

/** A call from its arrival to its answer. It passes the answer on, and tells the queue. */
export class QueuedCall implements ReplySink<unknown> {
  readonly account: Account<QueuedCall>;
  readonly method: ClientMethod;
  readonly request: object;
  readonly context: CallContext;
  readonly sink: ReplySink<unknown>;
  readonly proceed: Proceed;
  /** When it began to wait, in monotonic ms. NaN if it did not have to. */
  queuedMs = Number.NaN;
  /** What was reserved for it in its account, and in which epoch. */
  reservedMs = 0;
  epoch = 0;
  isAnswered = false;
  private readonly onAnswer: (call: QueuedCall) => void;

  constructor(
    account: Account<QueuedCall>,
    method: ClientMethod,
    request: object,
    context: CallContext,
    sink: ReplySink<unknown>,
    proceed: Proceed,
    onAnswer: (call: QueuedCall) => void,
  ) {
    this.account = account;
    this.method = method;
    this.request = request;
    this.context = context;
    this.sink = sink;
    this.proceed = proceed;
    this.onAnswer = onAnswer;
  }

  /** About how much memory it holds. */
  get bytes(): number {
    return CALL_BYTES + (this.context.requestBytes ?? 0);
  }

  reply(response: unknown, stateId?: number): void {
    this.end();
    this.sink.reply(response, stateId);
  }

  fail(refusal: Failure, stateId?: number): void {
    this.end();
    this.sink.fail(refusal, stateId);
  }

  protected end(): void {
    this.isAnswered = true;
    this.onAnswer(this);
  }
}

/** A call whose endpoint also takes an encoded answer. */
export class QueuedBytesCall extends QueuedCall {
  replyBytes(response: Uint8Array, stateId: number): void {
    this.end();
    this.sink.replyBytes?.(response, stateId);
  }
}
