import { once } from 'node:events';
import { Session } from 'node:inspector/promises';
import { connect, createServer } from 'node:net';
import { json } from 'node:stream/consumers';

/**
 * Lets another process record this thread with {@link recordDuring}. Each connection to the Unix socket at `path` calls `start`, and
 * gets one byte. When the other side ends the connection, it gets the result of `stop` as JSON.
 */
export function serveProbe(
  path: string,
  start: (session: Session) => Promise<unknown>,
  stop: (session: Session) => Promise<unknown>,
): void {
  const session = new Session();
  session.connect();
  const server = createServer({ allowHalfOpen: true }, async (socket) => {
    await start(session);
    socket.resume().write('\n');
    socket.on('end', async () => socket.end(JSON.stringify(await stop(session))));
  });
  server.listen(path).unref();
}

/** Returns what the probes at `paths` have recorded during `work`, in the same order, and the result of `work`. */
export async function recordDuring<Recording, Result>(
  paths: readonly string[],
  work: () => Promise<Result>,
): Promise<{ recordings: Recording[]; result: Result }> {
  const sockets = paths.map((path) => connect(path));
  await Promise.all(sockets.map((socket) => once(socket, 'data')));
  const result = await work();
  const recordings = await Promise.all(sockets.map((socket) => json(socket.end()) as Promise<Recording>));
  return { recordings, result };
}
