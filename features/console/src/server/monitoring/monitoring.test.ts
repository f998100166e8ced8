import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { ActivityRecorder, estimateSpaceGrowth, type MetricsSample, NORMAL_TIMELINE_STATE } from '@rfs/namenode/admin';
import type { ClusterStats } from '@rfs/namenode/blocks';
import { MonitoringArchive } from './archive.js';
import { TimelineRecorder } from './timeline-recorder.js';
import type { TimelineSubjectState } from './timeline-states.js';

const HOUR_MS = 3_600_000;
const SAMPLE: MetricsSample = {
  operations: 1,
  bytesRead: 1,
  bytesWritten: 1,
  latencyP50Ms: 1,
  latencyP99Ms: 1,
  usedBytes: 1,
  capacityBytes: 1,
  underReplicated: 1,
  missing: 1,
  files: 1,
};

/** The part of a namenode that remembers. Its file outlives it. */
class Member {
  readonly activity: ActivityRecorder;
  readonly archive: MonitoringArchive;
  readonly warnings: string[] = [];
  clusterId = 'CID';
  peer: Member | undefined;

  constructor(clock: VirtualClock, leading: boolean, file: { text?: string; isFull?: boolean } = {}) {
    this.activity = new ActivityRecorder({
      clock,
      stats: () => ({}) as ClusterStats,
      fileCount: () => 0,
      leading: () => leading,
    });
    this.archive = new MonitoringArchive({
      clock,
      activity: this.activity,
      group: () => ({ clusterId: this.clusterId, leading }),
      logger: { warn: (text) => this.warnings.push(text) },
      file: {
        read: async () => file.text,
        write: async (text) => {
          if (file.isFull) throw new Error('ENOSPC');
          file.text = text;
        },
      },
      peers: () => ['peer'],
      read: async (_address, path) => {
        const query = new URL(path, 'http://peer').searchParams;
        return (
          this.peer && JSON.stringify(this.peer.archive.export(Number(query.get('sinceMs')), query.get('mark') ?? ''))
        );
      },
    });
  }

  get texts(): string[] {
    return this.activity.timeline.events.map(({ text }) => text);
  }

  files(nowMs: number): (number | null)[] {
    return this.activity.history.columns('hour', nowMs, 1800).series.files.filter((value) => value !== null);
  }
}

function contact(state: string): TimelineSubjectState {
  return { kind: 'datanode', level: 'ok', text: state, node: 'dn', subject: 'contact of dn', state };
}

function newClock(): VirtualClock {
  const clock = new VirtualClock();
  clock.advance(1000 * HOUR_MS);
  return clock;
}

test('a follower has the events and charts of the leader, also after its own restart', async () => {
  const clock = newClock();
  const file = {};
  const [leader, follower] = [new Member(clock, true), new Member(clock, false, file)];
  follower.peer = leader;
  follower.activity.timeline.recordAction(1, 'ann', 'own');
  for (const files of [1, 2, 3]) {
    leader.activity.history.record(clock.nowMs(), { ...SAMPLE, files });
    leader.activity.timeline.recordAction(clock.nowMs(), 'ann', `action ${files}`);
    await follower.archive.tick();
    clock.advance(6000);
  }
  await follower.archive.close();
  const restarted = new Member(clock, true, file);
  await restarted.archive.load();
  assert.deepEqual(restarted.texts, ['action 3', 'action 2', 'action 1', 'own']);
  assert.deepEqual(restarted.files(clock.nowMs()), [1, 2, 3]);
  assert.deepEqual(restarted.archive.export(0, follower.activity.timeline.mark).events, []);
});

test('the history tolerates a damaged file, a full disk and a namenode of another cluster', async () => {
  const clock = newClock();
  const member = new Member(clock, false, { text: '{"events":[1]}', isFull: true });
  member.peer = new Member(clock, true);
  member.peer.clusterId = 'other';
  member.peer.activity.timeline.recordAction(1, 'ann', 'foreign');
  await member.archive.load();
  await member.archive.tick();
  await member.archive.close();
  assert.deepEqual([member.texts, member.warnings.length], [[], 2]);
});

test('a state is recorded once it has lasted, and the next leader does not record it again, even with a slow clock', () => {
  const [first, next] = [new Member(newClock(), true), new Member(newClock(), true)];
  const recorder = new TimelineRecorder(first.activity.timeline);
  for (const [atMs, state] of [
    NORMAL_TIMELINE_STATE,
    'stale',
    NORMAL_TIMELINE_STATE,
    'dead',
    'dead',
    'dead',
  ].entries()) {
    recorder.check(atMs, [contact(state)]);
  }
  assert.deepEqual([first.texts, first.activity.timeline.events[0]?.atMs], [['dead'], 3]);
  const { timeline } = next.activity;
  timeline.merge(first.activity.timeline.events);
  const successor = new TimelineRecorder(timeline);
  for (const [at, state] of [
    'dead',
    'dead',
    NORMAL_TIMELINE_STATE,
    NORMAL_TIMELINE_STATE,
    NORMAL_TIMELINE_STATE,
    NORMAL_TIMELINE_STATE,
  ].entries())
    successor.check(at / 10, [contact(state)]);
  assert.deepEqual(next.texts, [NORMAL_TIMELINE_STATE, 'dead']);
});

test('a state change is recorded once, even after an event with a future timestamp', () => {
  const { timeline } = new Member(newClock(), true).activity;
  timeline.merge([{ ...contact('dead'), atMs: HOUR_MS, user: null }]);
  const recorder = new TimelineRecorder(timeline);
  for (let atMs = 0; atMs < 10; atMs++) recorder.check(atMs, [contact(NORMAL_TIMELINE_STATE)]);
  assert.deepEqual(
    timeline.events.map(({ text }) => text),
    [NORMAL_TIMELINE_STATE, 'dead'],
  );
});

test('the charts continue when the clock is set back, and keep earlier samples', () => {
  const member = new Member(newClock(), true);
  const record = (atMs: number, files: number) => member.activity.history.record(atMs, { ...SAMPLE, files });
  const startMs = 1000 * HOUR_MS;
  for (const [files, afterMs] of [0, 600_000, 10_000, 12_000].entries()) record(startMs + afterMs, files);
  assert.deepEqual(member.files(startMs + 600_000), [0, 2, 3]);
  record(startMs + 9000 * HOUR_MS, 4);
  record(startMs + 14_000, 5);
  assert.deepEqual(member.files(startMs + 14_000), [5]);
});

test('a history file with an invalid timestamp counts as damaged', async () => {
  const file = {};
  const before = new Member(newClock(), true, file);
  before.activity.timeline.recordAction(Number.MAX_SAFE_INTEGER, 'ann', 'never');
  await before.archive.close();
  const after = new Member(newClock(), true, file);
  await after.archive.load();
  assert.deepEqual([after.texts, after.warnings.length], [[], 1]);
});

test('the timeline keeps 1,000 events, and still knows a state whose event is gone', () => {
  const { timeline } = new Member(newClock(), true).activity;
  timeline.merge([{ ...contact('dead'), atMs: 0, user: null }]);
  timeline.merge(
    Array.from({ length: 1200 }, (_, at) => ({ ...contact('x'), subject: null, atMs: at + 1, user: null })),
  );
  assert.deepEqual([timeline.events.length, timeline.events[0]?.atMs], [1000, 1200]);
  assert.equal(timeline.latest('contact of dn')?.state, 'dead');
});

test('the growth rate is available after 24 minutes, and is later based on the last week', () => {
  const clock = newClock();
  const { history } = new Member(clock, true).activity;
  const grow = (steps: number, stepMs: number, bytesPerHour: number) => {
    for (let step = 0; step < steps; step++) {
      clock.advance(stepMs);
      history.record(clock.nowMs(), { ...SAMPLE, usedBytes: (clock.monotonicMs() / HOUR_MS) * bytesPerHour });
    }
    return estimateSpaceGrowth(history, clock.nowMs());
  };
  assert.equal(grow(20, 60_000, 600), undefined);
  assert.equal(grow(10, 60_000, 600)?.bytesPerDay, 24 * 600);
  assert.deepEqual(grow(200, HOUR_MS, 50), { bytesPerDay: 24 * 50, basisMs: 168 * HOUR_MS });
});
