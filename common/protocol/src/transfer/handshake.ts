import { DataTransferEncryptorMessageProto } from '../messages/index.js';
import {
  type DataTransferHandshakeChannel,
  type DataTransferLogin,
  MAX_HANDSHAKE_BYTES,
  runDataTransferSaslClient,
  SASL_TRANSFER_MAGIC,
} from '../sasl/index.js';
import type { DataConnection } from './connection.js';

/** The messages of a SASL handshake on `connection`. */
export function handshakeChannelOf(connection: DataConnection): DataTransferHandshakeChannel {
  return {
    send: (message) => connection.sendMessage(DataTransferEncryptorMessageProto, message),
    next: () => connection.nextMessage(DataTransferEncryptorMessageProto, MAX_HANDSHAKE_BYTES),
  };
}

/**
 * Logs in on a new connection to a data port, and protects the connection as negotiated. After a failure, it destroys the
 * connection and rejects with DataTransferHandshakeRefused, SaslError or ConnectionLost.
 */
export async function logInAtDataPort(connection: DataConnection, login: DataTransferLogin): Promise<void> {
  try {
    const magic = Buffer.allocUnsafe(4);
    magic.writeInt32BE(SASL_TRANSFER_MAGIC);
    connection.send(magic);
    connection.protect(await runDataTransferSaslClient(handshakeChannelOf(connection), login));
  } catch (error) {
    connection.destroy();
    throw error;
  }
}
