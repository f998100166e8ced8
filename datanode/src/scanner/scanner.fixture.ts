import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { seededRandom, systemClock, VirtualClock } from '@rfs/base/system';
import type { Block } from '../store/index.js';
import { makeTestBlock, ReplicaStoreFixture, seededBytes, storeTestReplica } from '../store/store.fixture.js';
import { Scanners, type ScanSettings } from './index.js';

export const HOUR_MS = 3_600_000;
const TIMEOUT_MS = 120_000;

export const noopLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => noopLogger,
  writes: () => false,
};

/** The block scan runs once a day at any speed, and directories are not compared. */
const BLOCKS_ONLY: ScanSettings = {
  periodMs: 24 * HOUR_MS,
  bytesPerSecond: 1e9,
  cursorSaveMs: HOUR_MS,
  directoryIntervalMs: 0,
};

/** A store whose scanners use the test's clock. */
export class ScannerFixture {
  readonly clock = new VirtualClock();
  readonly bad: BlockId[] = [];
  readonly verified: BlockId[] = [];
  readonly fixture: ReplicaStoreFixture;
  scanners!: Scanners;

  private constructor(fixture: ReplicaStoreFixture) {
    this.fixture = fixture;
  }

  static async open(volumes: number): Promise<ScannerFixture> {
    return new ScannerFixture(await new ReplicaStoreFixture(volumes).start());
  }

  get store() {
    return this.fixture.store;
  }

  /** Adds finalized replicas with this length. */
  async add(ids: readonly number[], lengthBytes = 3000): Promise<void> {
    for (const id of ids) await storeTestReplica(this.store, makeTestBlock(id), seededBytes(lengthBytes, id));
  }

  scan(settings: Partial<ScanSettings> = {}): Scanners {
    this.scanners = new Scanners({
      store: this.store,
      clock: this.clock,
      random: seededRandom('scanner'),
      log: noopLogger,
      settings: { ...BLOCKS_ONLY, ...settings },
      reportBad: (bad: Block) => this.bad.push(bad.blockId),
      verified: (good: Block) => this.verified.push(good.blockId),
      onVolumesVerified: () => this.fixture.events.push('verified the volumes'),
    });
    return this.scanners;
  }

  /** Moves the clock from timer to timer until `happened` returns true. The disk takes real time. */
  async until(happened: () => boolean): Promise<void> {
    const givenUpMs = systemClock.monotonicMs() + TIMEOUT_MS;
    while (!happened()) {
      assert.ok(systemClock.monotonicMs() < givenUpMs, 'nothing happened');
      await new Promise((resolve) => setImmediate(resolve));
      if (!happened()) this.clock.fireNext();
    }
  }

  /** Lets everything run that does not wait for a timer. */
  async turns(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
  }

  paths(id: number) {
    const view = this.store.view(id as BlockId)!;
    return this.store.pathsAt(view.volume, view.blockId, view.generationStamp);
  }

  flipByte(id: number, at = 1000): void {
    const { data } = this.paths(id);
    const content = fs.readFileSync(data);
    content[at]! ^= 1;
    fs.writeFileSync(data, content);
  }

  async end(): Promise<void> {
    await this.scanners.stop();
    assert.equal(this.clock.nextDueMs(), undefined, 'no timer must be left');
    await this.fixture.end();
  }
}
