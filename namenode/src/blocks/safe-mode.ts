import type { BlockManagerConfig } from './config.js';
import type { FutureStampReplicas } from './reports/future-replicas.js';

type Phase = 'WAITING' | 'EXTENSION' | 'OFF';

/** The facts that the startup safe mode depends on. */
export interface SafeModeInputs {
  readonly safeBlocks: number;
  readonly completeBlocks: number;
  readonly liveDatanodes: number;
  /** True if this node is or has been a follower, and knows the locations of all replicas on live datanodes. */
  readonly mayTakeOver: boolean;
  /** True if all storages from before a planned restart have reported, so that no other report is expected. */
  readonly hasAllReports: boolean;
}

const LEAVE_HINT = 'Use "hdfs dfsadmin -safemode leave" to turn safe mode off.';

/**
 * The startup safe mode ends when enough complete blocks have their minimum of replicas and enough datanodes are alive
 * (BlockManagerSafeMode). It also stays on, or is entered again, while the leader knows replicas with future generation
 * stamps, while it waits for other nameservices, and while the namespace is `outdated`. The manual safe mode is set
 * through the log.
 */
export class SafeMode {
  /**
   * The evidence, from another nameservice, that this namespace is older than the mount table. Files that this
   * namespace lists may now belong to another nameservice, with the same replicas, so only `rfs federation recover`
   * ends this safe mode.
   */
  outdated: string | undefined;
  /** True once another namenode has led while this one ran. This one then takes over a running cluster. */
  hasFollowed = false;
  private readonly config: BlockManagerConfig;
  private readonly future: FutureStampReplicas;
  private phase: Phase = 'WAITING';
  private reachedMs = 0;
  private isManual = false;
  private awaited: readonly string[] = [];
  private isConfirmed = false;

  constructor(config: BlockManagerConfig, future: FutureStampReplicas) {
    this.config = config;
    this.future = future;
  }

  /** True when either kind of safe mode is on. */
  get on(): boolean {
    return this.isManual || this.startup;
  }

  get startup(): boolean {
    return this.phase !== 'OFF' || this.future.exist || this.outdated !== undefined || this.awaited.length > 0;
  }

  /** True once this namespace is known to have missed no move and no rename between nameservices. */
  get isEpochConfirmed(): boolean {
    return this.isConfirmed && this.outdated === undefined;
  }

  /** The reason why the mount table may be outdated; undefined if there is no indication of that. */
  get mountTableReason(): string | undefined {
    return this.outdated ?? (this.awaited.length > 0 ? awaitedTip(this.awaited) : undefined);
  }

  /** Sets the nameservices that have not yet confirmed the mount table's epoch. */
  awaitNameservices(names: readonly string[]): void {
    this.awaited = names;
  }

  /**
   * Records that all nameservices have confirmed the epoch, or that an operator has declared this namespace current.
   */
  confirmEpoch(): void {
    this.isConfirmed = true;
    this.awaited = [];
  }

  /**
   * True when the namespace is older than the data on the datanodes. Then only `-safemode forceExit` ends safe mode.
   */
  get needsForceExit(): boolean {
    return this.future.exist;
  }

  /** The number of blocks that are newer than the namespace. */
  get futureBlockCount(): number {
    return this.future.blockCount;
  }

  get manuallyOn(): boolean {
    return this.isManual;
  }

  /** Applies setSafeMode ENTER or LEAVE. LEAVE also ends the startup safe mode. */
  setManual(on: boolean): void {
    this.isManual = on;
    if (!on) this.phase = 'OFF';
  }

  /**
   * Sets the manual safe mode to its state in the log, also while the log is replayed. The startup safe mode is not
   * affected.
   */
  follow(on: boolean): void {
    this.isManual = on;
  }

  /** Starts the startup safe mode again, because the reports so far referred to a replaced state. */
  reenter(): void {
    this.phase = 'WAITING';
  }

  /** Checks the thresholds. Returns true when this call has ended the startup safe mode. */
  check(facts: SafeModeInputs, nowMs: number): boolean {
    if (this.phase === 'OFF') return false;
    if (!this.met(facts)) return false;
    if (this.phase === 'WAITING') this.reachedMs = nowMs;
    this.phase = nowMs - this.reachedMs >= this.extensionMs(facts) ? 'OFF' : 'EXTENSION';
    return this.phase === 'OFF';
  }

  /** HDFS's text about the safe mode (FSNamesystem.getSafeModeTip). */
  tip(facts: SafeModeInputs, nowMs: number): string {
    if (this.mountTableReason !== undefined) return `${this.mountTableReason}.`;
    if (this.future.exist) return futureTip(this.future.bytes);
    if (this.isManual) return `It was turned on manually. ${LEAVE_HINT}`;
    const threshold = this.config.safeModeThreshold.toFixed(4);
    const needed = this.neededBlocks(facts);
    const enough = facts.safeBlocks >= needed;
    const blocks = enough
      ? `The reported blocks ${facts.safeBlocks} has reached the threshold ${threshold} of total blocks ${facts.completeBlocks}. `
      : `The reported blocks ${facts.safeBlocks} needs additional ${needed - facts.safeBlocks} blocks to reach the threshold ${threshold} of total blocks ${facts.completeBlocks}.\n`;
    return blocks + this.datanodesTip(facts, enough) + this.endTip(facts, nowMs);
  }

  private datanodesTip(facts: SafeModeInputs, enoughBlocks: boolean): string {
    const wanted = this.config.safeModeMinDatanodes;
    const live = facts.liveDatanodes;
    if (wanted <= 0) return 'The minimum number of live datanodes is not required. ';
    if (!enoughBlocks) {
      return "The number of live datanodes is not calculated since reported blocks hasn't reached the threshold. ";
    }
    return live < wanted
      ? `The number of live datanodes ${live} needs an additional ${wanted - live} live datanodes to reach the minimum number ${wanted}.\n`
      : `The number of live datanodes ${live} has reached the minimum number ${wanted}. `;
  }

  private endTip(facts: SafeModeInputs, nowMs: number): string {
    const off = 'Safe mode will be turned off automatically ';
    switch (this.phase) {
      case 'WAITING':
        return `${off}once the thresholds have been reached.`;
      case 'EXTENSION': {
        const leftMs = facts.completeBlocks > 0 ? this.reachedMs + this.config.safeModeExtensionMs - nowMs : 0;
        return `In safe mode extension. ${off}in ${Math.trunc(leftMs / 1000)} seconds.`;
      }
      case 'OFF':
        return `${off}soon.`;
    }
  }

  /**
   * The safe mode extension, which is 0 for a follower that knows the locations of all replicas. Such a follower must
   * be ready soon: in a rolling restart it may lead next, and writes wait while the leader is in the startup safe mode.
   * One location for each block is not enough: a new leader would re-replicate all replicas that are not reported yet.
   */
  private extensionMs({ mayTakeOver, hasAllReports, completeBlocks }: SafeModeInputs): number {
    if (hasAllReports && !this.config.alwaysExtendsSafeMode) return 0;
    return completeBlocks === 0 || mayTakeOver ? 0 : this.config.safeModeExtensionMs;
  }

  private neededBlocks(facts: SafeModeInputs): number {
    return Math.floor(facts.completeBlocks * this.config.safeModeThreshold);
  }

  private met(facts: SafeModeInputs): boolean {
    if (facts.safeBlocks < this.neededBlocks(facts)) return false;
    return facts.liveDatanodes >= this.config.safeModeMinDatanodes;
  }
}

function awaitedTip(names: readonly string[]): string {
  return (
    `After its start, this namenode waits until ${names.join(', ')} confirm${names.length === 1 ? 's' : ''} its mount table. ` +
    'If it was certainly not restored from a backup, "hdfs dfsadmin -safemode forceExit" ends the wait. If they are lost, run ' +
    '"rfs federation recover"'
  );
}

/** The safe mode tip for future generation stamps. It starts with HDFS's wording, which operators search for. */
function futureTip(bytes: number): string {
  return (
    `Name node detected blocks with generation stamps in future. Datanodes have ${bytes} byte(s) that are newer than ` +
    'this namespace, so it was started from an old directory or a backup. Restart it with the right directory. Or use ' +
    '"hdfs dfsadmin -safemode forceExit" to accept the loss: then these blocks are deleted.'
  );
}
