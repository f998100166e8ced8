import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { systemClock } from '@rfs/base/system';
import { DatanodeDialer } from '@rfs/client/network';
import { SASL_TRANSFER_MAGIC } from '@rfs/protocol/sasl';
import { Op, TRANSFER_VERSION } from '@rfs/protocol/transfer';
import { FLOOD_ADDRESS, type FloodCluster, type FloodTarget, type FloodUser } from './flood.fixture.js';

/** The lengths of an oversized message, and of the longest one that is allowed. */
const [OVERSIZED_BYTES, LONGEST_BYTES] = [1 << 19, 1 << 18];
const CONNECTIONS = 20;
const DATA = Buffer.alloc(OVERSIZED_BYTES);

/** A message with its length before it, but without its last byte. The length needs three bytes. */
function unfinishedMessage(bytes: number): Buffer[] {
  return [Buffer.of(0x80 | (bytes & 0x7f), 0x80 | ((bytes >> 7) & 0x7f), bytes >> 14), DATA.subarray(0, bytes - 1)];
}

/** Opens a connection, as `user` with the SASL handshake, and sends `pieces`. `ended` resolves at a response or the end. */
async function send(harness: FloodCluster, user: FloodUser | undefined, pieces: Buffer[]) {
  let onEnd = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    onEnd = resolve;
  });
  if (user === undefined) {
    const [host, port] = (harness.cluster.description.datanodes[0]?.data ?? '').split(':');
    const socket = connect({ host: host as string, port: Number(port), localAddress: FLOOD_ADDRESS });
    harness.closeAfterFlood(() => socket.destroy());
    for (const event of ['data', 'error', 'close']) socket.on(event, onEnd);
    socket.write(Buffer.concat(pieces));
    return { ended };
  }
  const { namenodes, settings } = user;
  const { locations } = await namenodes.call('getBlockLocations', { src: `/${user.name}/f`, offset: 0, length: 1 });
  const { locs, blockToken } = locations?.blocks[0] ?? assert.fail('the file has no block');
  const fetchKey = async () => (await namenodes.call('getDataEncryptionKey', {})).dataEncryptionKey;
  const connection = await new DatanodeDialer(settings, systemClock, fetchKey).dial(locs[0]!.id, blockToken);
  if (connection instanceof Error) throw connection;
  harness.closeAfterFlood(() => connection.destroy());
  connection.idleLimitMs = 0;
  connection.nextByte().then(onEnd, onEnd);
  for (const piece of pieces) connection.send(piece);
  return { ended };
}

/** Each operation of the data transfer port, and its handshake. */
export function dataTransferTargets(harness: FloodCluster): FloodTarget[] {
  const magic = Buffer.alloc(4);
  magic.writeInt32BE(SASL_TRANSFER_MAGIC);
  const starts = Object.entries(Op).map(([name, op]) => [name, Buffer.of(0, TRANSFER_VERSION, op)] as const);
  return [...starts, ['the handshake', magic] as const].map(([name, start]) => ({
    name: `${name} of the data port`,
    sendOversized: async (user) => (await send(harness, user, [start, ...unfinishedMessage(OVERSIZED_BYTES)])).ended,
    sendMany: (user) =>
      Promise.all(
        Array.from({ length: CONNECTIONS }, () => send(harness, user, [start, ...unfinishedMessage(LONGEST_BYTES)])),
      ),
  }));
}
