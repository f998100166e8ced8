import { type Failure, isFailure } from '@rfs/base/failure';
import type { GenerationStamp } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../blocks/index.js';
import { CommandKind, type StateMachine } from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

/** Skip more ids and generation stamps than were seen, because some datanodes report later. */
const MARGIN = 2 ** 20;

/**
 * Skips block ids and generation stamps that datanodes report but this log did not allocate. Reusing them for new
 * blocks would make datanodes refuse the writes, or give readers the old data. Once they are skipped, the replicas are
 * orphans and are deleted. If the namespace may be older than the data, as after a restore, the leader is in safe mode,
 * and only `-safemode forceExit` skips them.
 */
export class UnknownBlockIdSkipper {
  private readonly machine: StateMachine;
  private readonly blocks: BlockManager;
  private readonly proposer: Pick<Proposer, 'leading' | 'proposeInternal'>;
  private readonly logger: Pick<Logger, 'warn' | 'error'>;
  private inFlight = false;
  private hasLogged = false;

  constructor(
    machine: StateMachine,
    blocks: BlockManager,
    proposer: Pick<Proposer, 'leading' | 'proposeInternal'>,
    logger: Pick<Logger, 'warn' | 'error'>,
  ) {
    this.machine = machine;
    this.blocks = blocks;
    this.proposer = proposer;
    this.logger = logger;
  }

  /** Skips the ids and stamps of replicas that appeared after their storage's first report. Called periodically. */
  check(nowMs: number): void {
    const { safeMode, datanodes, highestPending } = this.blocks;
    if (safeMode.needsForceExit && !this.hasLogged) this.logger.error(this.blocks.safeModeTip(nowMs));
    this.hasLogged = safeMode.needsForceExit;
    if (this.inFlight || highestPending.stamp <= this.machine.state.lastStamp || !this.proposer.leading) return;
    // An outstanding first block report may still show that the namespace is outdated.
    if (safeMode.startup || !datanodes.haveReported()) return;
    this.inFlight = true;
    this.skip(false, () => {
      this.inFlight = false;
    });
  }

  /**
   * Proposes to skip all ids and generation stamps reported so far. `done` gets the refusal, if any.
   * @param releasesSkippedStamps also discards the replicas that are newer than a restored state
   */
  skip(releasesSkippedStamps: boolean, done: (refusal: Failure | undefined) => void): void {
    const { id, stamp } = this.blocks.highestPending;
    const { lastBlockId, lastStamp } = this.machine.state;
    // Very high ids are ignored in reports, but each id has used up a stamp. A report alone must not skip that many ids.
    const lostIds = releasesSkippedStamps ? Math.max(0, stamp - lastStamp) : 0;
    const skipped = { lastBlockId: Math.max(id, lastBlockId + lostIds) + MARGIN, lastStamp: stamp + MARGIN };
    this.proposer.proposeInternal(
      CommandKind.SKIP_IDS,
      { ...skipped, releasesSkippedStamps },
      {
        applied: (result) => {
          if (isFailure(result)) return done(result);
          this.blocks.observeStamp(this.machine.state.lastStamp as GenerationStamp);
          this.blocks.setSkippedStamps(this.machine.state.skippedStamps);
          this.logger.warn('the log skips the ids of replicas that it has not created; they will be deleted', skipped);
          done(undefined);
        },
        refused: done,
      },
    );
  }
}
