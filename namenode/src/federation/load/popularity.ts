/** How one period changes an average with exponential decay: it becomes `average * kept + count * gain`. */
export interface Decay {
  readonly kept: number;
  readonly gain: number;
}

/** The decay of a rate per second over `elapsedMs`. */
export function decayOver(elapsedMs: number, halfLifeMs: number): Decay {
  if (elapsedMs <= 0) return { kept: 1, gain: 0 };
  const kept = 0.5 ** (elapsedMs / halfLifeMs);
  return { kept, gain: (1000 * (1 - kept)) / elapsedMs };
}

/** The calls a second at and below a path. */
export interface Heat {
  readonly calls: number;
  /** Those that go to many small children. */
  readonly spreadableCalls: number;
}

/** With more paths than this, the colder half is forgotten. */
const MAX_PATHS = 2048;
const MAX_DEPTH = 16;
/** A child with more than this share of its directory is not small. */
export const SMALL_CHILD = 0.1;

class Node {
  calls = 0;
  /** Counted since the last decay. */
  fresh = 0;
  /** Under the empty name are the calls about the directory itself. */
  children: Map<string, Node> | undefined;
}

/**
 * Counts calls by path, in a tree of bounded size. A call adds at most one path, so millions of files in one directory do
 * not push out the directories above them.
 */
export class Popularity {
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

  /** Ends a period. */
  decay({ kept, gain }: Decay): void {
    for (const node of this.nodes()) {
      node.calls = node.calls * kept + node.fresh * gain;
      node.fresh = 0;
    }
    this.gain = gain || this.gain;
  }

  /** The paths with at least `share` of all calls and one a second, parents first, without the root. */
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

  at(components: readonly string[]): Heat {
    const { calls = 0, children = [] } =
      components.reduce<Node | undefined>((node, name) => node?.children?.get(name), this.root) ?? {};
    let spreadableCalls = calls;
    for (const [name, child] of children) {
      if (name === '' || child.calls > SMALL_CHILD * calls) spreadableCalls -= child.calls;
    }
    return { calls, spreadableCalls: Math.max(0, spreadableCalls) };
  }

  /** No child is hotter than its parent, so what stays is a tree. */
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
