import { crc32c } from '@rfs/base/checksum';

export const TIMELINE_EVENT_KINDS = ['namenode', 'datanode', 'disk', 'safe-mode', 'data', 'action'] as const;

/** Something that happened in the cluster. */
export interface TimelineEvent {
  /** Wall-clock time in ms at the namenode that observed the event. */
  readonly atMs: number;
  readonly kind: (typeof TIMELINE_EVENT_KINDS)[number];
  readonly level: 'ok' | 'healing' | 'warning' | 'danger';
  readonly text: string;
  /** The name of the group member or datanode that the event concerns. */
  readonly node: string | null;
  /** The operator who caused the event. */
  readonly user: string | null;
  /** The key of the state that the event changes, such as the liveness of one datanode; null for a stateless event. */
  readonly subject: string | null;
  readonly state: string | null;
}

/** The state of a subject without events. */
export const NORMAL_TIMELINE_STATE = 'normal';

/** The subject for one aspect of a node. */
export function timelineSubjectOf(aspect: string, node: string): string {
  return `${aspect} of ${node}`;
}

const MAX_EVENTS = 1000;
const MAX_TEXT_LENGTH = 500;

/** The newest events. They are a set, so the timelines of several namenodes become equal when they are merged. */
export class ClusterEventTimeline {
  private sorted: readonly TimelineEvent[] = [];
  /**
   * The newest event of each subject. While the state is not normal, the event is kept even after it has left the list.
   */
  private readonly states = new Map<string, TimelineEvent>();
  private checksum: number | undefined;

  /** The newest first. */
  get events(): readonly TimelineEvent[] {
    return this.sorted;
  }

  /** A fingerprint that is equal for timelines with the same events. */
  get mark(): string {
    this.checksum ??= crc32c(Buffer.from(this.sorted.map(keyOf).join('\n')));
    return this.checksum.toString(36);
  }

  /** The event with which the present state of a subject began. Without one, the state is normal. */
  latest(subject: string): TimelineEvent | undefined {
    return this.states.get(subject);
  }

  /** Adds what an operator has done. */
  recordAction(atMs: number, user: string, text: string): void {
    this.merge([{ atMs, kind: 'action', level: 'ok', text, node: null, user, subject: null, state: null }]);
  }

  /** Adds the events that are not there yet. */
  merge(events: readonly TimelineEvent[]): void {
    if (events.length === 0) return;
    const added = events.map((event) => ({ ...event, text: event.text.slice(0, MAX_TEXT_LENGTH) }));
    for (const event of added) {
      if (event.subject === null || event.atMs < (this.states.get(event.subject)?.atMs ?? 0)) continue;
      this.states.set(event.subject, event);
    }
    const distinct = new Map([...this.sorted, ...added].map((event) => [keyOf(event), event]));
    const all = [...distinct.values()].sort((a, b) => b.atMs - a.atMs || (keyOf(a) < keyOf(b) ? -1 : 1));
    this.sorted = all.slice(0, MAX_EVENTS);
    this.checksum = undefined;
    const oldestMs = this.sorted.at(-1)?.atMs ?? 0;
    for (const [subject, { atMs, state }] of this.states) {
      if (atMs < oldestMs && state === NORMAL_TIMELINE_STATE) this.states.delete(subject);
    }
  }
}

function keyOf({ atMs, user, text }: TimelineEvent): string {
  return `${atMs} ${user} ${text}`;
}
