import { RFS_VERSION } from '@rfs/base/metrics';
import { type ClusterEventTimeline, NORMAL_TIMELINE_STATE, type TimelineEvent } from '@rfs/namenode/admin';
import type { DescribeGroupResponseProto } from '@rfs/namenode/generated/raft';
import type { TimelineSubjectState } from './timeline-states.js';

/** Adds an event to the timeline when a state differs from the one that the timeline knows. */
export class TimelineRecorder {
  private readonly timeline: ClusterEventTimeline;
  /** The state changes seen by the last check, by subject. A change is recorded only if the next check confirms it. */
  private unconfirmed = new Map<string, TimelineEvent>();
  private ledTerm = 0;

  constructor(timeline: ClusterEventTimeline) {
    this.timeline = timeline;
  }

  check(atMs: number, states: readonly TimelineSubjectState[]): void {
    const before = this.unconfirmed;
    const confirmed: TimelineEvent[] = [];
    this.unconfirmed = new Map();
    for (const state of states) {
      const latest = this.timeline.latest(state.subject);
      if ((latest?.state ?? NORMAL_TIMELINE_STATE) === state.state) continue;
      const first = before.get(state.subject);
      const lasts = first?.state === state.state;
      // The new state must come last, even if the clock of the previous leader was ahead.
      const event = { ...state, atMs: Math.max(lasts ? first.atMs : atMs, (latest?.atMs ?? -1) + 1), user: null };
      if (lasts) confirmed.push(event);
      else this.unconfirmed.set(state.subject, event);
    }
    this.timeline.merge(confirmed);
  }

  /** The winner of an election records it. */
  checkElection(atMs: number, { leading, term, self, members }: DescribeGroupResponseProto): void {
    if (!leading || term === this.ledTerm) return;
    this.ledTerm = term;
    const name = members.find(({ member }) => member.id === self)?.member.name;
    if (name !== undefined && members.length > 1) this.add(atMs, name, `${name} was elected leader in term ${term}.`);
  }

  started(atMs: number, name: string): void {
    this.add(atMs, name, `${name} has started, with rfs ${RFS_VERSION}.`);
  }

  stopped(atMs: number, name: string): void {
    this.add(atMs, name, `${name} was stopped.`);
  }

  private add(atMs: number, node: string, text: string): void {
    this.timeline.merge([{ atMs, kind: 'namenode', level: 'ok', text, node, user: null, subject: null, state: null }]);
  }
}
