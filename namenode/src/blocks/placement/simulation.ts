import { maxOf, minOf } from '@rfs/base/collections';
import { type BlockId, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { type BlockManagerConfig, DEFAULT_BLOCK_MANAGER_CONFIG } from '../config.js';
import { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { Topology } from '../datanodes/topology.js';
import { type RandomSource, StorageType } from '../types.js';
import { PLACEMENT_POLICIES } from './policies.js';
import { DEFAULT_PLACEMENT_REQUEST, type PlacementPolicy } from './policy.js';

const REPLICATION = 3;

/**
 * A cluster whose disks never fill up, with blocks of three replicas that are written by clients outside the cluster.
 */
export interface PlacementSimulationScenario {
  /** The number of datanodes, at least four. */
  readonly datanodes: number;
  readonly racks: number;
  /** The capacities, assigned round-robin within each rack. Only their ratios matter. */
  readonly capacities: readonly number[];
  readonly blocks: number;
}

/** The result of a simulation. Shares are fractions of all replicas. */
export interface PlacementSimulationResult {
  /** The utilization of the emptiest and of the fullest datanode, relative to the cluster's. */
  readonly fill: { readonly min: number; readonly max: number };
  /**
   * The effect of adding one datanode: its share of the capacity, the share of replicas that move, and the share that
   * moves to other datanodes.
   */
  readonly join: { readonly capacityShare: number; readonly movedShare: number; readonly movedElsewhereShare: number };
  /**
   * The effect of losing one datanode: the share of replicas that are re-replicated, and the number of target
   * datanodes.
   */
  readonly loss: { readonly copiedShare: number; readonly targets: number };
  /** The probability that three random datanodes have all replicas of some block. */
  readonly lossProbability: number;
}

interface SimulatedBlock {
  readonly blockId: BlockId;
  readonly storages: readonly DatanodeStorageInfo[];
}

const BLOCK = { blockSizeBytes: 1, policy: HOT_STORAGE_POLICY, redundancy: REPLICATION } as const;

/** Places the blocks of a scenario with the code that a namenode uses, and measures the result. */
export function simulatePlacement(
  name: BlockManagerConfig['placementPolicy'],
  scenario: PlacementSimulationScenario,
  random: RandomSource,
): PlacementSimulationResult {
  const topology = new Topology();
  const policy: PlacementPolicy = new PLACEMENT_POLICIES[name](topology, random, DEFAULT_BLOCK_MANAGER_CONFIG);
  const datanodes = Array.from({ length: scenario.datanodes }, () => addDatanode(topology, scenario, random));
  const blocks = Array.from({ length: scenario.blocks }, (_, i) => {
    const blockId = (LAST_RESERVED_BLOCK_ID + 1 + i) as BlockId;
    const request = { ...DEFAULT_PLACEMENT_REQUEST, ...BLOCK, blockId, replicas: REPLICATION, newBlock: true };
    return { blockId, storages: policy.chooseTargets(request, 0) };
  });
  const joined = addDatanode(topology, scenario, random);
  const join = {
    capacityShare: joined.capacityBytes / capacityOf(topology.datanodes),
    ...movesAfterJoin(policy, blocks, joined),
  };
  topology.remove(joined);
  const lost = datanodes[0] as Datanode;
  topology.remove(lost);
  const loss = copiesAfterLoss(policy, blocks, lost);
  return { fill: fillOf(datanodes, blocks), join, loss, lossProbability: lossProbability(datanodes.length, blocks) };
}

function addDatanode(
  topology: Topology,
  { racks, capacities }: PlacementSimulationScenario,
  random: RandomSource,
): Datanode {
  const index = topology.datanodes.length;
  const uuid = `${index}-${random.below(2 ** 30)}`;
  const names = { uuid, ipAddr: uuid, hostName: uuid, peerHostName: uuid, softwareVersion: '' };
  const ports = { xferPort: 0, infoPort: 0, infoSecurePort: 0, ipcPort: 0 };
  const datanode = new Datanode(index, { ...names, ...ports }, topology.rack(`/rack${index % racks}`), 0);
  datanode.capacityBytes = (capacities[Math.floor(index / racks) % capacities.length] as number) * 2 ** 40;
  const storage = new DatanodeStorageInfo(datanode, uuid, StorageType.DISK, index);
  storage.remainingBytes = datanode.capacityBytes;
  datanode.storages.push(storage);
  topology.add(datanode);
  return datanode;
}

function capacityOf(datanodes: readonly Datanode[]): number {
  return datanodes.reduce((sum, { capacityBytes }) => sum + capacityBytes, 0);
}

function fillOf(datanodes: readonly Datanode[], blocks: readonly SimulatedBlock[]): PlacementSimulationResult['fill'] {
  const counts = new Map<Datanode, number>();
  for (const { storages } of blocks) {
    for (const { datanode } of storages) counts.set(datanode, (counts.get(datanode) ?? 0) + 1);
  }
  const average = (blocks.length * REPLICATION) / capacityOf(datanodes);
  const usages = datanodes.map((datanode) => (counts.get(datanode) ?? 0) / datanode.capacityBytes / average);
  return { min: minOf(usages), max: maxOf(usages) };
}

function movesAfterJoin(policy: PlacementPolicy, blocks: readonly SimulatedBlock[], joined: Datanode) {
  let moved = 0;
  let elsewhere = 0;
  for (let { blockId, storages } of blocks) {
    for (;;) {
      const move = policy.nextMove?.({ ...BLOCK, blockId, storages }, 0);
      if (move === undefined) break;
      storages = storages.with(storages.indexOf(move.source), move.target);
      moved++;
      if (move.target.datanode !== joined) elsewhere++;
    }
  }
  const replicas = blocks.length * REPLICATION;
  return { movedShare: moved / replicas, movedElsewhereShare: elsewhere / replicas };
}

function copiesAfterLoss(
  policy: PlacementPolicy,
  blocks: readonly SimulatedBlock[],
  lost: Datanode,
): PlacementSimulationResult['loss'] {
  const targets = blocks.flatMap(({ blockId, storages }) => {
    const chosen = storages.filter(({ datanode }) => datanode !== lost);
    if (chosen.length === storages.length) return [];
    return policy.chooseTargets({ ...DEFAULT_PLACEMENT_REQUEST, ...BLOCK, blockId, replicas: 1, chosen }, 0);
  });
  return { copiedShare: targets.length / (blocks.length * REPLICATION), targets: new Set(targets).size };
}

/** The copysets in use, among all sets of three datanodes (Cidon et al., USENIX ATC 2013). */
function lossProbability(datanodes: number, blocks: readonly SimulatedBlock[]): number {
  const copysets = new Set(
    blocks.map(({ storages }) =>
      storages
        .map(({ index }) => index)
        .sort((a, b) => a - b)
        .join(),
    ),
  );
  return copysets.size / ((datanodes * (datanodes - 1) * (datanodes - 2)) / 6);
}
