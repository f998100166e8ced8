import type { BlockManagerConfig } from '../config.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { RandomSource } from '../types.js';
import type { Datanode } from './datanode.js';
import type { DatanodeManager } from './datanode-manager.js';
import type { ReaderLocation, Topology } from './topology.js';
import { chooseDatanodeByWeight, datanodeLoadWeight } from './weights.js';

/** Free space counts only for a write. */
type Access = 'read' | 'write';

interface Deps {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly datanodes: DatanodeManager;
}

/** Finds the rack of a client, and the datanodes near it. */
export class ClientLocator {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** The location of a client: a live datanode on its host if there is one, and its rack. */
  locate(host: string, access: Access): ReaderLocation {
    const datanode = this.draw(this.deps.datanodes.onHost(host), access, isAlive);
    return { datanode, rackPath: datanode?.rack.path ?? this.deps.topology.rackOfClient(host) };
  }

  /**
   * The datanode in service that moves the data of a WebHDFS client: one on its host, else the first of `holders`, else
   * one in its rack, else any. Its host comes first even without the block, because Hadoop's client uses one datanode
   * for the whole file. A datanode that is silent or about to stop is chosen only if there is no other.
   * @param holders the uuids of the datanodes with the first block that the client needs. None for a new file
   */
  proxyFor(host: string, holders: readonly string[], accepts: (datanode: Datanode) => boolean): Datanode | undefined {
    const { topology, config, datanodes } = this.deps;
    const access = holders.length > 0 ? 'read' : 'write';
    const avoidsSilent = access === 'read' ? config.avoidStaleForRead : topology.writesAvoidSilent(config);
    const isAvoided = (each: Datanode): boolean => each.isShuttingDown || (avoidsSilent && each.isSilent);
    const nearest = (isLastResort: boolean): Datanode | undefined => {
      const isEligible = (each: Datanode) => each.inService && isAvoided(each) === isLastResort && accepts(each);
      return (
        this.draw(datanodes.onHost(host), access, isEligible) ??
        holders.flatMap((uuid) => datanodes.get(uuid) ?? []).find(isEligible) ??
        this.draw(topology.findRack(topology.rackOfClient(host))?.datanodes ?? [], access, isEligible) ??
        this.draw(topology.datanodes, access, isEligible)
      );
    };
    return nearest(false) ?? nearest(true);
  }

  private draw(among: readonly Datanode[], access: Access, isEligible: (datanode: Datanode) => boolean) {
    return chooseDatanodeByWeight(among, this.deps.random, (datanode) => {
      if (!isEligible(datanode)) return 0;
      const space = access === 'write' ? Math.max(1, datanode.remainingBytes) : 1;
      return space * datanodeLoadWeight(this.deps, datanode, this.deps.status.nowMs);
    });
  }
}

function isAlive({ alive }: Datanode): boolean {
  return alive;
}
