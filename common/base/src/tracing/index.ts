export { openTracer } from './open-tracer.js';
export { type Span, SpanKind } from './span.js';
export { parseTraceParent, type TraceParent, traceParentFromSpanContext } from './trace-parent.js';
export type { Tracer } from './tracer.js';
