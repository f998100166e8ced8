import { AsyncLocalStorage } from 'node:async_hooks';

/** A task that is not due works on at most this many items, so that its held output stays small. */
const MAX_ITEMS_AHEAD = 32;

/** The place of a task in the order of the output. It is due when all earlier tasks have ended. */
class OutputSlot {
  isDue = false;
  aheadCount = 0;
  readonly held: (() => void)[] = [];
  readonly arrival = Promise.withResolvers<void>();

  begin(): this {
    this.isDue = true;
    for (const action of this.held.splice(0)) action();
    this.arrival.resolve();
    return this;
  }
}

/** How the items of one list may overlap. */
export interface Overlap<T> {
  /** The number of items that have begun but whose output is not complete. */
  readonly maxItems: number;
  /** True if `item` must not begin before `earlier` has ended. */
  conflicts(item: T, earlier: T): boolean;
}

/**
 * Overlaps the work on a tree, and orders its output as if one item had followed another, depth first. Only tasks that
 * are due start further tasks, so at most `maxItems` run for each level of the tree.
 */
export class OrderedTasks {
  private readonly slots = new AsyncLocalStorage<OutputSlot>({ defaultValue: new OutputSlot().begin() });
  private failure: { readonly error: unknown } | undefined;

  /** Runs `action` as soon as all earlier tasks have ended. It must not throw, or use this object. */
  inOrder(action: () => void): void {
    const slot = this.slots.getStore() as OutputSlot;
    if (slot.isDue) action();
    else slot.held.push(action);
  }

  /**
   * Works on all items. `work` may call `forEach` again. After an error of `work`, no list begins another item, and
   * each throws that error. It returns or throws only when its work has ended.
   * @param items may call `inOrder` only before its first item
   */
  async forEach<T>(
    items: Iterable<T> | AsyncIterable<T>,
    { maxItems, conflicts }: Overlap<T>,
    work: (item: T) => Promise<void>,
  ): Promise<void> {
    const own = this.slots.getStore() as OutputSlot;
    const attempt = (item: T): Promise<void> =>
      work(item).catch((error) => {
        this.failure ??= { error };
      });
    /** The items that may be running. `ended` also waits for the earlier ones. */
    const window: { readonly item: T; readonly ended: Promise<void> }[] = [];
    let allEnded = Promise.resolve();
    try {
      for await (const item of items) {
        if (!own.isDue && own.aheadCount++ >= MAX_ITEMS_AHEAD) await own.arrival.promise;
        if (window.length >= maxItems) await window.shift()?.ended;
        await window.findLast((earlier) => conflicts(item, earlier.item))?.ended;
        if (this.failure !== undefined) break;
        if (own.isDue) {
          const slot = new OutputSlot();
          const running = this.slots.run(slot, attempt, item);
          allEnded = allEnded.then(() => slot.begin()).then(() => running);
          window.push({ item, ended: allEnded });
        } else await attempt(item);
      }
    } finally {
      await allEnded;
    }
    if (this.failure !== undefined) throw this.failure.error;
  }
}
