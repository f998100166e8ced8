import { FailureError } from '@rfs/base/failure';
import { fetchCompleteBlocks, type NamenodeConnector, type Replica } from '@rfs/client/data-movement';
import {
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  type HdfsFileStatusProto,
  RfsCodecProto,
  type RfsStoredReplicaProto,
} from '@rfs/protocol/messages';

/** The limit of rfsDescribeReplicas. */
const MAX_DESCRIBED = 1000;
/** The exception that Apache's datanodes return. */
const UNKNOWN_METHOD = 'RpcNoSuchMethodException';

/** A replica, and how its datanode stores it. */
export interface StoredReplica extends Replica {
  readonly stored: Omit<RfsStoredReplicaProto, 'index'>;
}

/** A complete block, or an internal block of a block group. */
export interface StoredBlock {
  readonly block: ExtendedBlockProto;
  /** The position among the blocks and internal blocks of its file. */
  readonly position: number;
  readonly replicas: readonly StoredReplica[];
  /** All datanodes that the namenode names for it, also those that did not describe their replica. */
  readonly holders: readonly DatanodeInfoProto[];
}

/** The complete blocks of a file, as the namenode names them. */
export interface LocatedFile {
  readonly status: HdfsFileStatusProto;
  readonly blocks: readonly (readonly Replica[])[];
}

/** Queries datanodes for how they store replicas. For superusers. Use one object for one walk. */
export class ReplicaStorageInspector {
  /** The datanodes that did not respond, by UUID, with the reason. They are not queried again. */
  readonly silent = new Map<string, string>();
  private readonly connector: NamenodeConnector;

  constructor(connector: NamenodeConnector) {
    this.connector = connector;
  }

  /** Undefined if the file is gone. Throws FailureError. */
  async locate(fileId: number | undefined): Promise<LocatedFile | undefined> {
    const located = await fetchCompleteBlocks(this.connector.namenodes, fileId);
    return located && { status: located.status, blocks: located.blocks.flat() };
  }

  /** The blocks of the file at the positions, by default all. Throws FailureError. */
  async describe({ blocks }: LocatedFile, positions = [...blocks.keys()]): Promise<StoredBlock[]> {
    const byNode = new Map<string, Replica[]>();
    for (const replica of positions.flatMap((position) => blocks[position] ?? [])) {
      const uuid = replica.node.id.datanodeUuid;
      if (byNode.get(uuid)?.push(replica) === undefined) byNode.set(uuid, [replica]);
    }
    const found = new Map<Replica, StoredReplica>();
    const queryBatch = async (replicas: Replica[]): Promise<void> => {
      while (replicas.length > 0) {
        const some = replicas.splice(0, MAX_DESCRIBED);
        for (const { index, ...stored } of await this.queryReplicas(some)) {
          const replica = some[index];
          if (replica !== undefined) found.set(replica, { ...replica, stored });
        }
      }
    };
    await Promise.all([...byNode.values()].map(queryBatch));
    return positions.flatMap((position) => {
      const located = blocks[position] ?? [];
      const replicas = located.flatMap((replica) => found.get(replica) ?? []);
      const holders = located.map(({ node }) => node);
      return located[0] === undefined ? [] : { block: located[0].block, position, replicas, holders };
    });
  }

  private async queryReplicas(replicas: readonly Replica[]): Promise<RfsStoredReplicaProto[]> {
    const { id } = (replicas[0] as Replica).node;
    if (this.silent.has(id.datanodeUuid)) return [];
    const blocks = replicas.map(({ block }) => block);
    try {
      return (await this.connector.callDatanode(id, 'rfsDescribeReplicas', { blocks })).replicas;
    } catch (error) {
      if (!(error instanceof FailureError) || error.failure.code === 'AccessControlException') throw error;
      if (error.failure.code === UNKNOWN_METHOD) return blocks.map(plainForEver);
      this.silent.set(id.datanodeUuid, `datanode ${id.ipAddr}:${id.xferPort} does not respond: ${error.message}`);
      return [];
    }
  }
}

function plainForEver({ blockId, numBytes: length = 0 }: ExtendedBlockProto, index: number): RfsStoredReplicaProto {
  const codec = RfsCodecProto.NONE;
  return { index, length, codec, storedBytes: length, links: 1, fileId: String(blockId), incompressible: true };
}
