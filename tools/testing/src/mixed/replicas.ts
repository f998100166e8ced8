import type { DfsClient } from '@rfs/client/dfs';
import { BlockReader, type DatanodeReadConnections } from '@rfs/client/reading';
import type { DatanodeIDProto, LocatedBlockProto } from '@rfs/protocol/messages';

interface Replica {
  readonly block: LocatedBlockProto;
  readonly datanode: DatanodeIDProto;
  readonly bytes: Buffer;
}

/** Reads every replica that the namenode lists for a file. An erasure-coded file has none. */
export async function readAllReplicas(dfs: DfsClient, path: string): Promise<Replica[]> {
  const { blocks, ecPolicy } = await dfs.blockLocations(path, 0, Number.MAX_SAFE_INTEGER);
  if (ecPolicy !== undefined) return [];
  return Promise.all(blocks.flatMap((block) => block.locs.map(({ id }) => readReplica(dfs, block, id))));
}

async function readReplica(dfs: DfsClient, block: LocatedBlockProto, datanode: DatanodeIDProto): Promise<Replica> {
  // The client offers no choice of a datanode, but its connections have the keys of a secure cluster.
  const { connections } = dfs as unknown as { connections: DatanodeReadConnections };
  const lengthBytes = block.b.numBytes ?? 0;
  const range = { block, offset: 0, lengthBytes, readAheadBytes: lengthBytes, verify: true, span: undefined };
  const reader = await BlockReader.open({ ...range, clientName: 'replica check' }, datanode, connections);
  try {
    const pieces: Buffer[] = [];
    for (let piece = await reader.next(); piece !== undefined; piece = await reader.next())
      pieces.push(Buffer.from(piece));
    return { block, datanode, bytes: Buffer.concat(pieces) };
  } finally {
    reader.close();
  }
}
