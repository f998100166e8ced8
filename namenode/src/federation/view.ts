import type { Clock } from '@rfs/base/env';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { RfsFederationStatusResponseProto, RfsNameserviceLoadProto, RfsOwnerProto } from '@rfs/protocol/messages';
import { type StateMachine, splitPath } from '../namespace/index.js';
import type { LoadReporter } from './load/index.js';
import { REPORT_LIFETIME_MS } from './load/survey.js';
import { mountPointOf, statusOfTable } from './status.js';

/** The other nameservices, as a namenode has last heard of them. */
export interface Neighbours {
  readonly self: string;
  readonly root: string;
  /** The shared directories that count for the root group, and not for this one. */
  readonly copiedDirectories: number;
  /** How long the controller has told nothing; undefined while it does. */
  readonly silentMs: number | undefined;
  /** Without subtrees. `facts` is undefined for one whose present state is not known. */
  readonly others: readonly Pick<RfsNameserviceLoadProto, 'name' | 'silentMs' | 'facts'>[];
}

/** What any namenode can tell about its federation without asking, also while the root group is down. */
export class FederationView {
  private readonly machine: StateMachine;
  private readonly reporter: Pick<LoadReporter, 'heard'> | undefined;
  private readonly clock: Clock;
  /** When somebody first saw that there is a federation. Before that, no controller can be missed. */
  private seenMs: number | undefined;

  constructor(machine: StateMachine, reporter: FederationView['reporter'], clock: Clock) {
    this.machine = machine;
    this.reporter = reporter;
    this.clock = clock;
  }

  /** Undefined with one nameservice. */
  neighbours(): Neighbours | undefined {
    const { federation } = this.machine;
    if (federation === undefined || federation.self < 0) return undefined;
    const nowMs = this.clock.monotonicMs();
    this.seenMs ??= nowMs;
    const { atMs = this.seenMs, nameservices = [] } = this.reporter?.heard ?? {};
    const silentMs = nowMs - atMs < REPORT_LIFETIME_MS ? undefined : nowMs - atMs;
    const others = federation.table.nameservices.flatMap(({ name, isRemoved }, number) => {
      const load = silentMs === undefined ? nameservices[number] : undefined;
      const facts = load?.silentMs === undefined ? load?.facts : undefined;
      return number === federation.self || isRemoved ? [] : [{ name, silentMs: load?.silentMs, facts }];
    });
    const copiedDirectories = federation.self === ROOT_GROUP ? 0 : federation.shared.size;
    return { self: federation.part.name, root: federation.nameOf(ROOT_GROUP), copiedDirectories, silentMs, others };
  }

  /** By this group's copy of the mount table; undefined with one nameservice. */
  status(hasPaths: boolean): RfsFederationStatusResponseProto | undefined {
    const { federation } = this.machine;
    return federation && statusOfTable(federation, hasPaths);
  }

  /** For a shared directory those of its entries. Empty with one nameservice. */
  ownersOf(path: string): RfsOwnerProto[] {
    const { federation } = this.machine;
    if (federation === undefined) return [];
    const components = splitPath(path);
    const shared = federation.sharedAt(components);
    if (shared !== undefined) return mountPointOf(federation, shared).owners;
    return [{ nameservice: federation.nameOf(federation.ownerOf(components)), percent: 100 }];
  }
}
