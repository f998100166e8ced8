import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { RfsControllerStatusProto, RfsNameserviceLoadProto } from '@rfs/protocol/messages';
import type { AnnounceSpareResponseProto } from '../../generated/load.js';
import type { Task } from '../../runtime/index.js';
import type { FederationCoordinator } from '../coordinator/index.js';
import type { FederationLinks } from '../links/protocol.js';
import { NamenodeLoadPoller } from './load-poller.js';

const ROUND_MS = 1000;
const DEFAULT_HALF_LIFE_MS = 10_000;

/** The optional controller, which recommends subtree moves and membership changes. */
export interface FederationController {
  /** The half-life of the rates that the namenodes measure. */
  readonly halfLifeMs: number;
  /** Called once in each round, with the loads in the order of the mount table. */
  review(loads: readonly RfsNameserviceLoadProto[]): void;
  /** @param hasPaths if false, everything that contains a path is omitted */
  status(hasPaths?: boolean): RfsControllerStatusProto;
  /** Responds to a spare namenode that waits to be assigned to a nameservice. */
  announced(spare: string): AnnounceSpareResponseProto;
  /** Executes one of the current recommendations. Throws FailureError. */
  follow(adviceId: string, user: string): Task<void>;
}

export type FederationControllerFactory = (
  coordinator: FederationCoordinator,
  survey: NamenodeLoadPoller,
) => FederationController;

interface MonitorDeps {
  readonly coordinator: FederationCoordinator;
  readonly links: FederationLinks;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly createController: FederationControllerFactory | undefined;
}

/**
 * Collects the load and the health of all nameservices, and distributes the results. Runs on the root group's leader,
 * for one term.
 */
export class FederationLoadMonitor {
  readonly controller: FederationController | undefined;
  private readonly rounds: PeriodicTask;

  constructor({ coordinator, links, clock, logger, createController }: MonitorDeps) {
    const survey = new NamenodeLoadPoller(links, clock);
    this.controller = createController?.(coordinator, survey);
    this.rounds = new PeriodicTask(clock, ROUND_MS, () => this.poll(coordinator, survey), {
      onFailure: (error) => logger.error('the load of the nameservices could not be collected', { error }),
    }).runNow();
  }

  close(): void {
    this.rounds.stop();
  }

  private poll(coordinator: FederationCoordinator, survey: NamenodeLoadPoller): void {
    const { nameservices } = coordinator.federation.table;
    const loads = survey.loads(nameservices);
    this.controller?.review(loads);
    survey.request(nameservices, loads, this.controller?.halfLifeMs ?? DEFAULT_HALF_LIFE_MS);
  }
}
