/** One line of `rfs events --json`. */
export interface ChangeEvent {
  readonly index: number;
  readonly type: 'mkdir' | 'create' | 'close' | 'append' | 'rename' | 'delete' | 'attributes';
  readonly path: string;
  readonly destination?: string;
  readonly time: number;
  readonly owner?: string;
  readonly group?: string;
  readonly mode?: string;
  readonly replication?: number;
  readonly length?: number;
  readonly target?: string;
  readonly modified?: number;
  readonly acl?: readonly string[];
}

/** A file, directory or link, as far as the events have told about it. */
export interface EventSourcedInode {
  owner: string;
  group: string;
  /** Octal digits. */
  mode: string;
  replication: number;
  length: number;
  modified: number;
  hasAcl: boolean;
  /** It has come from where no events are, so nothing is known of it, or of what is below it. */
  readonly isUnknown?: true;
  readonly target: string | undefined;
  readonly children: Map<string, EventSourcedInode> | undefined;
}

/** Builds a namespace from nothing but its events, as a consumer would do it. */
export class EventSourcedNamespace {
  readonly root: EventSourcedInode = newNode({ type: 'mkdir', time: 0 });
  private index = 0;

  /** Applies the next event. Throws an error for one that does not fit the tree. */
  apply(event: ChangeEvent): void {
    if (event.index < this.index) throw new Error(`event ${event.index} after ${this.index}`);
    this.index = event.index;
    switch (event.type) {
      case 'mkdir':
      case 'create':
        this.put(event.path, newNode(event), event.time);
        return;
      case 'rename':
        this.put(event.destination ?? '', event.path === null ? unknownNode() : this.take(event), event.time);
        return;
      case 'delete':
        this.take(event);
        return;
      case 'close':
        Object.assign(this.at(event), { length: event.length, modified: event.time });
        return;
      case 'append':
        this.at(event);
        return;
      default:
        change(this.at(event), event);
    }
  }

  /** The node at the path of the event. */
  private at(event: ChangeEvent): EventSourcedInode {
    let at: EventSourcedInode | undefined = this.root;
    for (const name of namesIn(event.path)) at = at?.isUnknown ? unknownNode() : at?.children?.get(name);
    if (at === undefined) throw new Error(`no such path for ${JSON.stringify(event)}`);
    return at;
  }

  private put(path: string, node: EventSourcedInode, time: number): void {
    const names = namesIn(path);
    const name = names.pop() ?? '';
    const parent = this.at({ index: this.index, type: 'mkdir', path: `/${names.join('/')}`, time });
    parent.children?.set(name, node);
    parent.modified = time;
  }

  private take(event: ChangeEvent): EventSourcedInode {
    const node = this.at(event);
    const names = namesIn(event.path);
    const name = names.pop() ?? '';
    const parent = this.at({ ...event, path: `/${names.join('/')}` });
    parent.children?.delete(name);
    parent.modified = event.time;
    return node;
  }
}

function unknownNode(): EventSourcedInode {
  return { ...newNode({ type: 'mkdir', time: 0 }), isUnknown: true };
}

function newNode(event: Pick<ChangeEvent, 'type' | 'time'> & Partial<ChangeEvent>): EventSourcedInode {
  const { type, time, owner = '', group = '', mode = '', replication = 0, target } = event;
  const children = type === 'mkdir' ? new Map<string, EventSourcedInode>() : undefined;
  return { owner, group, mode, replication, length: 0, modified: time, hasAcl: false, target, children };
}

function change(
  node: EventSourcedInode,
  { time, acl, owner, group, mode, replication, length, modified }: ChangeEvent,
): void {
  const given = { owner, group, mode, replication, length, modified: length === undefined ? modified : time };
  for (const [name, value] of Object.entries(given)) if (value !== undefined) Object.assign(node, { [name]: value });
  if (acl !== undefined) node.hasAcl = acl.length > 0;
}

function namesIn(path: string): string[] {
  return path.split('/').filter((name) => name !== '');
}
