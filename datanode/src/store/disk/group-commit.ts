interface Group<Item> {
  readonly items: Item[];
  readonly done: Promise<void>;
}

/** Group commit: the items that arrive for a key while its disk work runs are all handled by the next run. */
export class GroupCommit<Key, Item = void> {
  private readonly commit: (key: Key, items: readonly Item[]) => Promise<void>;
  /** The run of each key that has not begun yet. */
  private readonly waiting = new Map<Key, Group<Item>>();
  /** The last run of each key that has not ended yet. */
  private readonly unfinished = new Map<Key, Promise<void>>();

  constructor(commit: (key: Key, items: readonly Item[]) => Promise<void>) {
    this.commit = commit;
  }

  /** Adds an item. Settles with the result of the run that commits the item, which begins after this call. */
  add(key: Key, item: Item): Promise<void> {
    const group = this.waiting.get(key) ?? this.newGroup(key);
    group.items.push(item);
    return group.done;
  }

  private newGroup(key: Key): Group<Item> {
    const items: Item[] = [];
    const run = async (): Promise<void> => {
      this.waiting.delete(key);
      try {
        await this.commit(key, items);
      } finally {
        if (this.unfinished.get(key) === done) this.unfinished.delete(key);
      }
    };
    const done = (this.unfinished.get(key) ?? Promise.resolve()).then(run, run);
    const group = { items, done };
    this.unfinished.set(key, done);
    this.waiting.set(key, group);
    return group;
  }
}
