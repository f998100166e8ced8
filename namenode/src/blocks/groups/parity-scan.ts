import { storedBytes } from '@rfs/protocol/erasure-coding';
import type { BlockContext } from '../context.js';
import { BlockState } from '../types.js';
import { hasUnit, isGood, isInService, replicasOf, UnitCounts } from './unit-counts.js';

const SLOTS_PER_ROUND = 10_000;
/** A smaller group costs about as much as one of this size. */
const MIN_GROUP_BYTES = 1024 * 1024;

/**
 * Walks slowly over all block groups, and has one datanode of each read all units and check the parity. The order is a
 * reconstruction without targets. The datanode logs and counts what it finds, so no answer is expected.
 */
export class ParityScan {
  private readonly context: BlockContext;
  private readonly units = new UnitCounts();
  private slot = 0;
  private slotsLeft = 0;
  private nextPassMs = Number.NEGATIVE_INFINITY;
  /** When the checks that were ordered would end, at the allowed speed. */
  private busyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: BlockContext) {
    this.context = context;
  }

  /** Orders the checks of one round of repairs. */
  order(liveDatanodes: number): void {
    const { map, config, nowMs } = this.context;
    const bytesPerMs = (config.parityScanBytesPerSecond * liveDatanodes) / 1000;
    if (bytesPerMs === 0 || map.groupCount === 0) return;
    if (this.slotsLeft === 0 && nowMs >= this.nextPassMs) {
      // Each pass begins elsewhere. Otherwise leaders that change often would never get to the last groups.
      this.slot = Math.floor(nowMs);
      this.slotsLeft = map.highSlot;
      this.nextPassMs = nowMs + config.parityScanPeriodMs;
    }
    this.busyUntilMs = Math.max(this.busyUntilMs, nowMs - config.redundancyIntervalMs);
    for (let looked = 0; looked < SLOTS_PER_ROUND && this.slotsLeft > 0 && this.busyUntilMs < nowMs; looked++) {
      this.slot = (this.slot + 1) % map.highSlot;
      this.slotsLeft--;
      this.busyUntilMs += this.check(this.slot) / bytesPerMs;
    }
  }

  /** Returns the bytes that will be read. A group that lacks a unit, or whose datanodes all have repairs to do, is left out. */
  private check(slot: number): number {
    const { context } = this;
    const { map } = context;
    const policy = map.inUse(slot) ? map.codingOf(slot) : undefined;
    if (policy === undefined || map.stateOf(slot) !== BlockState.COMPLETE || map.isImported(slot)) return 0;
    const { live, wanted } = this.units.count(context, slot);
    if (live !== wanted) return 0;
    const sources = replicasOf(context, slot).filter(
      (one) => isGood(one) && isInService(one.bits) && hasUnit(wanted, one.unit),
    );
    const idle = sources
      .map(({ storage }) => storage.datanode)
      .filter(({ reconstructions }) => reconstructions.length === 0);
    const worker = idle[slot % idle.length];
    if (worker === undefined) return 0;
    const block = map.blockOf(slot);
    worker.reconstructions.push({ block, policy, sources, targets: [] });
    return Math.max(MIN_GROUP_BYTES, storedBytes(policy, block.lengthBytes));
  }
}
