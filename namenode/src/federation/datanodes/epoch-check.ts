import { isFailure } from '@rfs/base/failure';
import type { Nameservice } from '../../generated/mounts.js';
import type { Federation } from '../../namespace/index.js';
import { runLoop, Sleepers, settleAll, type Task } from '../../runtime/index.js';
import type { InquirerDeps } from './inquirer.js';

const PAUSE_MS = 500;
/** After so many rounds, the log says whom the check waits for. */
const WARNING_ROUND = 60;

type Deps = Omit<InquirerDeps, 'participant'>;

/**
 * Proves, once after its start, that a namenode was not restored from before a move or a rename. It has to reach the epoch that
 * each other nameservice has told it. Such a backup never does, because it refuses their mount table. Followers check this too,
 * so that a failover needs no other nameservice.
 */
export class EpochCheck {
  private readonly deps: Deps;
  private readonly pauses: Sleepers;
  /** By nameservice, its first answer. */
  private readonly epochs = new Map<string, number>();

  /** Works until it is done or closed. */
  constructor(deps: Deps) {
    this.deps = deps;
    this.pauses = new Sleepers(deps.clock);
    runLoop(this.work(), deps.logger);
  }

  close(): void {
    this.pauses.close();
  }

  private *work(): Task<void> {
    const { blocks, logger } = this.deps;
    for (let round = 0; ; round++) {
      yield* settleAll(this.awaited().map((other) => this.ask(other)));
      const awaited = this.awaited().map(({ name }) => name);
      if (awaited.length === 0) return blocks.pool.confirmEpoch();
      if (round === WARNING_ROUND)
        logger.warn('no replica is deleted or truncated until these nameservices confirm the mount table', { awaited });
      yield* this.pauses.sleep(PAUSE_MS);
    }
  }

  /** The other nameservices that have not answered, or whose epoch this one has not reached. */
  private awaited(): Nameservice[] {
    const { table, self, epoch } = this.deps.machine.federation as Federation;
    return table.nameservices.filter(
      ({ name }, number) => number !== self && epoch < (this.epochs.get(name) ?? Number.POSITIVE_INFINITY),
    );
  }

  private *ask(other: Nameservice): Task<void> {
    const { machine, leaders } = this.deps;
    if (this.epochs.has(other.name)) return;
    const status = yield* leaders.call(other, 'status', {});
    if (!isFailure(status) && status.name === other.name && status.clusterId === machine.identity?.clusterId)
      this.epochs.set(other.name, status.epoch);
  }
}
