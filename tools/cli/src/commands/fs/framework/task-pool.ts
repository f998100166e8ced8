/** Runs a limited number of tasks at a time. A caller with another task waits until one has ended. */
export class TaskPool {
  private readonly width: number;
  private readonly running = new Set<Promise<void>>();
  private failure: { error: unknown } | undefined;

  constructor(width: number) {
    this.width = width;
  }

  /**
   * Resolves when the task has started. If an earlier task has failed, its error is thrown by this method or by {@link
   * finish}.
   */
  async run(work: () => Promise<void>): Promise<void> {
    while (this.running.size >= this.width) await Promise.race(this.running);
    this.rethrow();
    const task: Promise<void> = work()
      .catch((error: unknown) => {
        this.failure ??= { error };
      })
      .finally(() => this.running.delete(task));
    this.running.add(task);
  }

  /** Waits for the running tasks. */
  async drain(): Promise<void> {
    await Promise.all(this.running);
  }

  async finish(): Promise<void> {
    await this.drain();
    this.rethrow();
  }

  private rethrow(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }
}
