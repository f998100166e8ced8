/** `error` is null when the disk call succeeded. */
export type DiskResult<T> = (error: Error | null, value: T) => void;

/** What a caller does while the disk does not answer. A reader or a writer should use another datanode. */
export type CallTimeout = 'waits' | 'leaves';

/** One call to a disk. It ends for the caller when it gets an answer. For the system it may end later. */
export class DiskCall<T> {
  /** For whom it is made. */
  readonly client: string;
  readonly timeouts: CallTimeout;
  /** When the call began, counted in the looks of the queue. */
  begun = 0;
  private readonly ask: (answer: DiskResult<T>) => void;
  private over: (() => void) | null;
  private done: DiskResult<T> | null;

  /** @param over called once, when the call cannot have any effect any more */
  constructor(
    client: string,
    timeouts: CallTimeout,
    ask: (answer: DiskResult<T>) => void,
    done: DiskResult<T>,
    over: () => void,
  ) {
    this.client = client;
    this.timeouts = timeouts;
    this.ask = ask;
    this.done = done;
    this.over = over;
  }

  /** @param left called when the system call has returned, before the caller gets the answer */
  begin(left: (call: DiskCall<unknown>) => void): void {
    this.ask((error, value) => {
      left(this as DiskCall<unknown>);
      this.end();
      this.complete(error, value);
    });
  }

  /** The caller stops waiting. The system call may still be running. */
  refuse(error: Error): void {
    this.complete(error, undefined as T);
  }

  /**
   * Ends a call that will never begin, or whose disk will not be used again. The caller gets the error after its
   * current function has returned.
   */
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
