import { createServer, type OnReadOpts, type Socket } from 'node:net';
import { type ConnectOptions, connectTcp } from './connect.js';
import { destroyOnDeadPeer } from './dead-peers.js';
import { type ListeningPort, type ListenOptions, listenOn } from './listen.js';
import { resolveUncached } from './resolver.js';
import { rewrapSocketWithReadBuffer } from './socket-handles.js';

/** A connection from which nothing was read. Call it once to get its paused socket, which receives through `onread` if that is set. */
export type AcceptedConnection = (onread?: OnReadOpts) => Socket;

/** TCP and name resolution. Like the clock, the network is passed in, so that a simulator can control it. */
export interface Network {
  /** See {@link connectTcp}. */
  connect(options: ConnectOptions): Socket;
  /** See {@link listenOn}. `noDelay` switches Nagle's algorithm off. */
  listen(
    options: Omit<ListenOptions, 'onDescriptor' | 'takeOver'> & { readonly noDelay: boolean },
    accept: (connection: AcceptedConnection) => void,
  ): Promise<ListeningPort>;
  /** See {@link resolveUncached}. */
  resolve(host: string): Promise<readonly string[]>;
  /** Runs `action` after all input of this event-loop iteration has been handled. */
  atEndOfIteration(action: () => void): void;
}

/** The network of this machine. */
export const systemNetwork: Network = {
  connect: connectTcp,
  listen({ noDelay, ...options }, accept) {
    const server = createServer({ noDelay, pauseOnConnect: true }, (socket) =>
      accept((onread) => destroyOnDeadPeer(onread ? rewrapSocketWithReadBuffer(socket, { onread }) : socket)),
    );
    return listenOn(server, options);
  },
  resolve: resolveUncached,
  atEndOfIteration: (action) => void setImmediate(action),
};
