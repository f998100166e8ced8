import type { Store } from '@rfs/base/store';
import { NamespaceImportLoader } from '@rfs/namenode/namespace';

/** A transaction ends when it has written this much. LMDB is faster with large ones. */
const SLICE_BYTES = 16 << 20;
/** Some steps write nothing, but progress must be shown. */
const SLICE_STEPS = 200_000;

/** Runs the work of a loader in transactions. The next one is filled while the store writes the last. */
export class ImportTransactionBatcher {
  readonly loader: NamespaceImportLoader;
  private readonly store: Store;
  private written: Promise<Error | null> = Promise.resolve(null);

  constructor(store: Store) {
    this.store = store;
    this.loader = new NamespaceImportLoader(store);
  }

  /**
   * A transaction may end wherever `work` yields. If it throws, the present one is undone, and this object must not be
   * used again.
   * @param report receives the number of steps after each transaction
   */
  async run(work: Iterator<unknown>, report: (steps: number) => void = () => undefined): Promise<void> {
    for (let steps = 0, isDone = false; !isDone;) {
      const [maxSteps, maxBytes] = [steps + SLICE_STEPS, this.store.backlogBytes + SLICE_BYTES];
      this.loader.transaction(() => {
        for (; !isDone && steps < maxSteps && this.store.backlogBytes < maxBytes; steps++)
          isDone = work.next().done === true;
      });
      const error = await this.written;
      if (error !== null) throw error;
      this.written = new Promise((resolve) => this.store.whenDurable(resolve));
      report(steps);
    }
  }
}
