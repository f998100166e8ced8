import { createPolicyPathMatcher, resourcePathPrefixesOf } from './path-matcher.js';
import type { PolicyPathResource } from './policy-set.js';
import type { AccessRequest } from './request.js';

interface Entry<T> {
  readonly matches: (request: AccessRequest) => boolean;
  readonly value: T;
}

interface Node<T> {
  /** The text between the parent and this node. */
  label: string;
  /** The child nodes, keyed by the first UTF-16 code unit of their labels. */
  readonly children: Map<number, Node<T>>;
  readonly entries: Entry<T>[];
}

/** Finds the values whose resources match a path. A radix tree of their literal prefixes leaves few to be tried. */
export class PolicyResourceIndex<T> {
  private readonly root = nodeOf<T>('');

  add(resource: PolicyPathResource, value: T): void {
    const entry = { matches: createPolicyPathMatcher(resource), value };
    for (const prefix of resourcePathPrefixesOf(resource)) this.nodeAt(prefix).entries.push(entry);
  }

  /** A value that was added with several prefixes may be found more than once. */
  find(request: AccessRequest): T[] {
    const { path } = request;
    const found: T[] = [];
    let at = 0;
    for (let node: Node<T> | undefined = this.root; node !== undefined && path.startsWith(node.label, at);) {
      for (const { matches, value } of node.entries) if (matches(request)) found.push(value);
      at += node.label.length;
      node = at < path.length ? node.children.get(path.charCodeAt(at)) : undefined;
    }
    return found;
  }

  private nodeAt(prefix: string): Node<T> {
    let node = this.root;
    for (let at = 0; at < prefix.length; at += node.label.length) {
      const first = prefix.charCodeAt(at);
      let child = node.children.get(first) ?? nodeOf<T>(prefix.slice(at));
      let common = 0;
      while (common < child.label.length && child.label[common] === prefix[at + common]) common++;
      if (common < child.label.length) {
        const below = child;
        child = nodeOf(below.label.slice(0, common));
        below.label = below.label.slice(common);
        child.children.set(below.label.charCodeAt(0), below);
      }
      node.children.set(first, child);
      node = child;
    }
    return node;
  }
}

function nodeOf<T>(label: string): Node<T> {
  return { label, children: new Map(), entries: [] };
}
