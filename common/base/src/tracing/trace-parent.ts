/** The span of another process that a piece of work belongs to. */
export interface TraceParent {
  /** 32 hexadecimal digits. */
  readonly traceId: string;
  /** 16 hexadecimal digits. */
  readonly spanId: string;
  /** False when the trace was not chosen, so nobody keeps spans of it. */
  readonly sampled: boolean;
}

/** The length of the text in version 00. */
const TRACE_PARENT_BYTES = 55;

const FORM = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})$/;

/**
 * Reads the value of a `traceparent` header (W3C Trace Context, 3.2). Returns undefined for everything that is not
 * valid. Later versions may add more fields at the end, which do not matter here.
 */
export function parseTraceParent(text: string): TraceParent | undefined {
  // Copy the substring, because a slice keeps the whole string in memory, spans may wait long, and a header can have
  // many KB.
  const start = Buffer.from(text.slice(0, TRACE_PARENT_BYTES)).toString();
  const [, version, traceId, spanId, flags] = FORM.exec(start) ?? [];
  if (version === undefined || traceId === undefined || spanId === undefined || flags === undefined) return undefined;
  const more = text.length > TRACE_PARENT_BYTES;
  if (version === 'ff' || (more && (version === '00' || text[TRACE_PARENT_BYTES] !== '-'))) return undefined;
  if (/^0+$/.test(traceId) || /^0+$/.test(spanId)) return undefined;
  return { traceId, spanId, sampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/** The value of a `traceparent` header. */
export function formatTraceParent({ traceId, spanId, sampled }: TraceParent): string {
  return `00-${traceId}-${spanId}-${sampled ? '01' : '00'}`;
}

/** The span that the field `spanContext` of a Hadoop header names. It holds the text of a `traceparent` header. */
export function traceParentFromSpanContext(spanContext: Uint8Array | undefined): TraceParent | undefined {
  if (spanContext?.length !== TRACE_PARENT_BYTES) return undefined;
  return parseTraceParent(
    Buffer.from(spanContext.buffer, spanContext.byteOffset, spanContext.length).toString('latin1'),
  );
}
