import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../blocks/index.js';
import type { GroupStatusProto } from '../generated/federation.js';
import type { Nameservice } from '../generated/mounts.js';
import { checkNotBehind, type Federation, type StateMachine } from '../namespace/index.js';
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
 * must catch up with the leader of every other nameservice, or with a confirmed leader of the root group, or with a confirmed
 * member of its own group. Such a backup never does, because it refuses their mount table. Followers check this too, so a failover
 * needs no other nameservice.
 */
export class EpochCheck {
  private readonly deps: EpochCheckDeps;
  private readonly pauses: Sleepers;
  /** By nameservice, what it has said. There is a place for each one that is being asked. */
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
    const { table, self } = federation;
    while (answers.length < table.nameservices.length)
      runLoop('epoch check', this.follow(answers.push(undefined) - 1), logger);
    const isReached = (number: number): boolean => {
      const answer = answers[number];
      return answer !== undefined && checkNotBehind(federation, answer) === undefined;
    };
    const awaited = table.nameservices.filter(
      ({ isRemoved }, number) => number !== self && !isRemoved && !isReached(number),
    );
    const isVouchedFor = [self, ROOT_GROUP].some((number) => answers[number]?.isEpochConfirmed && isReached(number));
    if (isVouchedFor || awaited.length === 0) blocks.safeMode.confirmEpoch();
    else blocks.safeMode.awaitNameservices(awaited.map(({ name }) => name));
  }

  close(): void {
    this.pauses.close();
  }

  private *follow(number: number): Task<void> {
    const { answers } = this;
    for (let pauseMs = 0; !this.deps.blocks.safeMode.isEpochConfirmed; pauseMs = PAUSE_MS) {
      yield* this.pauses.sleep(pauseMs);
      for (const status of yield* this.ask(number)) {
        // The first answer stays. While renames raise the epoch all the time, a follower might never reach the newest one.
        answers[number] ??= status;
        if (status.isEpochConfirmed && !answers[number].isEpochConfirmed) answers[number] = status;
      }
      this.review();
    }
  }

  private *ask(number: number): Task<GroupStatusProto[]> {
    const { machine, leaders } = this.deps;
    const { table, self } = machine.federation as Federation;
    const nameservice = table.nameservices[number] as Nameservice;
    const answers =
      number === self
        ? yield* leaders.callAll(nameservice.members, 'memberStatus', {})
        : [yield* leaders.call(nameservice, 'status', {})];
    return answers.filter(
      (answer): answer is GroupStatusProto =>
        !isFailure(answer) && answer.name === nameservice.name && answer.clusterId === machine.identity?.clusterId,
    );
  }
}
