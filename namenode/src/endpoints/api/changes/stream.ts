import type { ServerResponse } from 'node:http';
import type { Clock } from '@rfs/base/env';

/** Events for one caller; see EventReader in the service. */
export interface EventSource {
  readonly next: number;
  readonly isAtEnd: boolean;
  read(isSliceOver: () => boolean): Buffer | string | undefined;
}

/** A reader is behind when so much is waiting for it. Fewer but larger writes cost less. */
const MAX_WAITING_BYTES = 256 * 1024;

/** Sends the events of one source at the speed of its reader. */
export class EventStream {
  /** The user whose share of the scheduler the stream uses. */
  readonly user: string;
  private readonly response: ServerResponse;
  private readonly source: EventSource;
  /** The stream ends when everything up to this index was sent; undefined: it follows the changes. */
  private readonly until: number | undefined;
  private readonly clock: Clock;
  private readonly wake: (stream: EventStream) => void;
  private waitsForReader = false;
  private sentNext: number;

  constructor(
    user: string,
    response: ServerResponse,
    source: EventSource,
    until: number | undefined,
    clock: Clock,
    wake: (stream: EventStream) => void,
  ) {
    this.user = user;
    this.response = response;
    this.source = source;
    this.until = until;
    this.clock = clock;
    this.wake = wake;
    this.sentNext = source.next;
    response.on('drain', () => {
      this.waitsForReader = false;
      this.wake(this);
    });
  }

  /** Sends what there is, until the reader is behind. Returns true if there was more to send at `endMs`. */
  go(endMs: number): boolean {
    // PERF: everything that is written in this iteration of the event loop goes to the system at once. The response's own `cork` writes twice.
    const { socket } = this.response;
    socket?.cork();
    const hasMore = this.write(endMs);
    socket?.uncork();
    return hasMore;
  }

  private write(endMs: number): boolean {
    const { source, response, clock, until } = this;
    const isSliceOver = (): boolean => clock.monotonicMs() >= endMs;
    while (!this.waitsForReader && !response.writableEnded && !response.destroyed) {
      if (until !== undefined && source.next > until) {
        response.end();
        return false;
      }
      if (source.isAtEnd) return false;
      if (isSliceOver()) return true;
      const text = source.read(isSliceOver);
      if (text === undefined) {
        response.end(
          `event: gone\ndata: ${JSON.stringify({ from: source.next, message: 'These events are no longer kept' })}\n\n`,
        );
        return false;
      }
      if (text.length === 0) continue;
      this.sentNext = source.next;
      const isTaken = response.write(text);
      this.waitsForReader = !isTaken && response.writableLength > MAX_WAITING_BYTES;
    }
    return false;
  }

  /**
   * The namenode stops. An answer that should have reached a certain index is broken off, because its reader would take
   * a normal end for the end of the events.
   */
  stop(): void {
    if (this.until === undefined) this.response.end();
    else this.abort();
  }

  /** Breaks the connection, so that the reader knows that events are missing. */
  abort(): void {
    this.response.destroy();
  }

  /**
   * Shows that the connection is alive. The id moves on too, even if no event was for this reader. Otherwise a reader
   * of a quiet directory would later ask for events that are long gone.
   */
  beat(): void {
    const { response, source } = this;
    if (this.waitsForReader || response.writableEnded) return;
    const isNews = source.next !== this.sentNext;
    this.sentNext = source.next;
    response.write(isNews ? `id: ${source.next - 1}\n\n` : ': alive\n\n');
  }
}
