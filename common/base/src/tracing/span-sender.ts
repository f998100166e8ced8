import type { ClientRequest } from 'node:http';
import type { Clock } from '../env/index.js';
import { httpRequest } from '../network/index.js';
import { encodeOtlpExportRequest, type OtlpResource } from './otlp.js';
import type { Span } from './span.js';
import type { SpanReceiver } from './tracer.js';

export interface SpanSenderOptions {
  /** The address to which traces are posted. */
  readonly url: URL;
  readonly resource: OtlpResource;
  readonly clock: Clock;
  /** Called when the collector stops taking spans, and when it takes them again. */
  readonly report: (message: string, facts: Readonly<Record<string, unknown>>) => void;
}

/** Finished spans wait this long for others, so that they are sent together. */
const GATHER_MS = 1000;
const BATCH_SPANS = 512;
/** The maximum number of spans buffered while the collector accepts none. Additional spans are dropped. */
const MAX_SPANS = 8192;
const RETRY_MS = 5000;
const RESPONSE_TIMEOUT_MS = 10_000;
/** How long the process waits for the collector before it exits. */
const LAST_MS = 1000;
/** The wall clock has whole ms. When it differs by more than this from the expected time, somebody has set it. */
const CLOCK_STEP_MS = 2;

/**
 * Sends spans in batches to an OpenTelemetry collector, with OTLP over HTTP. No call waits for it. While the collector
 * is slow or unavailable, spans wait in limited memory.
 */
export class SpanSender implements SpanReceiver {
  private readonly options: SpanSenderOptions;
  private spans: Span[] = [];
  private lost = 0;
  /** Runs while there are spans. */
  private work: Promise<void> | undefined;
  private endPause: (() => void) | undefined;
  private request: ClientRequest | undefined;
  private failing = false;
  private closing = false;
  /** The wall clock at monotonic time 0. */
  private epochMs = Number.NEGATIVE_INFINITY;

  constructor(options: SpanSenderOptions) {
    this.options = options;
  }

  add(span: Span): void {
    this.readClock();
    if (this.spans.length >= MAX_SPANS) {
      this.lost++;
      return;
    }
    this.spans.push(span);
    if (this.spans.length === BATCH_SPANS && !this.failing) this.endPause?.();
    this.work ??= this.sendAll();
  }

  /** Sends the spans that are left, as far as the collector takes them in a moment. */
  async close(): Promise<void> {
    this.closing = true;
    this.endPause?.();
    const limit = this.options.clock.setTimer(LAST_MS, () => this.request?.destroy());
    await this.work;
    limit.cancel();
  }

  private async sendAll(): Promise<void> {
    await this.pause(GATHER_MS);
    while (this.spans.length > 0) {
      const batch = this.spans.splice(0, BATCH_SPANS);
      const response = await this.post(encodeOtlpExportRequest(this.options.resource, batch, this.epochMs));
      const taken = typeof response === 'number' && response < 300;
      this.report(taken, response);
      if (!taken && isRetriable(response)) {
        const room = Math.min(batch.length, MAX_SPANS - this.spans.length);
        this.spans = [...batch.slice(0, room), ...this.spans];
        this.lost += batch.length - room;
        if (this.closing) break;
        await this.pause(RETRY_MS);
        continue;
      }
      if (!taken) this.lost += batch.length;
      if (this.spans.length < BATCH_SPANS) await this.pause(GATHER_MS);
    }
    this.work = undefined;
  }

  /** Resolves to the status of the response, or to the reason why there is none. */
  private post(body: string): Promise<number | Error> {
    const { url, clock } = this.options;
    return new Promise((resolve) => {
      const headers = { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(body) };
      const request = httpRequest(url, { method: 'POST', headers }).once('response', (response) => {
        response.resume();
        response.on('error', finish);
        response.on('end', () => finish(response.statusCode ?? 0));
      });
      // The timeout covers the whole response, because a collector could trickle bytes indefinitely.
      const limit = clock.setTimer(RESPONSE_TIMEOUT_MS, () => request.destroy(new Error('the request timed out')));
      const finish = (response: number | Error): void => {
        limit.cancel();
        resolve(response);
      };
      request.on('error', finish);
      request.end(body);
      this.request = request;
    });
  }

  /** Reports only changes, so that a collector that is unavailable does not fill the log. */
  private report(taken: boolean, response: number | Error): void {
    if (taken !== this.failing) return;
    this.failing = !taken;
    const { report, url } = this.options;
    if (taken) report('traces are sent again', { lost: this.lost });
    else
      report('traces cannot be sent', {
        url: url.href,
        reason: response instanceof Error ? response.message : response,
      });
    this.lost = 0;
  }

  private async pause(ms: number): Promise<void> {
    if (this.closing) return;
    await new Promise<void>((resolve) => {
      const timer = this.options.clock.setTimer(ms, resolve);
      this.endPause = () => {
        timer.cancel();
        resolve();
      };
    });
    this.endPause = undefined;
  }

  /** The wall clock drops the fraction of a ms. So the largest difference between both clocks is the best one. */
  private readClock(): void {
    const { clock } = this.options;
    const differenceMs = clock.nowMs() - clock.monotonicMs();
    if (Math.abs(differenceMs - this.epochMs) > CLOCK_STEP_MS) this.epochMs = differenceMs;
    else this.epochMs = Math.max(this.epochMs, differenceMs);
  }
}

/** False when the collector would refuse the same spans again. */
function isRetriable(response: number | Error): boolean {
  return typeof response !== 'number' || response >= 500 || response === 408 || response === 429;
}
