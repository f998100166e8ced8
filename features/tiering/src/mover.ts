import { FailureError } from '@rfs/base/failure';
import type { NamenodeConnector } from '@rfs/client/data-movement';
import {
  BlockPinned,
  fetchCompleteBlocks,
  type Replica,
  type ReplicaMove,
  reservedInodePath,
  type WalkedFile,
} from '@rfs/client/data-movement';
import {
  type DatanodeInfoProto,
  type DatanodeStorageReportProto,
  StorageTypeProto as StorageType,
  storageTypeName,
} from '@rfs/protocol/messages';

/** What a mover has done. */
export interface MoverCounts {
  movedReplicas: number;
  movedBytes: number;
  /** Replicas on the wrong storage type for which no target datanode is available. */
  withoutTarget: number;
  failedMoves: number;
  /** The reason of the last replica that was not moved. */
  lastProblem: string | undefined;
}

export function emptyMoverCounts(): MoverCounts {
  return { movedReplicas: 0, movedBytes: 0, withoutTarget: 0, failedMoves: 0, lastProblem: undefined };
}

/** A datanode in service, and its free bytes by storage type. */
interface Candidate {
  readonly info: DatanodeInfoProto;
  readonly freeBytes: Map<StorageType, number>;
}

/** The free space of the datanodes is fetched again after this time. */
const REPORTS_MS = 30_000;

/**
 * Moves replicas to the storage types that the policies of their files name (HDFS's Mover). It only copies: the namenode
 * deletes the old replica when the new one is reported, so a mover can be stopped at any time.
 */
export class Mover {
  readonly counts: MoverCounts;
  private readonly connector: NamenodeConnector;
  private readonly stop: AbortSignal;
  private candidates: { readonly all: Promise<Candidate[]>; readonly untilMs: number } | undefined;

  constructor(connector: NamenodeConnector, stop: AbortSignal, counts = emptyMoverCounts()) {
    this.counts = counts;
    this.connector = connector;
    this.stop = stop;
  }

  /** Moves the replicas of the file's complete blocks, one after another. Throws FailureError. */
  async satisfy({ path, status }: WalkedFile): Promise<void> {
    this.stop.throwIfAborted();
    if (status.length === 0) return;
    const { namenodes } = this.connector;
    const src = reservedInodePath(status.fileId);
    const { storagePolicy } = await namenodes.call('getStoragePolicy', { path: src });
    // RAM_DISK is only for new data.
    const types = storagePolicy.creationPolicy.storageTypes.filter((type) => type !== StorageType.RAM_DISK);
    const file = await fetchCompleteBlocks(namenodes, status.fileId);
    for (const replicas of file?.blocks ?? []) {
      const holders = replicas.flat().map(({ node }) => node);
      for (const [replica, type] of findMisplacedReplicas(replicas, types, status.block_replication ?? 1)) {
        this.stop.throwIfAborted();
        await this.move(path, replica, type, holders, file?.status.ecPolicy !== undefined);
      }
    }
  }

  private async move(
    path: string,
    { block, node: source }: Replica,
    storageType: StorageType,
    holders: DatanodeInfoProto[],
    isGroup: boolean,
  ): Promise<void> {
    const { counts } = this;
    const bytes = block.numBytes ?? 0;
    const free = (candidate: Candidate): number => candidate.freeBytes.get(storageType) ?? -1;
    const withRoom = (await this.inService()).filter((candidate) => free(candidate) >= bytes);
    const target = chooseMoveTarget(
      withRoom.sort((a, b) => free(b) - free(a)),
      source,
      holders,
      isGroup,
    );
    if (target === undefined) {
      counts.withoutTarget++;
      counts.lastProblem = `${path}: no datanode can take a replica on ${storageTypeName(storageType)}`;
      return;
    }
    target.freeBytes.set(storageType, free(target) - bytes);
    const move: ReplicaMove = { block, source, proxy: source, target: target.info, storageType, movesShared: true };
    try {
      await this.connector.replace(move, { moveTimeoutMs: 0, stop: this.stop });
    } catch (error) {
      if (!(error instanceof FailureError || error instanceof BlockPinned)) throw error;
      counts.failedMoves++;
      counts.lastProblem = `${path}: ${error.message}`;
      return;
    }
    holders[holders.indexOf(source)] = target.info;
    counts.movedReplicas++;
    counts.movedBytes += bytes;
  }

  private inService(): Promise<Candidate[]> {
    const nowMs = this.connector.clock.monotonicMs();
    if (this.candidates === undefined || nowMs >= this.candidates.untilMs) {
      const all = this.connector
        .reports()
        .then((reports) => reports.filter(({ datanodeInfo }) => !datanodeInfo.adminState).map(candidateOf));
      this.candidates = { all, untilMs: nowMs + REPORTS_MS };
    }
    return this.candidates.all;
  }
}

function candidateOf({ datanodeInfo: info, storageReports }: DatanodeStorageReportProto): Candidate {
  const freeBytes = new Map<StorageType, number>();
  for (const { storage, failed, remaining = 0 } of storageReports) {
    const type = storage?.storageType ?? StorageType.DISK;
    if (!failed) freeBytes.set(type, (freeBytes.get(type) ?? 0) + remaining);
  }
  return { info, freeBytes };
}

/**
 * The replicas on a wrong type, each with a type that is missing (Mover.StorageTypeDiff). The last of the policy's types
 * is for all further replicas.
 */
export function findMisplacedReplicas<R extends Pick<Replica, 'type'>>(
  replicaSets: readonly (readonly R[])[],
  types: readonly StorageType[],
  replication: number,
): [R, StorageType][] {
  return replicaSets.flatMap((replicas) => {
    const missing = Array.from({ length: replication }, (_, at) => (types[at] ?? types.at(-1)) as StorageType);
    const wrong = replicas.filter(({ type }) => {
      const at = missing.indexOf(type as StorageType);
      if (at >= 0) missing.splice(at, 1);
      return at < 0;
    });
    return wrong.slice(0, missing.length).map((replica, at): [R, StorageType] => [replica, missing[at] as StorageType]);
  });
}

/**
 * The source itself, or else the first candidate without a part of the block, preferably in the source's rack. Replicas
 * stay on two racks if they are, and no rack gets more internal blocks of a group than the source's rack had.
 */
export function chooseMoveTarget<C extends Pick<Candidate, 'info'>>(
  candidates: readonly C[],
  source: DatanodeInfoProto,
  holders: readonly DatanodeInfoProto[],
  isGroup: boolean,
): C | undefined {
  const isSame = (a: DatanodeInfoProto, b: DatanodeInfoProto): boolean => a.id.datanodeUuid === b.id.datanodeUuid;
  const inRackOf = ({ location }: DatanodeInfoProto): number => holders.filter((h) => h.location === location).length;
  const keepsRacks = (target: DatanodeInfoProto): boolean =>
    isGroup ? inRackOf(target) < inRackOf(source) : inRackOf(target) < holders.length - 1 || holders.length === 1;
  const others = candidates.filter(({ info }) => !holders.some((holder) => isSame(holder, info)));
  return (
    candidates.find(({ info }) => isSame(info, source)) ??
    others.find(({ info }) => info.location === source.location) ??
    others.find(({ info }) => keepsRacks(info))
  );
}
