import { lstat, unlink } from 'node:fs/promises';
import net from 'node:net';
import { catchFileNotFound, socketPathProblem } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { acceptInBatches, LISTEN_BACKLOG } from '@rfs/base/network';
import { peerUserId, sendDescriptors } from '@rfs/base/system';
import type { HandedOffConnection } from '@rfs/base/threads';
import { ConnectionLost, NodeTransferSocket, type SocketHandler, type TransferSocket } from '@rfs/protocol/transfer';

/** A process on this machine that has connected to the UNIX domain socket. */
export interface DomainSocketPeer {
  readonly socket: TransferSocket;
  readonly userId: number;
  /** Sends one byte with copies of open descriptors. Throws when the peer is gone, or does not read what it is sent. */
  sendDescriptors(byte: number, descriptors: readonly number[]): void;
}

/**
 * Listens on a UNIX domain socket that every user may connect to. Throws StartRefused when the path is not safe, or is
 * in use. Closing removes the socket.
 */
export async function listenOnDomainSocket(
  path: string,
  accept: (socket: net.Socket) => void,
): Promise<{ close(): void }> {
  const server = net.createServer({ pauseOnConnect: true }, accept);
  try {
    if (process.platform !== 'linux') throw new Error('short-circuit reads need Linux. Remove the setting');
    const problem = await socketPathProblem(path, process.geteuid?.());
    if (problem !== undefined) throw new Error(problem);
    await removeStale(path);
    await new Promise<void>((resolve, reject) => {
      // This handler also absorbs later accept errors. Pending connections are accepted when descriptors are free
      // again.
      server.on('error', reject);
      server.listen({ path, backlog: LISTEN_BACKLOG, readableAll: true, writableAll: true }, resolve);
    });
  } catch (error) {
    throw new StartRefused(`dfs.domain.socket.path ${path} cannot be used: ${(error as Error).message}`);
  }
  acceptInBatches(server);
  return { close: () => server.close() };
}

/** Takes over a UNIX domain socket connection in a worker. The peer's user id is known once this function returns. */
export function openDomainSocketPeer(
  handed: Pick<HandedOffConnection, 'open'>,
  accept: (peer: DomainSocketPeer) => SocketHandler,
): void {
  let userId = -1;
  const opened = NodeTransferSocket.over(handed, (socket) => accept(peerAt(socket, () => userId)));
  userId = peerUserId(opened.idleDescriptor!);
}

function peerAt(socket: NodeTransferSocket, userId: () => number): DomainSocketPeer {
  return {
    socket,
    get userId() {
      return userId();
    },
    sendDescriptors(byte, descriptors) {
      const own = socket.idleDescriptor;
      if (own === null) throw new ConnectionLost(`user ${userId()} does not read its responses`);
      sendDescriptors(own, byte, descriptors);
    },
  };
}

/** Removes the socket that a killed datanode has left. */
async function removeStale(path: string): Promise<void> {
  const found = await catchFileNotFound(lstat(path), undefined);
  if (found === undefined) return;
  if (!found.isSocket()) throw new Error('it exists and is not a socket. Use another path');
  const isServed = await new Promise<boolean>((resolve) => {
    const probe = net.connect(path, () => {
      probe.destroy();
      resolve(true);
    });
    probe.on('error', () => resolve(false));
  });
  if (isServed)
    throw new Error('another process listens there. With several datanodes on a machine, put _PORT into it');
  await unlink(path);
}
