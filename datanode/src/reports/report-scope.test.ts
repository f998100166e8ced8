import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import { IncrementalReports } from './incremental.js';
import { ReplicaNameserviceTracker } from './replica-owners.js';
import { MAX_QUEUED_REPLICA_RECHECKS, NamenodeReportScope } from './report-scope.js';

const ID = 7 as BlockId;
const HEARTBEAT_MS = 1000;
/** The last stamp of each log. */
const LAST_STAMP = 300;
/** A generation stamp that the nameservice 1 has given out. */
const STAMP = 260;

/** A datanode with one replica, and the leaders of three nameservices. */
class Datanode {
  hasReplica = true;
  nowMs = 0;
  readonly owners = new ReplicaNameserviceTracker(() => this.hasReplica);
  readonly scopes = [0, 1, 2].map(
    () => new NamenodeReportScope(this.owners, { isReporting: true, wake: () => undefined }),
  );

  constructor() {
    this.beat(0, 1, 2);
  }

  beat(...nameservices: number[]): void {
    this.nowMs += HEARTBEAT_MS;
    for (const nameservice of nameservices) {
      const scope = { nameservice, floorStamp: 0, lastStamp: LAST_STAMP, wantsAll: false };
      this.scopes[nameservice]?.onHeartbeatResponse(scope, true, this.nowMs, HEARTBEAT_MS);
    }
  }

  say(nameservice: number, word: 'owned' | 'disowned'): void {
    const ids = new ByteWriter();
    ids.zigzagId(ID);
    Array.from(this.scopes[nameservice]!.learn({ owned: [], disowned: [], [word]: [ids.written()] }));
  }

  check(nameservice: number, word: 'taken' | 'released'): void {
    this.scopes[nameservice]?.check({ id: 1, taken: [], released: [], [word]: [ID] });
  }

  /** The nameservices that get the changes of the replica. */
  get notified(): number[] {
    return [0, 1, 2].filter((at) => this.scopes[at]?.has(ID));
  }

  /** The nameservices that get the replica's state again now. */
  rechecked(): number[] {
    return [0, 1, 2].filter((at) => {
      const recheck = this.scopes[at]?.begin();
      this.scopes[at]?.onRecheckDelivered();
      return recheck?.ids.has(ID);
    });
  }
}

test('a replica is reported to all nameservices until one claims it, and a new one to the issuer of its generation stamp', () => {
  const datanode = new Datanode();
  assert.deepEqual(datanode.notified, [0, 1, 2]);
  datanode.say(2, 'owned');
  datanode.say(0, 'disowned');
  assert.deepEqual([datanode.notified, datanode.rechecked()], [[2], []]);
  datanode.owners.reported(ID, true);
  datanode.owners.recordWrite(ID, STAMP);
  assert.deepEqual(datanode.notified, [1]);
  datanode.say(1, 'disowned');
  assert.deepEqual(
    [datanode.notified, datanode.rechecked()],
    [
      [0, 1, 2],
      [0, 2],
    ],
  );
});

test('a moved replica is reported only to its new nameservice, or to all if that nameservice does not know it', () => {
  for (const isHinted of [true, false]) {
    const datanode = new Datanode();
    datanode.say(0, 'owned');
    if (isHinted) {
      datanode.check(1, 'taken');
      assert.deepEqual(datanode.rechecked(), [1]);
      datanode.say(1, 'owned');
    }
    datanode.check(0, 'released');
    assert.deepEqual(
      [datanode.notified, datanode.rechecked()],
      isHinted
        ? [[1], []]
        : [
            [0, 1, 2],
            [0, 1, 2],
          ],
    );
  }
});

test('the check of a claimed replica is also reported to a follower, which may have imported the block after a full report', () => {
  const datanode = new Datanode();
  const follower = new NamenodeReportScope(datanode.owners, { isReporting: true, wake: () => undefined });
  follower.onHeartbeatResponse(
    { nameservice: 1, floorStamp: 0, lastStamp: 0, wantsAll: false },
    false,
    0,
    HEARTBEAT_MS,
  );
  datanode.say(1, 'owned');
  datanode.check(1, 'taken');
  assert.deepEqual([datanode.notified, follower.begin()?.ids], [[1], new Set([ID])]);
});

test('a late ownership claim takes no replica from its nameservice, and a claim for a deleted replica is corrected', () => {
  const datanode = new Datanode();
  datanode.say(1, 'owned');
  datanode.say(0, 'owned');
  assert.deepEqual([datanode.notified, datanode.rechecked()], [[0, 1, 2], [0]]);
  datanode.hasReplica = false;
  datanode.say(1, 'owned');
  const scope = datanode.scopes[1]!;
  assert.deepEqual(scope.respond(scope.begin()!, new IncrementalReports(), () => undefined).absent, [ID]);
});

test('a leaderless nameservice loses its claims on replicas, unless the datanode itself was partitioned', () => {
  const datanode = new Datanode();
  datanode.say(2, 'owned');
  for (const scope of datanode.scopes) scope.reportedAll();
  assert.deepEqual([datanode.owners.takeRepeat(), datanode.owners.takeRepeat()], [true, false]);
  datanode.nowMs += 60_000;
  for (let beats = 0; beats < 10; beats++) datanode.beat(0, 1);
  assert.deepEqual([datanode.notified, datanode.owners.takeRepeat()], [[2], false]);
  for (let beats = 0; beats < 2; beats++) datanode.beat(0, 1);
  assert.deepEqual([datanode.notified, datanode.owners.takeRepeat()], [[0, 1, 2], true]);
});

test('a restored namenode sees the stamps that it has lost, whoever owns their blocks', () => {
  const datanode = new Datanode();
  datanode.say(2, 'owned');
  const reported = (stamp: number) => datanode.scopes.map((scope) => scope.hasInFullReport(ID, stamp));
  assert.deepEqual(
    [reported(STAMP), reported(LAST_STAMP + 1)],
    [
      [false, false, true],
      [false, true, true],
    ],
  );
});

test('too many pending replica rechecks are replaced by a full block report', () => {
  const scope = new Datanode().scopes[0]!;
  for (let id = 0; id <= MAX_QUEUED_REPLICA_RECHECKS; id++) scope.recheck(id as BlockId);
  assert.deepEqual([scope.takeOverflow(), scope.takeOverflow(), scope.begin()], [true, false, undefined]);
});
