import {
  BlockOpResponseProto,
  type DatanodeIDProto,
  OpRfsMerkleNodesProto,
  type RfsMerkleNodesProto,
  Status,
} from '@rfs/protocol/messages';
import { type DataConnection, Op } from '@rfs/protocol/transfer';
import {
  checksumBytesForData,
  checksumBytesPerChunk,
  formatBlock,
  META_HEADER_BYTES,
  readFileRange,
} from '../../store/index.js';
import { connectToPeer } from '../handshake.js';
import { blockFromProto, checksumFormatToProto } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import { MAX_MERKLE_LEVEL, merkleTree } from './merkle-tree.js';

/**
 * RFS_MERKLE_NODES. The tree is built from the stored checksums, so it is cheap and is correct even if the data is
 * damaged.
 */
export async function sendMerkleNodes(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpRfsMerkleNodesProto,
): Promise<void> {
  const response = await readNodes(service, request).then(
    (rfsMerkleNodes) => ({ status: Status.SUCCESS, rfsMerkleNodes }),
    (error) => ({ status: Status.ERROR, message: String(error) }),
  );
  connection.sendMessage(BlockOpResponseProto, response);
  connection.end();
}

/** Sends an RFS_MERKLE_NODES request to another datanode. Throws if it is refused or times out. */
export async function requestMerkleNodes(
  service: DataTransferDeps,
  datanode: DatanodeIDProto,
  request: OpRfsMerkleNodesProto,
  signal: AbortSignal,
): Promise<RfsMerkleNodesProto> {
  const connection = await connectToPeer(service, datanode, request.header.token, service.settings.readTimeoutMs);
  try {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => connection.destroy());
    connection.sendOp(Op.RFS_MERKLE_NODES, OpRfsMerkleNodesProto, request);
    const { rfsMerkleNodes, message } = await connection.nextMessage(BlockOpResponseProto);
    if (rfsMerkleNodes === undefined) throw new Error(`${datanode.ipAddr}:${datanode.xferPort} refuses: ${message}`);
    return rfsMerkleNodes;
  } finally {
    connection.destroy();
  }
}

async function readNodes(
  { readers, main }: DataTransferDeps,
  { header, level, parent }: OpRfsMerkleNodesProto,
): Promise<RfsMerkleNodesProto> {
  if (level > MAX_MERKLE_LEVEL) throw new Error(`a Merkle tree has no level ${level}`);
  const block = blockFromProto(header.block);
  const { generationStamp, lengthBytes } = block;
  const replica = await readers.open(block, 0);
  try {
    const { view, meta, format } = replica;
    if (view.state !== 'FINALIZED' || view.generationStamp !== generationStamp || view.lengthBytes !== lengthBytes) {
      throw new Error(`the replica of ${formatBlock(block)} has another state, stamp or length`);
    }
    const digest = await main.call('digestOf', block);
    if (digest === null) {
      // The scan records the digest. This may be the only source of a repair, which must not wait for the regular scan.
      main.notify('suspect', block, view.volume);
      throw new Error(`the digest of ${formatBlock(block)} is not known yet`);
    }
    const tree = merkleTree(async (first, count) => {
      const offset = first * checksumBytesPerChunk(format);
      const length = Math.min(
        count * checksumBytesPerChunk(format),
        checksumBytesForData(format, lengthBytes) - offset,
      );
      return meta === null || length <= 0 ? new Uint8Array(0) : readFileRange(meta, length, META_HEADER_BYTES + offset);
    });
    return { nodes: await tree(level, parent), checksum: checksumFormatToProto(format), digest };
  } finally {
    await replica.close();
  }
}
