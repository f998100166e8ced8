import type { Random } from '@rfs/base/env';
import { type FederationCoordinator, MoveKind, MoveState } from '@rfs/namenode/federation';
import type { Task } from '@rfs/namenode/runtime';
import { SIM_SUPERUSER } from '../clients/calls.js';
import { pick } from '../clients/workload.js';
import type { SimWorld } from '../world/types.js';
import { SIM_MOUNT_POINTS } from './client.js';
import { assertNoInternalError } from './links.js';

/** The longest pause between two requests. */
const PAUSE_MS = 800;
/** With so many moves waiting, the operator asks for no more. */
const MAX_PENDING = 3;
/** The second group is added at once. For each further one, one in so many requests does it. */
const ADDS_ONE_IN = 12;
/** With one in so many requests, the operator also begins to decommission a datanode. */
const DECOMMISSIONS_ONE_IN = 40;
/** With one in so many requests, it takes the next step to remove the last of three or more groups. */
const REMOVES_ONE_IN = 6;

/** Adds the groups one by one, and may remove the last. Moves, spreads and merges directories, cancels that, and decommissions datanodes, until the run ends. */
export class SimFederationOperator {
  private readonly groups: readonly SimWorld[];
  private readonly random: Random;

  /** The root group comes first. */
  constructor(groups: readonly SimWorld[], random: Random) {
    this.groups = groups;
    this.random = random;
    this.next();
  }

  private next(): void {
    const root = this.groups[0]!;
    root.scheduler.after(this.random.below(PAUSE_MS), () => {
      if (root.isEnding) return;
      if (root.datanodes.length > 0 && this.random.below(DECOMMISSIONS_ONE_IN) === 0)
        root.leaving.begin(pick(this.random, root.datanodes), 'decommission');
      const { process, server } = root.leader()?.running ?? {};
      process?.run(() =>
        server?.services.federation.asCoordinator((each) => this.request(each), assertNoInternalError),
      );
      this.next();
    });
  }

  private *request(coordinator: FederationCoordinator): Task<void> {
    const { random, groups } = this;
    const { nameservices, moves } = coordinator.federation.table;
    const contact = groups[nameservices.length]?.leader()?.running?.server?.services.federation.participant.members[0];
    const pending = moves.filter(({ state }) => state === MoveState.PENDING);
    const request = { path: pick(random, SIM_MOUNT_POINTS), user: SIM_SUPERUSER };
    const draw = random.below(10);
    if (contact !== undefined && (nameservices.length === 1 || random.below(ADDS_ONE_IN) === 0))
      yield* coordinator.add(contact, SIM_SUPERUSER);
    else if (nameservices.length === Math.max(3, groups.length) && random.below(REMOVES_ONE_IN) === 0)
      yield* coordinator.remove({ name: nameservices.at(-1)!.name }, SIM_SUPERUSER);
    else if (pending.length > 0 && draw < 2) yield* coordinator.cancel(pick(random, pending).id);
    else if (pending.length >= MAX_PENDING) return;
    else if (draw < 6)
      yield* coordinator.move({ ...request, kind: MoveKind.MOVE, nameservice: pick(random, nameservices).name });
    else yield* coordinator.move({ ...request, kind: draw < 8 ? MoveKind.MERGE : MoveKind.SPREAD });
  }
}
