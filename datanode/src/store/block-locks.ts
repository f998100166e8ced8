/** Runs operations on the same block one after another. Blocks without an operation use no memory. */
export class BlockLocks {
  private readonly last = new Map<number, Promise<unknown>>();

  run<T>(blockId: number, action: () => Promise<T>): Promise<T> {
    const before = this.last.get(blockId);
    const result = before === undefined ? action() : before.then(action, action);
    this.last.set(blockId, result);
    const forget = () => {
      if (this.last.get(blockId) === result) this.last.delete(blockId);
    };
    result.then(forget, forget);
    return result;
  }

  isHeld(blockId: number): boolean {
    return this.last.has(blockId);
  }

  /** Resolves when the operations that have been started so far have ended. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.last.values());
  }
}
