import { FairConnectionLimit } from '@rfs/base/connections';
import type {
  MainThreadConnectionCalls,
  ShmSegment,
  ShortCircuitRegistry,
  TransferCounters,
  TransferSettings,
} from '../transfer/index.js';
import type { WorkerHandle } from './task-dispatcher.js';

/** One user may hold at most 1/USER_SHARE of the local connections, so that other users are not locked out. */
const USER_SHARE = 4;

/** What the main thread knows of a worker's connection. */
interface Admitted {
  /** Set for a connection to the UNIX domain socket. */
  readonly userId?: number;
  segment?: ShmSegment;
}

/**
 * Enforces dfs.datanode.max.transfer.threads for all workers together: once for the data port, and once for the UNIX
 * domain socket. Each segment of shared memory needs a connection, so the limit applies to the segments too.
 */
export class ConnectionLimits {
  private readonly settings: Pick<TransferSettings, 'maxConnections'>;
  private readonly registry: ShortCircuitRegistry;
  private readonly counters: TransferCounters;
  private readonly ofUsers = new FairConnectionLimit(0, 'newest');
  private readonly localByUser = new Map<number, number>();
  private localCount = 0;

  constructor(settings: ConnectionLimits['settings'], registry: ShortCircuitRegistry, counters: TransferCounters) {
    this.settings = settings;
    this.registry = registry;
    this.counters = counters;
  }

  /** Creates the handlers for one worker's calls. The worker's connections are released when it exits. */
  callsOf(worker: WorkerHandle): MainThreadConnectionCalls {
    const { ofUsers, registry, settings } = this;
    const connections = new Map<number, Admitted>();
    void worker.exited.then(() => {
      for (const admitted of connections.values()) this.remove(admitted);
    });
    return {
      admit(id, user, maxConnections) {
        const admitted = {};
        connections.set(id, admitted);
        // Running transfers are not evicted after the limit was lowered.
        ofUsers.max = Math.max(maxConnections, ofUsers.size);
        ofUsers.add(admitted, user, () => worker.channel.notify('evict', id));
        return ofUsers.has(admitted);
      },
      admitLocal: (id, userId) => {
        const own = this.localByUser.get(userId) ?? 0;
        const hasRoom = this.localCount < settings.maxConnections && own < settings.maxConnections / USER_SHARE;
        connections.set(id, { userId });
        this.countLocal(userId, 1);
        if (!hasRoom) this.counters.add('localDropped', 1);
        return hasRoom;
      },
      leave: (id) => {
        this.remove(connections.get(id)!);
        connections.delete(id);
      },
      createSegment(id, userId) {
        const admitted = connections.get(id);
        if (admitted === undefined) throw new Error('the client has disconnected');
        admitted.segment = registry.createSegment(userId);
        return { id: admitted.segment.id, descriptor: admitted.segment.memory.descriptor };
      },
      registerSlot: (userId, slot, blockId) => registry.register(userId, slot, blockId),
      unregisterSlot: (userId, slot) => registry.unregister(userId, slot),
    };
  }

  private remove(admitted: Admitted): void {
    this.ofUsers.remove(admitted);
    if (admitted.userId !== undefined) this.countLocal(admitted.userId, -1);
    if (admitted.segment !== undefined) this.registry.removeSegment(admitted.segment);
  }

  private countLocal(userId: number, change: number): void {
    const count = (this.localByUser.get(userId) ?? 0) + change;
    this.localCount += change;
    if (count === 0) this.localByUser.delete(userId);
    else this.localByUser.set(userId, count);
  }
}
