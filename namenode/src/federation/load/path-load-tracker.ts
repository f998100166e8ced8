/** How one period changes an average with exponential decay: it becomes `average * kept + count * gain`. */
export interface ExponentialDecay {
  readonly kept: number;
  readonly gain: number;
}

/** The decay of a rate per second over `elapsedMs`. */
export function exponentialDecayOver(elapsedMs: number, halfLifeMs: number): ExponentialDecay {
  if (elapsedMs <= 0) return { kept: 1, gain: 0 };
  const kept = 0.5 ** (elapsedMs / halfLifeMs);
  return { kept, gain: (1000 * (1 - kept)) / elapsedMs };
}

/** The rate of calls, in ops/s, at and below a path. */
export interface PathCallRate {
  readonly calls: number;
  /** The rate of the calls that go to many small children, and that spreading would distribute. */
  readonly spreadableCalls: number;
}

/** When the number of paths exceeds this limit, the colder half is evicted. */
const MAX_PATHS = 2048;
const MAX_DEPTH = 16;
/** A child with more than this fraction of its directory's load is not small. */
export const SMALL_CHILD_LOAD_FRACTION = 0.1;

class Node {
  calls = 0;
  /** The calls counted since the last decay. */
  fresh = 0;
  /** The child with the empty name counts the calls on the directory itself. */
  children: Map<string, Node> | undefined;
}

/**
 * Counts calls by path, in a tree of bounded size. A call adds at most one path, so millions of files in one directory
 * do not evict their ancestors.
 */
export class PathLoadTracker {
  /** The number of paths in memory. */
  size = 0;
  private readonly root = new Node();
  private gain = 1;

  record(components: readonly string[], calls: number): void {
    let node = this.root;
    node.fresh += calls;
    for (let depth = 0; depth <= components.length && depth < MAX_DEPTH; depth++) {
      const name = components[depth] ?? '';
      const known = node.children?.get(name);
      const child = known ?? new Node();
      child.fresh += calls;
      if (known === undefined) {
        node.children ??= new Map();
        node.children.set(name, child);
        if (++this.size > MAX_PATHS) this.forgetColderHalf();
        return;
      }
      node = child;
    }
  }

  /** Ends a measurement period, and applies the decay. */
  decay({ kept, gain }: ExponentialDecay): void {
    for (const node of this.nodes()) {
      node.calls = node.calls * kept + node.fresh * gain;
      node.fresh = 0;
    }
    this.gain = gain || this.gain;
  }

  /**
   * The paths with more than the fraction `share` of all calls and more than 1 op/s, parents first, excluding the root.
   */
  hottest(share: number): (readonly string[])[] {
    const found = [{ node: this.root, components: [] as string[] }];
    for (const { node, components } of found) {
      for (const [name, child] of node.children ?? []) {
        if (name !== '' && child.calls > Math.max(1, share * this.root.calls))
          found.push({ node: child, components: [...components, name] });
      }
    }
    return found.slice(1).map(({ components }) => components);
  }

  at(components: readonly string[]): PathCallRate {
    const { calls = 0, children = [] } =
      components.reduce<Node | undefined>((node, name) => node?.children?.get(name), this.root) ?? {};
    let spreadableCalls = calls;
    for (const [name, child] of children) {
      if (name === '' || child.calls > SMALL_CHILD_LOAD_FRACTION * calls) spreadableCalls -= child.calls;
    }
    return { calls, spreadableCalls: Math.max(0, spreadableCalls) };
  }

  /** Evicts the colder half of the paths. No child is hotter than its parent, so the remainder is still a tree. */
  private forgetColderHalf(): void {
    const heatOf = ({ calls, fresh }: Node): number => calls + fresh * this.gain;
    const nodes = this.nodes();
    const limit = Float64Array.from(nodes, heatOf).sort()[nodes.length >> 1] as number;
    for (const { children } of nodes) {
      for (const [name, child] of children ?? []) if (heatOf(child) <= limit) children?.delete(name);
    }
    this.size = this.nodes().length - 1;
  }

  private nodes(): Node[] {
    const found = [this.root];
    for (const { children } of found) for (const child of children?.values() ?? []) found.push(child);
    return found;
  }
}
