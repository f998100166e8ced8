import { requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import { SIM_EC_POLICY } from '../../model/model-block-groups.js';
import { blockManagerConfigOf } from '../../settings.js';
import { NO_LINK_FAULTS } from '../../world/network.js';
import type { SimProcess } from '../../world/process.js';
import type { DatanodeMachine } from '../machines/datanode.js';
import type { DataPathWorld } from '../world.js';
import type { Ledger, LedgerFile } from './ledger.js';

/** A client's retries outlast this much trouble of the namenodes. */
const TOLERATED_OUTAGE_MS = 20_000;
/** A heartbeat has the free space that an earlier one has measured. A changed list of hosts is read in this time too. */
const NOTICE_HEARTBEATS = 3;

/** Says whether the faults since the beginning of an operation were within the guarantees, so that it must succeed. */
export interface FaultWindow {
  /** True if no datanode and no namenode has had any trouble. */
  isCalm(): boolean;
  hasSpared(machine: DatanodeMachine): boolean;
  /** True if a writer of the file must not have failed. */
  protectsWriter(): boolean;
  describe(): string;
}

/** Records when each part of the cluster has last been in trouble. */
export class ProgressChecker {
  private readonly world: DataPathWorld;
  private readonly ledger: Ledger;
  /** The endpoints of all machines. */
  private readonly endpoints: () => readonly number[];
  private readonly troubledMs = new Map<DatanodeMachine | SimProcess | 'namenodes' | 'safe mode', number>();
  private readonly unavailableMs = new Map<DatanodeMachine, number>();
  /** The total time for which the namenodes have been in trouble. */
  private outageMs = 0;
  private observedMs = 0;

  constructor(world: DataPathWorld, ledger: Ledger, endpoints: () => readonly number[]) {
    this.world = world;
    this.ledger = ledger;
    this.endpoints = endpoints;
  }

  /** Looks at the cluster. Call it after each fault has begun, and regularly while faults last. */
  observe(): void {
    const { world } = this;
    const { network, members, history, scheduler } = world.cluster;
    const isDegraded = network.linkFaults.lossOneIn !== NO_LINK_FAULTS.lossOneIn;
    const isCutOff = (endpoint: number): boolean =>
      isDegraded ||
      (network.hasCuts &&
        this.endpoints().some((other) => network.isCut(endpoint, other) || network.isCut(other, endpoint)));
    for (const machine of world.datanodes) {
      const isAvailable = machine.isWell && world.isInService(machine) && !world.cluster.leaving.has(machine);
      if (!isAvailable) this.unavailableMs.set(machine, scheduler.nowMs);
      if (!isAvailable || isCutOff(machine.endpoint) || this.isRecoveryUnnoticed(machine)) this.recordTrouble(machine);
    }
    if (history.isSafe) this.recordTrouble('safe mode');
    if (world.leader === undefined || members.some(({ isWell, endpoint }) => !isWell || isCutOff(endpoint))) {
      this.recordTrouble('namenodes');
      this.outageMs += scheduler.nowMs - this.observedMs;
    }
    this.observedMs = scheduler.nowMs;
  }

  /** True if the datanode has just become available, and it or the leader does not know yet that it can take blocks. */
  private isRecoveryUnnoticed(machine: DatanodeMachine): boolean {
    const { cluster, leader, plan } = this.world;
    const sinceMs = cluster.scheduler.nowMs - (this.unavailableMs.get(machine) ?? Number.NEGATIVE_INFINITY);
    if (sinceMs > NOTICE_HEARTBEATS * blockManagerConfigOf(cluster.plan.settings).heartbeatIntervalMs) return false;
    if (machine.disks.some((disk) => disk.wasFullWhenMeasured)) return true;
    const known = leader?.blocks.datanodes.get(machine.uuid ?? '');
    if (leader === undefined || !known?.inService) return true;
    // A start lasts until the registration: the ports are open while the datanode still scans its volumes.
    const registeredAgoMs = cluster.leader()!.running!.process.monotonicMs() - known.registeredMs;
    const isStarting = registeredAgoMs > cluster.scheduler.nowMs - machine.startedMs;
    return isStarting || !known.storages.some((each) => each.accepts(each.type, plan.blockBytes));
  }

  /** Records trouble that `observe` cannot see. A process is that of a client. */
  recordTrouble(part: DatanodeMachine | SimProcess | 'namenodes' | 'safe mode'): void {
    this.troubledMs.set(part, this.world.site.scheduler.nowMs);
  }

  hasHadTrouble(machine: DatanodeMachine, sinceMs: number): boolean {
    return (this.troubledMs.get(machine) ?? -1) >= sinceMs;
  }

  /** True if a datanode of the file's last pipeline has had no trouble since the last flush, and so knows its length. */
  hasWitness(file: LedgerFile): boolean {
    return this.ledger.pipelineOf(file).some((machine) => !this.hasHadTrouble(machine, file.flushedMs));
  }

  /** Begins a window for what `client` does with the file from now on. */
  watch(file: LedgerFile, client: SimProcess): FaultWindow {
    const { datanodes, plan } = this.world;
    this.observe();
    const [beganMs, earlierOutageMs] = [this.observedMs, this.outageMs];
    const wasTroubled = (part: Parameters<ProgressChecker['recordTrouble']>[0]): boolean =>
      (this.troubledMs.get(part) ?? -1) >= beganMs;
    const { replication, blocks, expected, holder } = this.ledger.inodeOf(file);
    // The lease may have been taken before the response to the opening call has arrived.
    const wasTaken = holder === undefined || blocks.at(-1)?.state === 'recovering';
    const [width, needed] = file.isStriped
      ? [requiredDatanodeCount(SIM_EC_POLICY), SIM_EC_POLICY.dataUnits]
      : [replication, 1];
    const last = file.isStriped ? undefined : blocks.at(-1);
    const intact =
      last &&
      this.ledger
        .scanDisks()(last.id)
        .filter((each) => each.stamp >= last.stamp && !each.isTorn && !each.isUnreadable);
    const usable = Math.min(intact?.length ?? width, last?.state === 'open' ? expected.length : width);
    // The datanodes whose replicas are missing or unusable may be no targets either.
    const lacking = Math.max(0, width - usable);
    const replaces = !file.isStriped && plan.replacesDatanodes !== 'NEVER' && !plan.isBestEffort;
    const sick = (): DatanodeMachine[] => datanodes.filter(wasTroubled);
    return {
      isCalm: () => sick().length + lacking === 0 && !wasTroubled('namenodes'),
      hasSpared: (machine) => !wasTroubled(machine),
      protectsWriter: () => {
        this.observe();
        if (wasTaken || file.leaseRequests > 0 || file.leaseRequestedMs >= beganMs) return false;
        if (wasTroubled(client) || wasTroubled('safe mode') || this.outageMs - earlierOutageMs > TOLERATED_OUTAGE_MS)
          return false;
        // With block tokens, an outage of the namenodes may cost a pipeline one datanode (security.md).
        const lost = sick().length + lacking + Number(plan.hasBlockTokens && wasTroubled('namenodes'));
        return lost <= width - needed && datanodes.length - lost >= (replaces ? width : needed);
      },
      describe: () =>
        `since ${Math.round(beganMs)} ms, the namenodes had trouble for ${Math.round(this.outageMs - earlierOutageMs)} ms, and these datanodes: ${sick().map(({ host }) => host.name)}`,
    };
  }
}
