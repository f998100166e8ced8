import type { ServerResponse } from 'node:http';
import type { Clock } from '@rfs/base/env';

/** Events for one caller; see ChangeFeedReader in the service. */
export interface ChangeEventSource {
  readonly next: number;
  readonly isAtEnd: boolean;
  read(isSliceOver: () => boolean): Buffer | string | undefined;
}

/** Sending pauses when this many bytes are buffered for a reader. Fewer but larger writes cost less. */
const MAX_WAITING_BYTES = 256 * 1024;

/** Sends the events of one source at the speed of its reader. */
export class ChangeFeedStream {
  /** The user whose share of the scheduler the stream uses. */
  readonly user: string;
  private readonly response: ServerResponse;
  private readonly source: ChangeEventSource;
  /** The stream ends when everything up to this index was sent; undefined: it follows the changes. */
  private readonly until: number | undefined;
  private readonly clock: Clock;
  private readonly wake: (stream: ChangeFeedStream) => void;
  private waitsForReader = false;
  private sentNext: number;

  constructor(
    user: string,
    response: ServerResponse,
    source: ChangeEventSource,
    until: number | undefined,
    clock: Clock,
    wake: (stream: ChangeFeedStream) => void,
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

  /**
   * Sends the available events until the reader applies backpressure. Returns true if events remained at the deadline
   * `endMs`.
   */
  go(endMs: number): boolean {
    // PERF: corks the socket, so that all writes of this event-loop iteration become one system call. The response's
    // own `cork` writes twice.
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
   * Called when the namenode stops. A response that should have reached a certain index is aborted, because its reader
   * would mistake a normal end for the end of the events.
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
   * Sends a keep-alive. It also advances the event id, even if no event matched this reader. Otherwise a reader of an
   * idle directory would later request events that have expired.
   */
  beat(): void {
    const { response, source } = this;
    if (this.waitsForReader || response.writableEnded) return;
    const hasAdvanced = source.next !== this.sentNext;
    this.sentNext = source.next;
    response.write(hasAdvanced ? `id: ${source.next - 1}\n\n` : ': alive\n\n');
  }
}
