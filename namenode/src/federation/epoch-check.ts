import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../blocks/index.js';
import type { GroupStatusProto } from '../generated/federation.js';
import type { Nameservice } from '../generated/mounts.js';
import { type Federation, ROOT_GROUP, type StateMachine } from '../namespace/index.js';
import { runLoop, Sleepers, type Task } from '../runtime/index.js';
import type { Leaders } from './links/index.js';

const PAUSE_MS = 200;

export interface EpochCheckDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: Leaders;
}

/**
 * Keeps a namenode in safe mode after its start, until it is known that it was not restored from before a move or a rename. It
 * must reach the epoch of every other nameservice, or that of a confirmed leader of its own group or the root group. Such a
 * backup never does, because it refuses their mount table. Followers check this too, so a failover needs no other nameservice.
 */
export class EpochCheck {
  private readonly deps: EpochCheckDeps;
  private readonly pauses: Sleepers;
  /** By nameservice, what its leader has said. There is a place for each one that is being asked. */
  private readonly answers: (GroupStatusProto | undefined)[] = [];

  constructor(deps: EpochCheckDeps) {
    this.deps = deps;
    this.pauses = new Sleepers(deps.clock);
  }

  /** More of the log was applied, or a nameservice has answered. */
  review(): void {
    const { answers } = this;
    const { machine, blocks, logger } = this.deps;
    const { federation } = machine;
    if (federation === undefined || federation.self < 0 || blocks.safeMode.isEpochConfirmed) return;
    const { table, self, epoch } = federation;
    while (answers.length < table.nameservices.length) runLoop(this.ask(answers.push(undefined) - 1), logger);
    const isReached = (number: number): boolean => epoch >= (answers[number]?.epoch ?? Number.POSITIVE_INFINITY);
    const awaited = table.nameservices.filter((_, number) => number !== self && !isReached(number));
    const isVouchedFor = [self, ROOT_GROUP].some((number) => answers[number]?.isEpochConfirmed && isReached(number));
    if (isVouchedFor || awaited.length === 0) blocks.safeMode.confirmEpoch();
    else blocks.safeMode.awaitNameservices(awaited.map(({ name }) => name));
  }

  close(): void {
    this.pauses.close();
  }

  private *ask(number: number): Task<void> {
    const { machine, blocks, leaders } = this.deps;
    for (let pauseMs = 0; !blocks.safeMode.isEpochConfirmed; pauseMs = PAUSE_MS) {
      yield* this.pauses.sleep(pauseMs);
      const nameservice = (machine.federation as Federation).table.nameservices[number] as Nameservice;
      const status = yield* leaders.call(nameservice, 'status', {});
      if (isFailure(status) || status.name !== nameservice.name || status.clusterId !== machine.identity?.clusterId)
        continue;
      // While renames raise the epoch all the time, a follower might never reach the newest answer.
      if (status.isEpochConfirmed !== this.answers[number]?.isEpochConfirmed) this.answers[number] = status;
      this.review();
    }
  }
}
