import type { DatanodeDialer } from '../network/index.js';
import type { ClientSettings } from '../settings/index.js';
import { OutgoingPacket, OutgoingPacketPool } from './outgoing-packet.js';
import { Pipeline, type PipelineSetup } from './pipeline.js';

/**
 * Sends bytes through a pipeline without asking a namenode, as anybody with a block token can. They begin at `ackedBytes`.
 * @param finalizes false leaves the replica unfinalized
 * @returns 'refused' if the pipeline was not set up
 */
export async function writeRawReplica(
  setup: PipelineSetup,
  bytes: Uint8Array,
  finalizes: boolean,
  settings: ClientSettings,
  dialer: DatanodeDialer,
): Promise<'refused' | 'broken' | 'acknowledged'> {
  const { bytesPerChecksum, ackedBytes } = setup;
  const size = { bytesPerChecksum, chunks: Math.ceil(bytes.length / bytesPerChecksum) };
  const pool = new OutgoingPacketPool(size);
  const packets = [new OutgoingPacket(pool.take(), size, ackedBytes, bytes.length, false)];
  packets[0]!.fill(bytes, 0);
  if (finalizes) packets.push(new OutgoingPacket(pool.take(), size, ackedBytes + bytes.length, 0, true));
  let end!: (outcome: 'broken' | 'acknowledged') => void;
  const ended = new Promise<'broken' | 'acknowledged'>((resolve) => {
    end = resolve;
  });
  const events = {
    acknowledged: (seqno: number) => seqno === packets.length - 1 && end('acknowledged'),
    broken: () => end('broken'),
  };
  const pipeline = await Pipeline.open(setup, events, settings, dialer, undefined);
  if (!(pipeline instanceof Pipeline)) return 'refused';
  for (const [seqno, packet] of packets.entries()) {
    packet.seqno = seqno;
    pipeline.send(packet);
  }
  return ended.finally(() => pipeline.close());
}
