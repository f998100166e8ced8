/** `error` is null when the disk call succeeded. */
export type DiskResult<T> = (error: Error | null, value: T) => void;

/** Whether a caller keeps waiting for a stalled disk or fails. Readers and writers fail, and use another datanode. */
export type CallTimeout = 'waits' | 'leaves';

/** One I/O call to a disk. The caller may receive an error while the system call is still running. */
export class DiskCall<T> {
  /** The client on whose behalf the call is made. */
  readonly client: string;
  readonly timeouts: CallTimeout;
  /** When the call began, in ticks of the queue's timer. */
  begun = 0;
  private readonly start: (response: DiskResult<T>) => void;
  private over: (() => void) | null;
  private done: DiskResult<T> | null;

  /** @param over called once, when the call cannot have any effect any more */
  constructor(
    client: string,
    timeouts: CallTimeout,
    start: (response: DiskResult<T>) => void,
    done: DiskResult<T>,
    over: () => void,
  ) {
    this.client = client;
    this.timeouts = timeouts;
    this.start = start;
    this.done = done;
    this.over = over;
  }

  /** @param left called when the system call has returned, before the caller gets the result */
  begin(left: (call: DiskCall<unknown>) => void): void {
    this.start((error, value) => {
      left(this as DiskCall<unknown>);
      this.end();
      this.complete(error, value);
    });
  }

  /** Fails the call for its caller. The system call may still be running. */
  refuse(error: Error): void {
    this.complete(error, undefined as T);
  }

  /** Cancels a call that will never begin, or whose disk has failed. The error is delivered asynchronously. */
  drop(error: Error): void {
    this.end();
    queueMicrotask(() => this.refuse(error));
  }

  private end(): void {
    const { over } = this;
    this.over = null;
    over?.();
  }

  private complete(error: Error | null, value: T): void {
    const { done } = this;
    this.done = null;
    done?.(error, value);
  }
}
