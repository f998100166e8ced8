import type { Timer } from '@rfs/base/env';
import type { RaftMemberInfo } from '@rfs/namenode/consensus/replicator';
import type { ForwardCallback, LeaderForwarder } from '@rfs/namenode/routing';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import { NO_STATE_ID } from '@rfs/protocol/service';
import type { SimProcess } from '../world/process.js';
import type { ForwardedCall, SimMember, SimWorld } from '../world/types.js';

/** A call that was forwarded to the leader. */
interface Flight {
  readonly leader: SimMember;
  readonly done: ForwardCallback;
  readonly late: Timer;
}

/** After this long without an answer the outcome of a call is unknown. The product waits longer. */
const CALL_TIMEOUT_MS = 5000;

/**
 * The connection to the leader over simulated links. It breaks when the leader ends, or when another member becomes
 * leader.
 */
export class SimLeaderForwarder implements LeaderForwarder {
  private readonly world: SimWorld;
  private readonly member: SimMember;
  private readonly process: SimProcess;
  private readonly flights = new Set<Flight>();

  constructor(world: SimWorld, member: SimMember, process: SimProcess) {
    this.world = world;
    this.member = member;
    this.process = process;
  }

  get inFlight(): number {
    return this.flights.size;
  }

  forward({ id }: RaftMemberInfo, { method, request, context }: ForwardedCall, done: ForwardCallback): void {
    const leader = this.world.memberOf(id);
    if (leader === undefined) {
      done(failure('ConnectException', `Nobody knows the way to ${id}`), NO_STATE_ID);
      return;
    }
    const late = this.process.setTimer(CALL_TIMEOUT_MS, () =>
      this.land(flight, failure('SocketTimeoutException', 'The active namenode does not answer'), NO_STATE_ID),
    );
    const flight: Flight = { leader, done, late };
    this.flights.add(flight);
    this.world.forward(this.member, leader, { method, request, context }, (response, stateId) =>
      this.process.receive(leader.endpoint, () => this.land(flight, response, stateId)),
    );
  }

  setLeader(leader: RaftMemberInfo | undefined): void {
    for (const flight of [...this.flights]) if (flight.leader.id !== leader?.id) this.lose(flight);
  }

  /** The connection to `member` is broken. */
  broken(member: SimMember): void {
    for (const flight of [...this.flights]) if (flight.leader === member) this.lose(flight);
  }

  close(): void {
    for (const flight of [...this.flights]) this.lose(flight);
  }

  private lose(flight: Flight): void {
    this.land(flight, failure('EOFException', 'The connection with the active namenode ended'), NO_STATE_ID);
  }

  private land(flight: Flight, response: Uint8Array | HdfsFailure, stateId: number): void {
    if (!this.flights.delete(flight)) return;
    flight.late.cancel();
    flight.done(response, stateId);
  }
}
