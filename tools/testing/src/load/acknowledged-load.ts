import type { CrashTolerantNamenodeClient } from './crash-tolerant-client.js';

/** How many chains of changes run at the same time. */
const LANES = 32;

/** Paths, and whether each exists after the change. */
export type ExpectedPathExistence = readonly (readonly [path: string, exists: boolean])[];

/** Is told of each change before it is requested, and when it is acknowledged. */
export interface LoadChangeListener {
  requested(after: ExpectedPathExistence): void;
  acknowledged(after: ExpectedPathExistence): void;
}

/**
 * Changes a namespace as fast as possible and remembers what was acknowledged. After a crash, a test can check every
 * acknowledged change. Each chain has its own paths. When the outcome of a change is unknown, its paths are not
 * checked.
 */
export class AcknowledgedLoad {
  private readonly caller: CrashTolerantNamenodeClient;
  private readonly root: string;
  private readonly watch: LoadChangeListener | undefined;
  private readonly expected = new Map<string, boolean>();
  private next = 0;
  private stopping = false;

  constructor(caller: CrashTolerantNamenodeClient, root: string, watch?: LoadChangeListener) {
    this.caller = caller;
    this.root = root;
    this.watch = watch;
  }

  /** Number of paths whose state is known. */
  get acknowledged(): number {
    return this.expected.size;
  }

  /** Runs until every lane has a call with an unknown outcome, or until `stop`. */
  async run(): Promise<void> {
    this.stopping = false;
    await Promise.all(Array.from({ length: LANES }, () => this.lane()));
  }

  stop(): void {
    this.stopping = true;
  }

  /** Checks everything that was acknowledged so far, through `caller`. Returns the paths that are wrong. */
  async missing(caller = this.caller): Promise<string[]> {
    const wrong: string[] = [];
    const entries = [...this.expected];
    for (let from = 0; from < entries.length; from += LANES) {
      const part = entries.slice(from, from + LANES);
      const found = await Promise.all(part.map(([path]) => caller.exists(path)));
      part.forEach(([path, wanted], index) => {
        if (found[index] !== wanted) wrong.push(`${path}: ${wanted ? 'lost' : 'came back'} (${found[index]})`);
      });
    }
    return wrong;
  }

  private async lane(): Promise<void> {
    while (!this.stopping && (await this.chain(this.next++)));
  }

  /** Makes one chain of changes. Returns false when the outcome of one is unknown. */
  private async chain(number: number): Promise<boolean> {
    const path = `${this.root}/${number % 16}/${number}`;
    const moved = `${path}-moved`;
    if (!(await this.step([[path, true]], () => this.create(path, number)))) return false;
    if (number % 4 === 2) {
      const after: [string, boolean][] = [
        [path, false],
        [moved, true],
      ];
      return this.step(after, () => this.caller.rename(path, moved));
    }
    if (number % 4 === 3) return this.step([[path, false]], () => this.caller.remove(path));
    return true;
  }

  private create(path: string, number: number): Promise<'done' | 'unknown'> {
    return number % 2 === 0 ? this.caller.mkdirs(path) : this.caller.makeFile(path);
  }

  private async step(after: ExpectedPathExistence, change: () => Promise<'done' | 'unknown'>): Promise<boolean> {
    for (const [path] of after) this.expected.delete(path);
    this.watch?.requested(after);
    if ((await change()) === 'unknown') return false;
    this.watch?.acknowledged(after);
    for (const [path, exists] of after) this.expected.set(path, exists);
    return true;
  }
}
