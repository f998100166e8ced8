import type { IncomingMessage, ServerResponse } from 'node:http';
import { parseTraceParent, type Span, type Tracer } from '@rfs/base/tracing';

/** Serves a request. `span` is undefined when it is not traced. */
type TracedHandler = (request: IncomingMessage, response: ServerResponse, span?: Span) => Promise<void>;

/**
 * Gives each traced request a span. Without a tracer, returns `handler` itself.
 * @param startsTrace whether a request that names no span of its caller begins a trace
 */
export function withRequestTracing(
  tracer: Tracer | undefined,
  startsTrace: boolean,
  handler: TracedHandler,
): TracedHandler {
  if (tracer === undefined) return handler;
  return async (request, response) => {
    const caller = parseTraceParent(findTraceParent(request));
    const span = caller === undefined && !startsTrace ? undefined : tracer.serve(spanNameOf(request), caller);
    await handler(request, response, span);
    span?.end(response.statusCode < 400 ? undefined : `status ${response.statusCode}`);
  };
}

/**
 * The trace context of the caller's span, from the W3C Trace Context header. After a namenode's redirect it is in the
 * URL, because clients do not propagate it.
 */
function findTraceParent({ headers, url = '' }: IncomingMessage): string {
  return String(headers.traceparent ?? /[?&]traceparent=([0-9a-f-]+)/.exec(url)?.[1] ?? '');
}

/** The span name, such as `PUT MKDIRS`. The `op` parameter is untrusted, so only short alphabetic values are used. */
function spanNameOf({ method, url = '' }: IncomingMessage): string {
  const op = /[?&]op=([a-z]{1,32})(?:&|$)/i.exec(url)?.[1] ?? 'request';
  return `${method} ${op.toUpperCase()}`;
}
