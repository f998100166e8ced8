import { invalidRequestRefusal } from '../errors.js';

/**
 * Turns the failures of parquet-wasm into rejections. When it panics in asynchronous work, the error is thrown outside
 * of any promise, and the promise that waits for the work never settles. A process runs one request at a time, so an
 * uncaught exception belongs to this work. The proxy does not use the process again afterwards.
 */
export class WasmPanicGuard {
  private readonly what: string;
  private failure: { readonly error: unknown } | undefined;
  private reject: ((error: unknown) => void) | undefined;
  private readonly onPanic = (error: unknown): void => void this.fail(invalidRequestRefusal(`${this.what}: ${error}`));

  /** @param what the prefix of the error message */
  constructor(what: string) {
    this.what = what;
    process.on('uncaughtException', this.onPanic);
  }

  /** Runs a call of the library. Its errors become INVALID_ARGUMENT. */
  run<T>(work: () => T | Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.reject = reject;
      if (this.failure !== undefined) reject(this.failure.error);
      else Promise.resolve().then(work).then(resolve, this.onPanic);
    });
  }

  /** Reads a stream of the library. */
  async *iterate<T>(stream: AsyncIterable<T>): AsyncGenerator<T, void> {
    const iterator = stream[Symbol.asyncIterator]();
    for (;;) {
      const next = await this.run(() => iterator.next());
      if (next.done) return;
      yield next.value;
    }
  }

  /**
   * Fails the running library call with an error from its input. The library cannot handle a rejected read, so it gets
   * a promise that never settles.
   */
  fail(error: unknown): Promise<never> {
    this.failure ??= { error };
    this.reject?.(this.failure.error);
    return new Promise(() => undefined);
  }

  close(): void {
    process.off('uncaughtException', this.onPanic);
  }
}
