import { type ChangeEvent, type EventSourcedInode, EventSourcedNamespace } from '../../events/index.js';
import { type ModelInode, modelFileLengthOf } from '../model/model-files.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimNamenodeServices } from '../world/types.js';

/**
 * Somebody who follows the events of the namespace, now at one namenode and then at another. They know nothing else,
 * and must have the same namespace as the model.
 */
export class NamespaceEventChecker {
  private readonly tree = new EventSourcedNamespace();
  private next: number;

  constructor(firstIndex: number) {
    this.next = firstIndex;
  }

  /** Reads everything that this namenode has, after what was read before. */
  follow({ services }: SimNamenodeServices): void {
    while (this.next <= services.machine.appliedIndex) {
      const page = services.clients.events.read(this.next);
      assertInvariant(page !== undefined, 'events', () => `the events from ${this.next} on are gone`);
      for (const { event, json } of page.events) {
        if (event.index >= this.next) this.apply(JSON.parse(json) as ChangeEvent);
      }
      this.next = Math.max(this.next, page.next);
    }
  }

  /** All events up to the end of the log were read. */
  check(model: ModelInode): void {
    const wrong = difference('', this.tree.root, model);
    assertInvariant(wrong === undefined, 'events', () => `what the events tell is not the namespace: ${wrong}`);
  }

  private apply(event: ChangeEvent): void {
    try {
      this.tree.apply(event);
    } catch (error) {
      assertInvariant(false, 'events', () => (error as Error).message);
    }
  }
}

/** The first difference below `path`. */
function difference(path: string, fromEvents: EventSourcedInode, model: ModelInode): string | undefined {
  if (fromEvents.isUnknown) return undefined;
  const expected = path === '' ? '' : modelText(model);
  const found = path === '' ? '' : formatEventInode(fromEvents, model.holder !== undefined);
  if (found !== expected) return `${path}: ${found}, not ${expected}`;
  const [here, there] = [
    fromEvents.children ?? new Map<string, EventSourcedInode>(),
    model.children ?? new Map<string, ModelInode>(),
  ];
  for (const name of here.keys()) if (!there.has(name)) return `${path}/${name} does not exist`;
  for (const [name, node] of there) {
    const below = here.get(name);
    const wrong = below === undefined ? `${path}/${name} is missing` : difference(`${path}/${name}`, below, node);
    if (wrong !== undefined) return wrong;
  }
  return undefined;
}

/** No events tell how much of an open file was written. */
function formatEventInode(
  { children, target, owner, group, mode, replication, length, modified }: EventSourcedInode,
  open: boolean,
): string {
  const whose = `${owner}:${group} ${mode}`;
  if (target !== undefined) return `link ${whose} ${target}`;
  if (children !== undefined) return `directory ${whose}`;
  return open ? `open file ${whose} ${replication}` : `file ${whose} ${replication}*${length} ${modified}`;
}

function modelText(node: ModelInode): string {
  const { owner, group, replication, target, children, mtimeMs, holder } = node;
  const mode = node.mode.toString(8);
  const shown = {
    owner,
    group,
    mode,
    replication,
    target,
    length: modelFileLengthOf(node),
    modified: mtimeMs,
    hasAcl: false,
  };
  return formatEventInode({ ...shown, children: children && new Map() }, holder !== undefined);
}
