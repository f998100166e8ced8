import { ByteWriter } from '@rfs/base/bytes';
import type { RecordChannel } from '@rfs/base/threads';
import { isRowForFollowers } from '../namespace/index.js';
import { type ConnectionCheck, WorkerLink, type WorkerLinkDeps } from './link.js';

/** The main thread's side of all workers. It sends them the rows of each batch, and never waits for them. */
export class WorkerHub {
  private readonly deps: WorkerLinkDeps;
  private readonly links = new Set<WorkerLink>();
  /** The rows since `index`. */
  private readonly rows = new ByteWriter();
  private index = -1;
  private reloads = -1;
  /** The store that the workers follow; undefined while they follow none. */
  private location: string | undefined = undefined;

  constructor(deps: WorkerLinkDeps) {
    this.deps = deps;
  }

  /** Adds a worker, until its link is closed. */
  link(channel: RecordChannel, check: ConnectionCheck): WorkerLink {
    this.publish();
    const hub = { publish: this.publish, forget: () => void this.links.delete(link) };
    const link: WorkerLink = new WorkerLink(this.deps, hub, channel, check);
    this.links.add(link);
    link.follow(this.location, this.index);
    return link;
  }

  /** Brings the workers up to the applied state. Must be called after each batch, and not during one. */
  readonly publish = (): void => {
    const { machine } = this.deps;
    const { appliedIndex, reloads } = machine;
    if (appliedIndex === this.index && reloads === this.reloads) return;
    // A nameservice of a federation must check each call against the mount table, which only the main thread does.
    const location = machine.federation === undefined ? this.deps.store.location() : undefined;
    // After a rollback, some of the collected rows were not committed.
    if (reloads !== this.reloads || location !== this.location) {
      if (location === undefined) machine.rowWatchers.delete(this.collect);
      else machine.rowWatchers.add(this.collect);
      for (const link of this.links) link.follow(location, appliedIndex);
    } else if (location !== undefined) for (const link of this.links) link.sendRows(this.rows.written(), appliedIndex);
    this.rows.reset();
    this.index = appliedIndex;
    this.reloads = reloads;
    this.location = location;
  };

  private readonly collect = (key: Uint8Array, value: Uint8Array | undefined): void => {
    if (!isRowForFollowers(key)) return;
    const { rows } = this;
    rows.delimited(key);
    rows.uint8(value === undefined ? 0 : 1);
    if (value !== undefined) rows.delimited(value);
  };
}
