import type { Span } from './span.js';

/** OTLP's StatusCode for work that failed. */
const STATUS_ERROR = 2;

/** Describes the process that sends the spans (semantic conventions of OpenTelemetry for resources). */
export type OtlpResource = Readonly<Record<string, string>>;

/**
 * The body of a request to `/v1/traces`: ExportTraceServiceRequest in the JSON form of OTLP 1. Ids are hexadecimal
 * there, and 64-bit numbers are strings.
 * @param epochMs the wall clock at monotonic time 0
 */
export function encodeOtlpExportRequest(resource: OtlpResource, spans: readonly Span[], epochMs: number): string {
  const scopeSpans = [{ scope: { name: 'rfs' }, spans: spans.map((span) => spanJson(span, epochMs)) }];
  return JSON.stringify({
    resourceSpans: [{ resource: { attributes: Object.entries(resource).map(attribute) }, scopeSpans }],
  });
}

function spanJson(span: Span, epochMs: number): object {
  return {
    traceId: span.traceId,
    spanId: span.spanId,
    parentSpanId: span.parentId,
    name: span.name,
    kind: span.kind,
    startTimeUnixNano: nanoseconds(epochMs + span.startMs),
    endTimeUnixNano: nanoseconds(epochMs + (span.endMs ?? span.startMs)),
    attributes: span.attributes.map(attribute),
    status: span.error === undefined ? {} : { code: STATUS_ERROR, message: span.error },
  };
}

function attribute([key, value]: [string, string | number]): object {
  return { key, value: typeof value === 'string' ? { stringValue: value } : { intValue: String(value) } };
}

/** A number cannot hold today's time in ns, so the digits of the ms and of their fraction are written one by one. */
function nanoseconds(ms: number): string {
  const whole = Math.floor(ms);
  return `${whole}${String(Math.floor((ms - whole) * 1e6)).padStart(6, '0')}`;
}
