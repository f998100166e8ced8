/** Runs asynchronous work one piece after the other, in the order of the calls. */
export class Serial {
  private last: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.then(work);
    // The error belongs to the caller, and the next piece runs anyway.
    this.last = result.catch(() => undefined);
    return result;
  }
}
