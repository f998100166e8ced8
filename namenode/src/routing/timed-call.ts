import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { longestStep, type SlowOperationSink, Step, StepTimer } from '@rfs/base/slow-operations';
import type { CallContext, ClientMethod, ReplySink } from '@rfs/protocol/service';
import type { ServeCall } from '../clients/index.js';
import { callTraitsOf } from './calls.js';

/**
 * Gives each call a `timer`, which begins in the step `fairQueue`, and reports the calls that were slow.
 * @param slowCalls if undefined, calls are not timed
 */
export function timeCalls(clock: Clock, slowCalls: SlowOperationSink | undefined, next: ServeCall): ServeCall {
  if (slowCalls === undefined) return next;
  return (method, request, context, sink) => {
    const call = new TimedCall(clock, slowCalls, method, request, context, sink);
    context.timer = call;
    next(method, request, context, call);
  };
}

/** PERF: one object is the timer and the sink of a call. */
class TimedCall extends StepTimer implements ReplySink<unknown> {
  private readonly sink: ReplySink<unknown>;
  private readonly slowCalls: SlowOperationSink;
  private readonly method: ClientMethod;
  private readonly request: unknown;
  private readonly context: CallContext;

  constructor(
    clock: Clock,
    slowCalls: SlowOperationSink,
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
  ) {
    super(clock, Step.fairQueue, context.receivedMs);
    this.slowCalls = slowCalls;
    this.method = method;
    this.request = request;
    this.context = context;
    this.sink = sink;
  }

  reply(response: unknown, stateId?: number): void {
    this.end();
    this.sink.reply(response, stateId);
  }

  fail(refusal: Failure, stateId?: number): void {
    this.end();
    this.sink.fail(refusal, stateId);
  }

  holdWhileUnread(resume: () => void): boolean {
    const isHeld = this.sink.holdWhileUnread?.(() => {
      this.enter(Step.fairQueue);
      resume();
    });
    if (isHeld === true) this.enter(Step.client);
    return isHeld === true;
  }

  isAbandoned(): boolean {
    return this.sink.isAbandoned?.() === true;
  }

  private end(): void {
    if (this.update() <= this.slowCalls.thresholdMs) return;
    const { method, request, context } = this;
    const { target } = callTraitsOf(method);
    this.slowCalls.record({
      operation: method,
      ...this.summary(),
      ...longestStep(this.times),
      path: typeof target === 'function' ? target(request as never).path : undefined,
      user: context.user,
      client: context.clientAddress,
      clientName: context.callerContext,
    });
  }
}
