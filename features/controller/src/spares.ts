import type { Clock } from '@rfs/base/env';
import { REPORT_LIFETIME_MS } from '@rfs/namenode/federation';
import type { AssignmentProto } from '@rfs/namenode/generated/load';

/** A group that was given a spare gets no other for so long. By then it reports the first one. */
const JOIN_MS = 15_000;
const MAX_SPARES = 1000;

/** The spares that wait. They announce themselves every second, so a new leader needs to remember nothing. */
export class Spares {
  private readonly clock: Clock;
  /** By name. */
  private readonly known = new Map<string, { readonly seenMs: number; assignment?: AssignmentProto }>();
  /** By nameservice, when it was last given one. */
  private readonly givenMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get waiting(): string[] {
    const nowMs = this.clock.monotonicMs();
    for (const [name, { seenMs }] of this.known) if (nowMs - seenMs >= REPORT_LIFETIME_MS) this.known.delete(name);
    return [...this.known].flatMap(([name, { assignment }]) => (assignment === undefined ? [name] : []));
  }

  /** See `ClusterState.expecting`. */
  get expecting(): Set<string> {
    const nowMs = this.clock.monotonicMs();
    return new Set([...this.givenMs].flatMap(([name, atMs]) => (nowMs - atMs < JOIN_MS ? [name] : [])));
  }

  /** Returns the assignment once. If that answer is lost, the spare waits again, and the advice comes back. */
  announced(name: string): AssignmentProto | undefined {
    const { assignment } = this.known.get(name) ?? {};
    if (assignment !== undefined) this.known.delete(name);
    else if (this.known.has(name) || this.known.size < MAX_SPARES)
      this.known.set(name, { seenMs: this.clock.monotonicMs() });
    return assignment;
  }

  /** False if none waits. */
  give(assignment: AssignmentProto): boolean {
    const spare = this.known.get(this.waiting[0] ?? '');
    if (spare === undefined) return false;
    spare.assignment = assignment;
    this.givenMs.set(assignment.nameservice, this.clock.monotonicMs());
    return true;
  }
}
