import { once } from 'node:events';
import net from 'node:net';
import { descriptorCalls, socketDescriptorOf } from '@rfs/base/network';
import { SocketDescriptor } from '@rfs/base/system';
import type { HandedOffConnection } from '@rfs/base/threads';
import { DescriptorSocket, NodeTransferSocket, type SocketHandler, type TransferSocket } from '@rfs/protocol/transfer';

function takeDescriptor(socket: net.Socket): number {
  const { number } = SocketDescriptor.duplicate(socketDescriptorOf(socket))!;
  socket.destroy();
  return number;
}

/** An accepted connection as a worker gets it. */
export function toHandedOffConnection(socket: net.Socket): Pick<HandedOffConnection, 'open'> {
  const fd = takeDescriptor(socket);
  return { open: (options) => new net.Socket({ fd, allowHalfOpen: true, ...options }) };
}

/** Opens a free port on the loopback interface. Its sockets are of the same kind as those of a datanode. */
export async function listenOnLoopback(accept: (socket: TransferSocket) => SocketHandler): Promise<net.Server> {
  const server = net.createServer({ pauseOnConnect: true }, (socket) =>
    descriptorCalls === undefined
      ? NodeTransferSocket.over(toHandedOffConnection(socket), accept)
      : DescriptorSocket.over(takeDescriptor(socket), accept),
  );
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 1024 }), 'listening');
  return server;
}
