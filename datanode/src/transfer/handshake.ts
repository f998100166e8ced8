import { BlockOpResponseProto, type DatanodeIDProto, Status, type TokenProto } from '@rfs/protocol/messages';
import { type DataTransferSaslPolicy, runDataTransferSaslServer, SASL_TRANSFER_MAGIC } from '@rfs/protocol/sasl';
import { ConnectionLost, DataConnection, handshakeChannelOf, logInAtDataPort } from '@rfs/protocol/transfer';
import type { BlockAccessControl } from './access.js';
import type { DataTransferDeps } from './service.js';

/** The timeout for a client's handshake. Hadoop's client may request its key from a namenode after it has connected. */
const HANDSHAKE_TIMEOUT_MS = 30_000;

const PLAIN_REFUSED =
  'This datanode requires a SASL handshake. Give the client the dfs.data.transfer.protection of the cluster, and set ' +
  'dfs.encrypt.data.transfer on the namenodes if the datanodes have it';

/** Resolves to true when the client has logged in. Otherwise the connection is being closed. */
export async function acceptSaslHandshake(
  connection: DataConnection,
  access: BlockAccessControl,
  policy: DataTransferSaslPolicy,
): Promise<boolean> {
  const timer = connection.context.clock.setTimer(HANDSHAKE_TIMEOUT_MS, () => connection.destroy());
  try {
    if ((await connection.nextInt32()) === SASL_TRANSFER_MAGIC) {
      connection.protect(await runDataTransferSaslServer(handshakeChannelOf(connection), policy));
      return true;
    }
    access.refused('plain', connection.remoteAddress, PLAIN_REFUSED);
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR, message: PLAIN_REFUSED });
  } catch (error) {
    // A health check connects and disconnects without a handshake, which is not a refusal.
    if (!(error instanceof ConnectionLost)) access.refused('handshake', connection.remoteAddress, String(error));
  } finally {
    timer.cancel();
  }
  connection.finish();
  return false;
}

/**
 * Connects to another datanode, and logs in if the data port is protected. Rejects an address outside the cluster.
 * @param token the token of the request that will be sent
 * @param idleLimitMs how long the connection may be idle
 */
export async function connectToPeer(
  { context, settings, access, poolId, isPeer }: DataTransferDeps,
  { hostName, ipAddr, xferPort }: DatanodeIDProto,
  token: TokenProto | undefined,
  idleLimitMs: number,
): Promise<DataConnection> {
  const host = settings.useHostname ? hostName : ipAddr;
  if (!(await isPeer(host, xferPort))) throw new Error(`no namenode knows a datanode at ${host}:${xferPort}`);
  const connection = await DataConnection.connect(context, host, xferPort, idleLimitMs);
  const login = access.loginFor(poolId, token);
  if (login !== undefined) await logInAtDataPort(connection, login);
  return connection;
}
