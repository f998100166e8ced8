import type { Failure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, ReplySink } from '@rfs/protocol/service';
import type { ServeCall } from '../../clients/index.js';
import type { CallQueueUserAccount } from './user-account.js';

/** The memory of a waiting call without its request. */
const CALL_BYTES = 400;

/** A call from its arrival to its response. It forwards the response and notifies the queue. */
export class QueuedCall implements ReplySink<unknown> {
  readonly account: CallQueueUserAccount<QueuedCall>;
  readonly method: ClientMethod;
  readonly request: object;
  readonly context: CallContext;
  readonly sink: ReplySink<unknown>;
  readonly proceed: ServeCall;
  /** When the call was queued, in monotonic ms; NaN if it was not queued. */
  queuedMs = Number.NaN;
  /** The estimated cost reserved for the call in its account, and the account's epoch at that time. */
  reservedMs = 0;
  epoch = 0;
  hasResponse = false;
  private readonly onResponse: (call: QueuedCall) => void;

  constructor(
    account: CallQueueUserAccount<QueuedCall>,
    method: ClientMethod,
    request: object,
    context: CallContext,
    sink: ReplySink<unknown>,
    proceed: ServeCall,
    onResponse: (call: QueuedCall) => void,
  ) {
    this.account = account;
    this.method = method;
    this.request = request;
    this.context = context;
    this.sink = sink;
    this.proceed = proceed;
    this.onResponse = onResponse;
  }

  /** The approximate memory use of the call. */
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

  private end(): void {
    this.hasResponse = true;
    this.onResponse(this);
  }
}
