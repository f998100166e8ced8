import { once } from 'node:events';
import net from 'node:net';
import { socketDescriptorOf } from '@rfs/base/network';
import { SocketDescriptor } from '@rfs/base/system';
import type { HandedOffConnection } from '@rfs/base/threads';
import { NodeTransferSocket, type SocketHandler, type TransferSocket } from '@rfs/protocol/transfer';

/** An accepted connection as a worker gets it. */
export function toHandedOffConnection(socket: net.Socket): Pick<HandedOffConnection, 'open'> {
  const fd = SocketDescriptor.duplicate(socketDescriptorOf(socket))!.number;
  socket.destroy();
  return { open: (options) => new net.Socket({ fd, allowHalfOpen: true, ...options }) };
}

/** Opens a free port on the loopback interface. */
export async function listenOnLoopback(accept: (socket: TransferSocket) => SocketHandler): Promise<net.Server> {
  const server = net.createServer({ pauseOnConnect: true }, (socket) =>
    NodeTransferSocket.over(toHandedOffConnection(socket), accept),
  );
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 1024 }), 'listening');
  return server;
}
