import type { Clock } from '@rfs/base/env';
import { LOAD_REPORT_LIFETIME_MS } from '@rfs/namenode/federation';
import type { AssignmentProto } from '@rfs/namenode/generated/load';

/** After a group is assigned a spare, it gets no other for this long, which gives it time to report the first. */
const JOIN_MS = 15_000;
const MAX_SPARES = 1000;

/** The unassigned spare namenodes. They announce themselves every second, so a new leader needs no stored state. */
export class SpareNamenodePool {
  private readonly clock: Clock;
  /** By name. */
  private readonly known = new Map<string, { readonly seenMs: number; assignment?: AssignmentProto }>();
  /** By nameservice: when it was last assigned a spare. */
  private readonly givenMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get waiting(): string[] {
    const nowMs = this.clock.monotonicMs();
    for (const [name, { seenMs }] of this.known) if (nowMs - seenMs >= LOAD_REPORT_LIFETIME_MS) this.known.delete(name);
    return [...this.known].flatMap(([name, { assignment }]) => (assignment === undefined ? [name] : []));
  }

  /** See `ClusterState.expecting`. */
  get expecting(): Set<string> {
    const nowMs = this.clock.monotonicMs();
    return new Set([...this.givenMs].flatMap(([name, atMs]) => (nowMs - atMs < JOIN_MS ? [name] : [])));
  }

  /**
   * Returns the assignment once. If that response is lost, the spare keeps waiting, and the advice is generated again.
   */
  announced(name: string): AssignmentProto | undefined {
    const { assignment } = this.known.get(name) ?? {};
    if (assignment !== undefined) this.known.delete(name);
    else if (this.known.has(name) || this.known.size < MAX_SPARES)
      this.known.set(name, { seenMs: this.clock.monotonicMs() });
    return assignment;
  }

  /** Assigns a spare. Returns false if none is available. */
  give(assignment: AssignmentProto): boolean {
    const spare = this.known.get(this.waiting[0] ?? '');
    if (spare === undefined) return false;
    spare.assignment = assignment;
    this.givenMs.set(assignment.nameservice, this.clock.monotonicMs());
    return true;
  }
}
