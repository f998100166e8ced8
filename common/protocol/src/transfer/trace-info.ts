import { type Span, type TraceParent, traceParentFromSpanContext } from '@rfs/base/tracing';
import type { BaseHeaderProto, DataTransferTraceInfoProto } from '../messages/index.js';

/** The part of a request to a datanode that says for which span it is made; undefined when it is not traced. */
export function traceInfoOf(span: Span | undefined): DataTransferTraceInfoProto | undefined {
  return span === undefined ? undefined : { spanContext: span.spanContext };
}

/** The span for which a request is made. What other tracing systems have written there does not matter. */
export function parentSpanOfRequest({ traceInfo }: BaseHeaderProto): TraceParent | undefined {
  return traceParentFromSpanContext(traceInfo?.spanContext);
}
