import net from 'node:net';
import { systemClock } from '@rfs/base/system';
import type { FuzzConversation } from './fuzzer.js';
import { concatChunks } from './mutate.js';

export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

export interface DomainSocketAddress {
  readonly path: string;
}

/**
 * How a conversation ended: the server closed the connection, this side closed it when nothing more came, or the server
 * refused it.
 */
export type FuzzConversationOutcome = 'closed' | 'left' | 'refused';

/** After this long without a byte from the server, this side closes the connection. */
const QUIET_MS = 30;
/** After this much longer the socket is destroyed, if the server has still not closed its side. */
const LINGER_MS = 2000;

/** Opens a connection, sends everything, reads the answers and closes the connection. */
export function sendFuzzConversation(
  address: TcpAddress | DomainSocketAddress,
  { pieces, quietMs = QUIET_MS }: FuzzConversation,
  onData?: (bytes: Buffer) => void,
): Promise<FuzzConversationOutcome> {
  return new Promise((resolve) => {
    let ending: FuzzConversationOutcome = 'left';
    let isClosedLocally = false;
    const socket = net.connect({ ...address, noDelay: true, allowHalfOpen: true });
    const hangUp = (): void => {
      isClosedLocally = true;
      socket.end();
      timer.cancel();
      timer = systemClock.setTimer(LINGER_MS, () => socket.destroy());
    };
    let timer = systemClock.setTimer(LINGER_MS, hangUp);
    const wait = (): void => {
      if (isClosedLocally) return;
      timer.cancel();
      timer = systemClock.setTimer(quietMs, hangUp);
    };
    socket.on('connect', () => socket.write(concatChunks(pieces), wait));
    socket.on('data', (bytes: Buffer) => {
      onData?.(bytes);
      wait();
    });
    socket.on('end', () => {
      if (!isClosedLocally) ending = 'closed';
      socket.destroy();
    });
    // When the server resets the connection, that counts as closed by the server.
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') ending = 'refused';
      else if (!isClosedLocally) ending = 'closed';
    });
    socket.on('close', () => {
      timer.cancel();
      resolve(ending);
    });
  });
}
