import type { Clock } from '@rfs/base/env';
import { type FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { FederationController } from '@rfs/namenode/federation';
import {
  CONTROLLER_USER_NAME,
  type FederationCoordinator,
  type NamenodeLoadPoller,
  type SubtreeMoveRequest,
} from '@rfs/namenode/federation';
import type { AnnounceSpareResponseProto } from '@rfs/namenode/generated/load';
import { MoveKind, MoveState, type Nameservice } from '@rfs/namenode/generated/mounts';
import { runTask, settleTask, type Task } from '@rfs/namenode/runtime';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  RfsAdviceKindProto as Kind,
  type RfsAdviceProto,
  type RfsControllerStatusProto,
  type RfsNameserviceLoadProto,
} from '@rfs/protocol/messages';
import { FederationAdvisor } from './advisor.js';
import type { PastSubtreeMove } from './cluster-state.js';
import type { ControllerSettings } from './settings.js';
import { SpareNamenodePool } from './spares.js';

/** The half-life of all rates, as a share of the stabilization window. So a short peak has decayed before it counts. */
const HALF_LIFE = 1 / 6;
const KEPT_REFUSALS = 100;

export interface ControllerDeps {
  readonly settings: ControllerSettings;
  readonly coordinator: FederationCoordinator;
  readonly survey: NamenodeLoadPoller;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Gives advice, and follows it if the settings say so. It runs at the root group's leader, for one term. */
export class Controller implements FederationController {
  readonly halfLifeMs: number;
  private readonly deps: ControllerDeps;
  private readonly spares: SpareNamenodePool;
  private readonly advisor = new FederationAdvisor();
  private advice: RfsAdviceProto[] = [];
  private refused: PastSubtreeMove[] = [];
  private isActing = false;

  constructor(deps: ControllerDeps) {
    this.deps = deps;
    this.spares = new SpareNamenodePool(deps.clock);
    this.halfLifeMs = Math.ceil(HALF_LIFE * deps.settings.stabilizationWindowMs);
  }

  status(hasPaths = true): RfsControllerStatusProto {
    const { acts, maxCalls, maxEntries } = this.deps.settings;
    const loads = this.deps.survey
      .loads(this.nameservices)
      .filter((_, number) => !this.nameservices[number]?.isRemoved)
      .map((load) => (hasPaths ? load : { ...load, subtrees: [] }));
    const advice = this.advice.filter(({ path }) => hasPaths || path === undefined);
    return { acts, maxCalls, maxEntries, loads, advice, spares: this.spares.waiting };
  }

  announced(spare: string): AnnounceSpareResponseProto {
    return { root: (this.nameservices[ROOT_GROUP] as Nameservice).members, assignment: this.spares.announced(spare) };
  }

  /** Executes one item of the current advice. A move runs in the background. */
  *follow(adviceId: string, user: string): Task<void> {
    const { coordinator, logger } = this.deps;
    const advice = this.advice.find(({ id, canBeFollowed }) => id === adviceId && canBeFollowed);
    if (advice === undefined) throw illegal('This advice is no longer current, or cannot be applied');
    this.advice = this.advice.filter((each) => each !== advice);
    const { kind, nameservice, target, action, reason } = advice;
    const number = this.nameservices.findIndex(({ name }) => name === nameservice);
    const move = adviceToMoveRequest(advice, user);
    if (move !== undefined) yield* coordinator.move(move);
    else if (kind === Kind.RELEASE_SPARE)
      yield* coordinator.groups.request(this.nameservices[number] as Nameservice, 'releaseSpare', {
        name: target as string,
      });
    else {
      const contacts = (this.nameservices[number] as Nameservice).members.map(({ peer }) => peer);
      const groupId = this.deps.survey.groupIdOf(number) as string;
      if (!this.spares.give({ nameservice, groupId, contacts, replaces: target }))
        throw illegal('No spare is available');
    }
    logger.info('the controller is applying its advice', { action, reason, by: user });
  }

  private get nameservices(): readonly Nameservice[] {
    return this.deps.coordinator.federation.table.nameservices;
  }

  review(loads: readonly RfsNameserviceLoadProto[]): void {
    const { settings, coordinator, clock, logger } = this.deps;
    const { spares } = this;
    const { federation } = coordinator;
    const { moves } = federation.table;
    const before = new Set(this.advice.map(({ kind, nameservice }) => `${kind} ${nameservice}`));
    this.advice = this.advisor.advise({
      settings,
      nowMs: clock.nowMs(),
      federation,
      loads,
      moves: [...moves, ...this.refused],
      advice: this.advice,
      spares: spares.waiting.length,
      expecting: spares.expecting,
    });
    for (const { kind, nameservice, action, reason } of this.advice) {
      if (!before.has(`${kind} ${nameservice}`)) logger.info('the controller has advice', { action, reason });
    }
    const next = this.advice.find((advice) => advice.canBeFollowed && this.mayAct(advice));
    if (next !== undefined && !this.isActing) runTask(this.act(next), () => undefined);
  }

  private mayAct({ path }: RfsAdviceProto): boolean {
    const { acts } = this.deps.settings;
    return acts === 'always' || (acts === 'members' && path === undefined);
  }

  private *act(advice: RfsAdviceProto): Task<void> {
    const { clock, logger } = this.deps;
    this.isActing = true;
    const result = yield* settleTask(this.follow(advice.id, CONTROLLER_USER_NAME));
    this.isActing = false;
    if (!isFailure(result)) return;
    logger.warn('the controller cannot apply its advice', { action: advice.action, reason: result.message });
    const move = adviceToMoveRequest(advice, CONTROLLER_USER_NAME);
    if (move === undefined || result.code === 'RetriableException') return;
    this.refused = [...this.refused, { ...move, state: MoveState.FAILED, endedMs: clock.nowMs() }].slice(
      -KEPT_REFUSALS,
    );
  }
}

/** Undefined for advice about members. */
export function adviceToMoveRequest(
  { kind, path, target = '' }: RfsAdviceProto,
  user: string,
): SubtreeMoveRequest | undefined {
  if (path === undefined) return undefined;
  if (kind === Kind.MOVE_SUBTREE) return { kind: MoveKind.MOVE, path, user, nameservice: target };
  return { kind: kind === Kind.SPREAD_DIRECTORY ? MoveKind.SPREAD : MoveKind.MERGE, path, user };
}

function illegal(text: string): FailureError {
  return refusalError('HadoopIllegalArgumentException', text);
}
