import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import { Failure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { type RaftSnapshotMeta, singleNodeMembership } from '../raft/index.js';
import { MAX_RAFT_SNAPSHOT_CHUNK_BYTES } from './contract.js';
import {
  RaftSnapshotFetcher,
  RaftSnapshotSource,
  type RaftSnapshotStore,
  type RaftSnapshotTransport,
} from './index.js';
import { findStaleStateDirectories, readInstalledSnapshotRecord } from './installed-snapshot.js';

const NAME = '/name';
const INDEX = 42 as LogIndex;
const MARK: RaftSnapshotMeta = { index: INDEX, term: 3 as Term, membership: singleNodeMembership(1) };
/** Larger than the chunks that are transferred at the same time. */
const STATE = Buffer.alloc(4.5 * MAX_RAFT_SNAPSHOT_CHUNK_BYTES, 'state ');

/** A state that is a text. Its snapshots are files on the simulated disk. */
class TextEngine implements RaftSnapshotStore {
  readonly fileName = 'text';
  snapshots = 0;
  adopted = '';
  shortage: string | undefined;
  /** The index that the state contains. A snapshot contains the same index. */
  index = INDEX;
  private copied = INDEX;
  private readonly disk: SimulatedDisk;

  constructor(disk: SimulatedDisk) {
    this.disk = disk;
  }

  copy(directory: string, done: (error: Error | null) => void): void {
    this.snapshots++;
    if (this.shortage !== undefined) {
      done(new Error(this.shortage));
      return;
    }
    this.copied = this.index;
    this.disk.makeDirectory(directory);
    const file = this.disk.open(`${directory}/text`);
    file.write([STATE], 0, (error) => {
      file.close();
      done(error);
    });
  }

  checkRoom(bytes: number): string | undefined {
    return bytes > 0 ? this.shortage : undefined;
  }

  inspect(_directory: string, done: (result: { index: LogIndex; term: Term }) => void): void {
    done({ index: this.copied, term: MARK.term });
  }

  adopt(directory: string, done: (error: Error | null) => void): void {
    this.adopted = directory;
    done(null);
  }

  discard(directory: string): void {
    for (const name of this.disk.list(directory)) {
      const path = `${directory}/${name}`;
      if (name.includes('copy-')) this.discard(path);
      else this.disk.removeSync(path);
    }
  }
}

/** A member that provides a state, a member that fetches it, and a connection between them that a test can break. */
class Pair {
  readonly clock = new VirtualClock();
  readonly sourceDisk = new SimulatedDisk();
  readonly disk: SimulatedDisk;
  readonly sourceEngine = new TextEngine(this.sourceDisk);
  readonly source: RaftSnapshotSource;
  readonly fetcher: RaftSnapshotFetcher;
  readonly engine: TextEngine;
  readonly events: (RaftSnapshotMeta | null | Error)[] = [];
  /** The lowest index that the fetching member can use. */
  minIndex = INDEX;
  readonly offsets: number[] = [];
  readonly warnings: string[] = [];
  broken = false;
  offerTimesOut = false;
  flip = -1;
  pins = 0;

  constructor(disk = new SimulatedDisk()) {
    this.disk = disk;
    disk.makeDirectory(NAME);
    disk.syncDirectorySync('/');
    this.engine = new TextEngine(disk);
    this.source = new RaftSnapshotSource({
      isTrusted: () => true,
      onDamage: assert.ifError,
      disk: this.sourceDisk,
      directory: '/source/copies',
      engine: this.sourceEngine,
      clock: this.clock,
      random: seededRandom(1),
      defer: (action) => action(),
      membershipAt: () => MARK.membership,
      pinAbove: () => {
        this.pins++;
        return () => {
          this.pins--;
        };
      },
    });
    const transport: RaftSnapshotTransport = {
      offer: (_from, index, done) => {
        if (this.broken) done(new Failure('ConnectException', 'broken'));
        else if (this.offerTimesOut)
          this.clock.setTimer(120_000, () => done(new Failure('SocketTimeoutException', 'late')));
        else this.source.offer(index, done);
      },
      read: (_from, id, offset, done) => {
        if (this.broken) {
          done(new Failure('ConnectException', 'broken'));
          return;
        }
        this.offsets.push(offset);
        const result = this.source.read(id, offset);
        if (!(result instanceof Failure) && this.flip === offset) {
          this.flip = -1;
          result.data[7] = 0;
        }
        done(result);
      },
      close: () => undefined,
    };
    const log = { info: () => undefined, warn: (text: string) => void this.warnings.push(text) };
    this.fetcher = new RaftSnapshotFetcher({
      disk,
      directory: NAME,
      engine: this.engine,
      transport,
      clock: this.clock,
      log,
    });
  }

  fetch(): void {
    const { minIndex } = this;
    this.fetcher.fetch({ minIndex, accept: ({ index }) => index >= this.minIndex }, 1, (got) => this.events.push(got));
  }

  run(): void {
    for (let more = true; more;) {
      more = this.sourceDisk.step();
      if (this.disk.step()) more = true;
    }
  }

  content(name: string, disk = this.disk): Buffer {
    const file = disk.open(`${NAME}/${name}/text`);
    const bytes = Buffer.alloc(file.size());
    file.readSync(bytes, 0);
    return bytes;
  }
}

test('a Raft snapshot is transferred in chunks, and the snapshot used at startup is complete even after power loss', () => {
  const pair = new Pair();
  pair.fetch();
  pair.run();
  assert.deepEqual(pair.events, [MARK]);
  for (let seed = 0; seed < 5; seed++) {
    const found = pair.disk.crash(seededRandom(seed));
    const installed = readInstalledSnapshotRecord(found, NAME);
    assert.deepEqual(installed?.mark, MARK);
    assert.ok(pair.content(installed!.name, found).equals(STATE));
    assert.deepEqual(findStaleStateDirectories(found, NAME, installed), []);
  }
  assert.equal(pair.fetcher.progress, 1);
  pair.fetcher.install((error) => assert.equal(error, null));
  assert.match(pair.engine.adopted, /^\/name\/state-42-/);
  assert.equal(pair.fetcher.progress, undefined);
});

test('after a lost connection the transfer of the same snapshot continues where it stopped', () => {
  const pair = new Pair();
  pair.fetch();
  while (pair.offsets.length < 2) {
    pair.sourceDisk.step();
    pair.disk.step();
  }
  pair.broken = true;
  pair.run();
  assert.ok((pair.fetcher.progress ?? 0) > 0.3);
  pair.clock.advance(1000);
  pair.run();
  assert.deepEqual(pair.events, []);
  pair.broken = false;
  pair.clock.advance(1000);
  pair.run();
  assert.deepEqual(pair.events, [MARK]);
  assert.equal(pair.sourceEngine.snapshots, 1);
  assert.equal(pair.offsets.filter((offset) => offset === 0).length, 1);
});

test('a transfer is given up after a while, and continued at the next request', () => {
  const pair = new Pair();
  pair.fetch();
  while (pair.offsets.length < 2) {
    pair.sourceDisk.step();
    pair.disk.step();
  }
  pair.broken = true;
  pair.run();
  pair.clock.advance(10_000);
  assert.deepEqual(pair.events, [null]);
  pair.broken = false;
  pair.fetch();
  pair.run();
  assert.deepEqual(pair.events, [null, MARK]);
  assert.equal(pair.offsets.filter((offset) => offset === 0).length, 1);
});

test('a transfer whose write fails while it waits to request a chunk again does not continue after the wait', () => {
  const pair = new Pair();
  pair.flip = MAX_RAFT_SNAPSHOT_CHUNK_BYTES;
  pair.fetch();
  while (pair.offsets.length < 2) pair.sourceDisk.step();
  pair.disk.setFaults(({ kind }) => (kind === 'write' ? 'ENOSPC' : undefined));
  pair.run();
  assert.deepEqual(pair.events, [null]);
  pair.disk.setFaults(undefined);
  pair.clock.advance(1000);
  assert.deepEqual(pair.offsets, [0, MAX_RAFT_SNAPSHOT_CHUNK_BYTES]);
  pair.fetch();
  pair.run();
  assert.deepEqual(pair.events, [null, MARK]);
});

for (const [side, maxCopies, source] of [
  ['sourceEngine', 15, 1],
  ['engine', 1, undefined],
] as const) {
  test(`a transfer backs off and says why while the ${source ? 'source' : 'receiver'} has no room`, () => {
    const pair = new Pair();
    let fetches = 0;
    const keepFetching = (seconds: number): void => {
      for (let i = 0; i < 10 * seconds && !pair.events.at(-1); i++) {
        if (pair.events.length === fetches) {
          fetches++;
          pair.fetch();
        }
        pair.run();
        pair.clock.advance(100);
      }
    };
    pair[side].shortage = 'no room';
    keepFetching(120);
    assert.deepEqual([pair.fetcher.obstacle, pair.offsets], [{ source, reason: 'no room' }, []]);
    assert.ok(pair.sourceEngine.snapshots <= maxCopies);
    pair[side].shortage = undefined;
    keepFetching(60);
    assert.deepEqual([pair.events.at(-1), pair.fetcher.obstacle], [MARK, undefined]);
  });
}

test('a damaged chunk is requested again', () => {
  const pair = new Pair();
  pair.flip = MAX_RAFT_SNAPSHOT_CHUNK_BYTES;
  pair.fetch();
  pair.run();
  assert.deepEqual(pair.events, []);
  pair.clock.advance(300);
  pair.run();
  assert.deepEqual(pair.events, [MARK]);
  assert.ok(pair.content(readInstalledSnapshotRecord(pair.disk, NAME)!.name).equals(STATE));
});

test('a snapshot and the log entries after it are kept while it is read, and then removed', () => {
  const pair = new Pair();
  pair.fetch();
  pair.run();
  assert.equal(pair.pins, 1);
  const first = pair.fetcher;
  assert.ok(first);
  pair.clock.advance(70_000);
  assert.equal(pair.pins, 0);
  pair.fetch();
  pair.run();
  assert.equal(pair.sourceEngine.snapshots, 2);
  pair.source.close();
  assert.equal(pair.pins, 0);
});

test('a restart does not use a Raft snapshot that became obsolete during its transfer', () => {
  const pair = new Pair();
  pair.fetch();
  while (pair.offsets.length < 2) {
    pair.sourceDisk.step();
    pair.disk.step();
  }
  pair.minIndex = (INDEX + 1) as LogIndex;
  pair.run();
  assert.deepEqual(pair.events, [null]);
  assert.equal(readInstalledSnapshotRecord(pair.disk, NAME), undefined);
  const states = pair.disk.list(NAME).filter((name) => name.startsWith('state-'));
  for (const name of states) assert.deepEqual(pair.disk.list(`${NAME}/${name}`), [], 'it is removed');
});

test('the node stops if it cannot tell whether a restart would use the old state or the fetched snapshot', () => {
  const pair = new Pair();
  pair.disk.setFaults(({ kind }) => (kind === 'rename' ? 'EIO' : undefined));
  pair.fetch();
  pair.run();
  assert.match(String(pair.events), /EIO/);
});

test('the log keeps its entries once a snapshot is started, and a request for newer ones gets another snapshot', () => {
  const pair = new Pair();
  const { source, sourceEngine } = pair;
  const events: string[] = [];
  const request = (index: number): void =>
    source.offer(index as LogIndex, (result) =>
      events.push(result instanceof Failure ? result.message : `${index} gets ${result.mark.index}`),
    );
  request(40);
  assert.deepEqual([pair.pins, sourceEngine.snapshots], [1, 1]);
  sourceEngine.index = 50 as LogIndex;
  request(41);
  request(45);
  request(60);
  pair.run();
  assert.deepEqual(events, ['40 gets 42', '41 gets 42', '45 gets 50', 'Entry 60 is not in this state yet']);
  assert.deepEqual([pair.pins, sourceEngine.snapshots], [2, 2]);
  source.close();
  assert.equal(pair.pins, 0);
});

test('after power loss at any operation a start uses either no fetched snapshot or the whole one', () => {
  const outcomes = new Set<boolean>();
  let stopped = true;
  for (let point = 1; stopped; point++) {
    const pair = new Pair();
    const base = pair.disk.operationCount;
    pair.disk.setFaults(({ number }) => (number === base + point ? 'stop' : undefined));
    try {
      pair.fetch();
      pair.run();
    } catch (error) {
      if (!pair.disk.stopped) throw error;
    }
    stopped = pair.disk.stopped;
    for (let seed = 0; seed < 4; seed++) {
      const found = pair.disk.crash(seededRandom(seed));
      const installed = readInstalledSnapshotRecord(found, NAME);
      outcomes.add(installed !== undefined);
      if (installed !== undefined) assert.ok(pair.content(installed.name, found).equals(STATE));
      else assert.ok(!stopped || pair.events[0] === undefined || pair.events[0] === null);
    }
  }
  assert.deepEqual([...outcomes].sort(), [false, true]);
});

test('a source that needs long to copy its store causes no warning', () => {
  const pair = new Pair();
  pair.offerTimesOut = true;
  pair.fetch();
  pair.clock.advance(120_000);
  assert.deepEqual([pair.events, pair.warnings], [[null], []]);
});
