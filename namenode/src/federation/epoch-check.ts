import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../blocks/index.js';
import type { GroupStatusProto } from '../generated/federation.js';
import type { Nameservice } from '../generated/mounts.js';
import { checkMountTableCurrent, type FederationState, type StateMachine } from '../namespace/index.js';
import { runTaskLoop, SleepingTasks, type Task } from '../runtime/index.js';
import type { NameserviceLeaderCache } from './links/index.js';

const PAUSE_MS = 200;

export interface MountTableEpochCheckDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: NameserviceLeaderCache;
}

/**
 * Keeps a namenode in safe mode after startup, until it is known not to have been restored from before a move or a
 * rename. The namenode must catch up with the leader of every other nameservice, with a confirmed leader of the root
 * group, or with a confirmed member of its own group. A namenode restored from such a backup never catches up, because
 * it rejects their mount table. Followers run the check too, so that a failover depends on no other nameservice.
 */
export class MountTableEpochCheck {
  private readonly deps: MountTableEpochCheckDeps;
  private readonly pauses: SleepingTasks;
  /**
   * The status that each nameservice has returned, by number. There is an element for each nameservice that is being
   * polled.
   */
  private readonly responses: (GroupStatusProto | undefined)[] = [];

  constructor(deps: MountTableEpochCheckDeps) {
    this.deps = deps;
    this.pauses = new SleepingTasks(deps.clock);
  }

  /** Re-evaluates the check after log entries were applied or a nameservice has responded. */
  review(): void {
    const { responses } = this;
    const { machine, blocks, logger } = this.deps;
    const { federation } = machine;
    if (federation === undefined || federation.self < 0 || blocks.safeMode.isEpochConfirmed) return;
    const { table, self } = federation;
    while (responses.length < table.nameservices.length)
      runTaskLoop('epoch check', this.follow(responses.push(undefined) - 1), logger);
    const isReached = (number: number): boolean => {
      const response = responses[number];
      return response !== undefined && checkMountTableCurrent(federation, response) === undefined;
    };
    const awaited = table.nameservices.filter(
      ({ isRemoved }, number) => number !== self && !isRemoved && !isReached(number),
    );
    const isConfirmed = [self, ROOT_GROUP].some((number) => responses[number]?.isEpochConfirmed && isReached(number));
    if (isConfirmed || awaited.length === 0) blocks.safeMode.confirmEpoch();
    else blocks.safeMode.awaitNameservices(awaited.map(({ name }) => name));
  }

  close(): void {
    this.pauses.close();
  }

  private *follow(number: number): Task<void> {
    const { responses } = this;
    for (let pauseMs = 0; !this.deps.blocks.safeMode.isEpochConfirmed; pauseMs = PAUSE_MS) {
      yield* this.pauses.sleep(pauseMs);
      for (const status of yield* this.request(number)) {
        // Keep the first response. If renames keep raising the epoch, a follower might never reach the newest one.
        responses[number] ??= status;
        if (status.isEpochConfirmed && !responses[number].isEpochConfirmed) responses[number] = status;
      }
      this.review();
    }
  }

  private *request(number: number): Task<GroupStatusProto[]> {
    const { machine, leaders } = this.deps;
    const { table, self } = machine.federation as FederationState;
    const nameservice = table.nameservices[number] as Nameservice;
    const responses =
      number === self
        ? yield* leaders.callAll(nameservice.members, 'memberStatus', {})
        : [yield* leaders.call(nameservice, 'status', {})];
    return responses.filter(
      (response): response is GroupStatusProto =>
        !isFailure(response) &&
        response.name === nameservice.name &&
        response.clusterId === machine.identity?.clusterId,
    );
  }
}
