import type { ServerResponse } from 'node:http';
import { maxOf } from '@rfs/base/collections';
import { type Clock, PeriodicTask, type Timer } from '@rfs/base/env';
import { type Failure, FailureError } from '@rfs/base/failure';
import { type ChangeEventBatch, ServerSentEventParser } from '@rfs/client/http';
import { refusalError } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import type { NameserviceHttpClient } from '../../nameservice-http-client.js';
import type { ChangeFeedRange } from './range.js';

/** An event waits this long for older ones of other nameservices. */
const HOLD_MS = 200;
/** A nameservice's stream counts as failed after this much silence. It sends a keep-alive every 15 s. */
const SILENCE_MS = 40_000;
const BEAT_MS = 15_000;

/** The events of one nameservice that have arrived and were not sent yet. */
class Source {
  /** Everything up to this index was sent. */
  index = '';
  readonly name: string;
  /** The unsent changes in reverse order: the next change is the last element. */
  waiting: ChangeEventBatch[] = [];
  /** When `waiting` last became empty, or was filled. */
  sinceMs = 0;
  hasEnded = false;
  isReading = false;
  private readonly bytes: AsyncIterator<Uint8Array, void>;
  private readonly clock: Clock;
  private readonly parser = new ServerSentEventParser();
  private readonly decoder = new TextDecoder();

  constructor(name: string, bytes: AsyncIterator<Uint8Array, void>, clock: Clock) {
    this.name = name;
    this.bytes = bytes;
    this.clock = clock;
  }

  /** The time of the next change; 0 for a change without events, which only advances the index. */
  get timeMs(): number {
    return Number(/"time":(\d+)/.exec(this.waiting.at(-1)?.lines[0] ?? '')?.[1] ?? 0);
  }

  /** Waits for more changes, or for the end of the stream. Throws FailureError. */
  async read(onSilence: () => void): Promise<void> {
    while (this.waiting.length === 0 && !this.hasEnded) {
      const silence = this.clock.setTimer(SILENCE_MS, onSilence);
      const { value } = await this.bytes.next().finally(() => silence.cancel());
      this.hasEnded = value === undefined;
      this.waiting = this.parser.take(this.decoder.decode(value ?? undefined, { stream: true })).reverse();
      if (this.parser.gone !== undefined) throw refusalError('RetriableException', this.parser.gone);
    }
    this.sinceMs = this.clock.monotonicMs();
  }
}

/**
 * Merges the events of all nameservices into one stream. Each nameservice's events keep their order, and the oldest
 * pending event is sent first. When one nameservice's stream fails, the merged stream is aborted, and its reader
 * resumes from its position.
 */
export class FederatedChangeFeedStream {
  private sources: Source[] = [];
  /**
   * The sources, indexed by nameservice number. A removed nameservice has no source, but keeps its slot in the stream
   * position.
   */
  private places: (Source | undefined)[] = [];
  private readonly stopped = new AbortController();
  private readonly response: ServerResponse;
  private readonly range: ChangeFeedRange;
  private readonly clock: Clock;
  private held: Timer | undefined;
  private heartbeat: PeriodicTask | undefined;

  constructor(response: ServerResponse, range: ChangeFeedRange, clock: Clock) {
    this.response = response;
    this.range = range;
    this.clock = clock;
    response.once('close', () => {
      this.stopped.abort();
      this.held?.cancel();
      this.heartbeat?.stop();
    });
  }

  /** Opens the streams of all nameservices. Returns the first refusal. */
  async open(nameservices: NameserviceHttpClient, identity: Identity): Promise<Failure | undefined> {
    const { below, from, follows } = this.range;
    const open = async (nameservice: number): Promise<Source> => {
      const first = from === 'now' ? from : from[nameservice];
      const query = new URLSearchParams({
        path: below || '/',
        follow: String(follows),
        ...(first === undefined ? {} : { from: String(first) }),
      });
      const response = await nameservices.request(nameservice, {
        url: `/events?${query}`,
        identity,
        signal: this.stopped.signal,
      });
      const source = new Source(
        nameservices.gatherer.nameOf(nameservice),
        nameservices.bodyOf(nameservice, response),
        this.clock,
      );
      await source.read(this.abort);
      // The first event id gives the start position of the stream.
      source.index = source.waiting.pop()?.position ?? '';
      return source;
    };
    try {
      const { numbers, count } = nameservices.gatherer;
      this.sources = await Promise.all(numbers.map(open));
      this.places = Array.from({ length: count }, (_, nameservice) => this.sources[numbers.indexOf(nameservice)]);
      return undefined;
    } catch (error) {
      this.stopped.abort();
      if (!(error instanceof FailureError)) throw error;
      return error.failure;
    }
  }

  /** Starts sending. Must be called after the response headers are written. */
  start(): void {
    this.heartbeat = new PeriodicTask(this.clock, BEAT_MS, () => {
      if (!this.response.writableNeedDrain && !this.response.writableEnded)
        this.response.write(`id: ${this.position}\n\n`);
    });
    this.response.write('retry: 1000\n');
    this.response.on('drain', this.pump);
    this.heartbeat.runNow();
    this.pump();
  }

  /** Breaks the connection, so that the reader knows that events are missing. */
  readonly abort = (): void => void this.response.destroy();

  private get position(): string {
    return this.places.map((source) => source?.index ?? '0').join('.');
  }

  private readonly pump = (): void => {
    const { response, sources } = this;
    this.held?.cancel();
    if (response.destroyed || response.writableEnded || response.writableNeedDrain) return;
    let text = '';
    for (let source = this.next(); source !== undefined; source = this.next()) text += this.take(source);
    if (text !== '') response.write(text);
    const ended = sources.filter(({ hasEnded }) => hasEnded).length;
    if (ended >= (this.range.follows ? 1 : sources.length)) response.end();
    else for (const source of sources) this.refill(source);
  };

  private refill(source: Source): void {
    if (source.waiting.length > 0 || source.hasEnded || source.isReading) return;
    source.isReading = true;
    source.read(this.abort).then(() => {
      source.isReading = false;
      this.pump();
    }, this.abort);
  }

  /** The source whose change goes next; undefined while an older one may still arrive. */
  private next(): Source | undefined {
    const { clock, sources } = this;
    const [first] = sources.filter(({ waiting }) => waiting.length > 0).sort((a, b) => a.timeMs - b.timeMs);
    const awaited = sources.filter(({ waiting, hasEnded }) => waiting.length === 0 && !hasEnded);
    if (first === undefined || awaited.length === 0) return first;
    if (!this.range.follows) return undefined;
    const nowMs = clock.monotonicMs();
    const ageMs = Math.max(clock.nowMs() - first.timeMs, nowMs - first.sinceMs);
    const leftMs = HOLD_MS - Math.min(ageMs, nowMs - maxOf(awaited.map(({ sinceMs }) => sinceMs)));
    if (leftMs <= 0) return first;
    this.held = clock.setTimer(Math.ceil(leftMs), this.pump);
    return undefined;
  }

  private take(source: Source): string {
    const { position: index, lines } = source.waiting.pop() as ChangeEventBatch;
    if (source.waiting.length === 0) source.sinceMs = this.clock.monotonicMs();
    source.index = index;
    const { position } = this;
    const place = `,"nameservice":${JSON.stringify(source.name)},"position":"${position}"}`;
    return lines
      .map((line, at) => `${at + 1 === lines.length ? `id: ${position}\n` : ''}data: ${line.slice(0, -1)}${place}\n\n`)
      .join('');
  }
}
