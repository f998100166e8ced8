/** Runs asynchronous tasks one at a time, in call order. */
export class SerialQueue {
  private last: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.then(work);
    // The caller gets the error. The next task runs regardless.
    this.last = result.catch(() => undefined);
    return result;
  }
}
