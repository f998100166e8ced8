import type { Clock } from '@rfs/base/env';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { RfsFederationStatusResponseProto, RfsNameserviceLoadProto, RfsOwnerProto } from '@rfs/protocol/messages';
import { type StateMachine, splitPath } from '../namespace/index.js';
import type { NamenodeLoadReporter } from './load/index.js';
import { LOAD_REPORT_LIFETIME_MS } from './load/load-poller.js';
import { describeMountPointOwners, federationStatusFromMountTable } from './status.js';

/** The last known state of the other nameservices. */
export interface OtherNameserviceStates {
  readonly self: string;
  readonly root: string;
  /** The number of shared directories that are counted in the root group and not in this nameservice. */
  readonly copiedDirectories: number;
  /** The time since the controller's last message; undefined while its messages are current. */
  readonly silentMs: number | undefined;
  /** The other nameservices, without subtrees. `facts` is undefined if a nameservice's current state is unknown. */
  readonly others: readonly Pick<RfsNameserviceLoadProto, 'name' | 'silentMs' | 'facts'>[];
}

/** The information about the federation that any namenode has locally, even while the root group is down. */
export class FederationView {
  private readonly machine: StateMachine;
  private readonly reporter: Pick<NamenodeLoadReporter, 'lastResponse'> | undefined;
  private readonly clock: Clock;
  /**
   * The time at which this view first saw a federation. The controller's silence is measured from this time at the
   * earliest.
   */
  private seenMs: number | undefined;

  constructor(machine: StateMachine, reporter: FederationView['reporter'], clock: Clock) {
    this.machine = machine;
    this.reporter = reporter;
    this.clock = clock;
  }

  /** The state of the other nameservices; undefined with a single nameservice. */
  neighbours(): OtherNameserviceStates | undefined {
    const { federation } = this.machine;
    if (federation === undefined || federation.self < 0) return undefined;
    const nowMs = this.clock.monotonicMs();
    this.seenMs ??= nowMs;
    const { atMs = this.seenMs, nameservices = [] } = this.reporter?.lastResponse ?? {};
    const silentMs = nowMs - atMs < LOAD_REPORT_LIFETIME_MS ? undefined : nowMs - atMs;
    const others = federation.table.nameservices.flatMap(({ name, isRemoved }, number) => {
      const load = silentMs === undefined ? nameservices[number] : undefined;
      const facts = load?.silentMs === undefined ? load?.facts : undefined;
      return number === federation.self || isRemoved ? [] : [{ name, silentMs: load?.silentMs, facts }];
    });
    const copiedDirectories = federation.self === ROOT_GROUP ? 0 : federation.shared.size;
    return {
      self: federation.participation.name,
      root: federation.nameOf(ROOT_GROUP),
      copiedDirectories,
      silentMs,
      others,
    };
  }

  /** The status according to this nameservice's copy of the mount table; undefined with a single nameservice. */
  status(hasPaths: boolean): RfsFederationStatusResponseProto | undefined {
    const { federation } = this.machine;
    return federation && federationStatusFromMountTable(federation, hasPaths);
  }

  /** The owners of a path; for a shared directory, the owners of its entries. Empty with a single nameservice. */
  ownersOf(path: string): RfsOwnerProto[] {
    const { federation } = this.machine;
    if (federation === undefined) return [];
    const components = splitPath(path);
    const shared = federation.sharedAt(components);
    if (shared !== undefined) return describeMountPointOwners(federation, shared).owners;
    return [{ nameservice: federation.nameOf(federation.ownerOf(components)), percent: 100 }];
  }
}
