import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

/** The datanode has this address, and others reach it through a relay at the second one. */
export const ADDRESS = '127.0.0.2';
export const RELAY = '127.0.0.3';

/** Passes data on to the datanode, at a limited rate. */
export async function slowRelay(port: number, sockets: Set<Socket>, bytesPerSecond: number): Promise<Server> {
  const server = createServer((from) => {
    const to = connect(port, ADDRESS);
    const throttle = new Transform({
      transform(bytes: Buffer, _encoding, done) {
        void sleep((1000 * bytes.length) / bytesPerSecond).then(() => done(null, bytes));
      },
    });
    for (const socket of [from, to]) {
      sockets.add(socket);
      socket.on('error', () => to.destroy()).on('close', () => from.destroy());
    }
    from.pipe(throttle).pipe(to).pipe(from);
  });
  await once(server.listen(port, RELAY), 'listening');
  return server;
}
