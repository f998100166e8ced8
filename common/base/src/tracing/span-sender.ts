import type { ClientRequest } from 'node:http';
import type { Attributes } from '@opentelemetry/api';
import type { Resource } from '@opentelemetry/resources';
import type { BatchSpanProcessor, ReadableSpan, SpanExporter } from '@opentelemetry/sdk-trace';
import { ByteWriter } from '../bytes/index.js';
import { type Clock, pause, type Random } from '../env/index.js';
import { httpRequest } from '../network/index.js';
import { nativePackageRequire } from '../system/index.js';
import type { ExporterSettings } from './exporter-settings.js';
import { type CollectorResponse, MAX_ATTEMPTS, MAX_RETRY_DELAY_MS, retryDelayMs } from './retries.js';
import type { Span } from './span.js';
import type { SpanReceiver } from './tracer.js';

export interface SpanSenderOptions extends Omit<ExporterSettings, 'resource'> {
  /** Describes this process (semantic conventions of OpenTelemetry for resources). */
  readonly resource: Attributes;
  readonly clock: Clock;
  readonly random: Random;
  /** Called when the collector stops taking spans, and when it takes them again. */
  readonly report: (message: string, facts: Readonly<Record<string, unknown>>) => void;
}

/** Spans that do not fit into the queue are dropped. */
const BATCHING = { scheduledDelayMillis: 1000, maxExportBatchSize: 512, maxQueueSize: 8192 };
const RESPONSE_TIMEOUT_MS = 10_000;
/** The batch processor must not begin another export while one is still being retried. */
const EXPORT_TIMEOUT_MS = MAX_ATTEMPTS * (RESPONSE_TIMEOUT_MS + MAX_RETRY_DELAY_MS);
const MAX_RESPONSE_BYTES = 64 << 10;
/** How long the process waits for the collector before it exits. */
const CLOSE_TIMEOUT_MS = 1000;
/** The wall clock has whole ms. When it differs by more than this from the expected time, somebody has set it. */
const CLOCK_STEP_MS = 2;
const SCOPE = { name: 'rfs' };

/** PERF: the packages are not bundled, so a process without tracing does not even parse them. */
function loadOpenTelemetry() {
  const require = nativePackageRequire();
  return {
    api: require('@opentelemetry/api') as typeof import('@opentelemetry/api'),
    core: require('@opentelemetry/core') as typeof import('@opentelemetry/core'),
    otlp: require('@opentelemetry/otlp-transformer') as typeof import('@opentelemetry/otlp-transformer'),
    resources: require('@opentelemetry/resources') as typeof import('@opentelemetry/resources'),
    sdk: require('@opentelemetry/sdk-trace') as typeof import('@opentelemetry/sdk-trace'),
  };
}

type OpenTelemetry = ReturnType<typeof loadOpenTelemetry>;

/**
 * Sends spans to a collector with OTLP over HTTP. No call waits for it. OpenTelemetry's SDK queues, batches and encodes
 * the spans. Its HTTP transport is not used, because it has no deadline for a response and cannot be cancelled.
 */
export class SpanSender implements SpanReceiver {
  private readonly otel = loadOpenTelemetry();
  private readonly options: SpanSenderOptions;
  private readonly resource: Resource;
  private readonly serializer: OpenTelemetry['otlp']['JsonTraceSerializer'];
  private readonly processor: BatchSpanProcessor;
  private readonly requests = new Set<ClientRequest>();
  private readonly closing = new AbortController();
  private lastExport: Promise<void> | undefined;
  private isFailing = false;
  /** The wall clock at monotonic time 0. */
  private epochMs = Number.NEGATIVE_INFINITY;

  constructor(options: SpanSenderOptions) {
    const { core, otlp, resources, sdk } = this.otel;
    const exporter: SpanExporter = {
      export: (spans, done) => {
        // `send` reports failures itself. The processor would only abandon its shutdown after one.
        this.lastExport = this.send(spans).then(() => done({ code: core.ExportResultCode.SUCCESS }));
      },
      shutdown: async () => undefined,
    };
    this.options = options;
    this.serializer = options.isJson ? otlp.JsonTraceSerializer : otlp.ProtobufTraceSerializer;
    this.resource = resources.resourceFromAttributes(options.resource);
    this.processor = new sdk.BatchSpanProcessor({ exporter, ...BATCHING, exportTimeoutMillis: EXPORT_TIMEOUT_MS });
  }

  add(span: Span): void {
    const { api, core } = this.otel;
    const { traceId, parentId, startMs, endMs = startMs, error } = span;
    const contextOf = (spanId: string) => ({ traceId, spanId, traceFlags: api.TraceFlags.SAMPLED });
    this.readClock();
    this.processor.onEnd({
      name: span.name,
      kind: span.kind,
      spanContext: () => contextOf(span.spanId),
      startTime: core.millisToHrTime(this.epochMs + startMs),
      endTime: core.millisToHrTime(this.epochMs + endMs),
      duration: core.millisToHrTime(endMs - startMs),
      status:
        error === undefined ? { code: api.SpanStatusCode.UNSET } : { code: api.SpanStatusCode.ERROR, message: error },
      attributes: span.attributes,
      resource: this.resource,
      instrumentationScope: SCOPE,
      ended: true,
      links: [],
      events: [],
      droppedAttributesCount: 0,
      droppedEventsCount: 0,
      droppedLinksCount: 0,
      ...(parentId === undefined ? {} : { parentSpanContext: contextOf(parentId) }),
    });
  }

  /** Sends the spans that are left, as far as the collector takes them in a moment. */
  async close(): Promise<void> {
    this.closing.abort();
    const limit = this.options.clock.setTimer(CLOSE_TIMEOUT_MS, () => {
      for (const request of this.requests) request.destroy();
    });
    // The processor does not wait for an export that has already begun.
    await Promise.all([this.lastExport, this.processor.shutdown()]);
    limit.cancel();
  }

  /** Posts a batch, and again after temporary failures. `close` ends the delay, and allows one last attempt. */
  private async send(spans: ReadableSpan[]): Promise<void> {
    const { clock, random } = this.options;
    const body = this.serializer.serializeRequest(spans);
    for (let attempts = 1; ; attempts++) {
      const response = await this.post(body);
      this.report(this.problemOf(response));
      const delayMs = retryDelayMs(response, attempts, clock.nowMs(), random);
      if (delayMs === undefined || this.closing.signal.aborted) return;
      await pause(clock, delayMs, this.closing.signal);
    }
  }

  /** Resolves to the response, or to the reason why there is none. */
  private post(body: Uint8Array | undefined): Promise<CollectorResponse | Error> {
    const { url, clock, isJson } = this.options;
    const type = isJson ? 'application/json' : 'application/x-protobuf';
    const headers = { 'user-agent': 'rfs', ...this.options.headers, 'content-type': type };
    return new Promise((resolve) => {
      const request = httpRequest(url, { method: 'POST', headers });
      // The timeout covers the whole response, because a collector could trickle bytes indefinitely.
      const limit = clock.setTimer(RESPONSE_TIMEOUT_MS, () => request.destroy(new Error('the request timed out')));
      const finish = (response: CollectorResponse | Error): void => {
        limit.cancel();
        this.requests.delete(request);
        resolve(response);
      };
      request.once('response', (response) => {
        const received = new ByteWriter(256);
        let bytes = 0;
        response.on('error', finish).on('data', (chunk: Buffer) => {
          if (bytes < MAX_RESPONSE_BYTES) received.bytes(chunk);
          bytes += chunk.length;
        });
        const { statusCode: status = 0, headers: given } = response;
        response.on('end', () => finish({ status, retryAfter: given['retry-after'], body: received.copy() }));
      });
      this.requests.add(request);
      request.on('error', finish).end(body);
    });
  }

  /** Why spans were not taken; undefined if all were. A collector reports a partial success with the status 200. */
  private problemOf(response: CollectorResponse | Error): string | number | undefined {
    if (response instanceof Error) return response.message;
    if (response.status >= 300) return response.status;
    try {
      const { rejectedSpans, errorMessage } = this.serializer.deserializeResponse(response.body).partialSuccess ?? {};
      return Number(rejectedSpans) > 0 ? `${rejectedSpans} spans were rejected: ${errorMessage ?? ''}` : undefined;
    } catch {
      return 'the response is not OTLP';
    }
  }

  /** Reports only changes, so that a collector that is unavailable does not fill the log. */
  private report(reason: string | number | undefined): void {
    const hasFailed = reason !== undefined;
    if (hasFailed === this.isFailing) return;
    this.isFailing = hasFailed;
    const { report, url } = this.options;
    // The rest of the URL may have credentials.
    if (hasFailed) report('traces cannot be sent', { url: url.origin + url.pathname, reason });
    else report('traces are sent again', {});
  }

  /** The wall clock drops the fraction of a ms. So the largest difference between both clocks is the best one. */
  private readClock(): void {
    const { clock } = this.options;
    const differenceMs = clock.nowMs() - clock.monotonicMs();
    if (Math.abs(differenceMs - this.epochMs) > CLOCK_STEP_MS) this.epochMs = differenceMs;
    else this.epochMs = Math.max(this.epochMs, differenceMs);
  }
}
