import { type ChildProcess, fork } from 'node:child_process';
import { createServer, type Socket } from 'node:net';
import type { Address, Config } from '@rfs/base/config';
import { acceptedConnections } from '@rfs/base/connections';
import type { Logger } from '@rfs/base/log';
import { type ListeningPort, listenOn } from '@rfs/base/network';

/** The script of the Flight proxy process. The build puts the script next to this module, bundled or not. */
const PROGRAM = new URL('./flight-proxy.js', import.meta.url);
const WORKER_PROGRAM = new URL('./flight-worker.js', import.meta.url);

/** The first message to the proxy process: all settings of the daemon, as strings. */
export interface ProxyStartMessage {
  readonly settings: Readonly<Record<string, string>>;
  /** The URL of the workers' program. */
  readonly workerProgram: string;
}

/**
 * The Flight port of a daemon. The requests are served by a separate process, which starts with the first connection
 * and is handed each connection by this listener. So gRPC and Arrow neither slow down the daemon's start nor block its
 * event loop.
 */
export class FlightListener {
  private port!: ListeningPort;
  private readonly settings: ProxyStartMessage['settings'];
  private readonly log: Logger;
  private child: ChildProcess | undefined;

  private constructor(config: Config, log: Logger) {
    this.settings = Object.fromEntries(config.withPrefix(''));
    this.log = log;
  }

  /** Resolves when the port is open. */
  static async open(address: Address, config: Config, log: Logger): Promise<FlightListener> {
    const listener = new FlightListener(config, log);
    // Connections start paused, because only the proxy process may read from them.
    const server = createServer({ pauseOnConnect: true }, (socket) => listener.pass(socket));
    listener.port = await listenOn(server, address);
    return listener;
  }

  get address(): Address {
    const { host, port } = this.port;
    return { host, port };
  }

  /** Closes the port, and stops the proxy process with its connections. */
  close(): void {
    this.port.close();
    this.child?.disconnect();
    this.child = undefined;
  }

  private pass(socket: Socket): void {
    this.child ??= this.start();
    if (this.child === undefined) {
      socket.destroy();
      return;
    }
    // Counts the socket until the handoff completes: if the proxy process is slow, descriptors queue in the daemon.
    acceptedConnections.addSocket(socket);
    this.child.send('connection', socket, { keepOpen: false }, (error) => {
      acceptedConnections.remove(socket);
      if (error === null) return;
      this.log.warn('a Flight connection was lost', { error });
      socket.destroy();
    });
  }

  /** Returns undefined when the system has no file descriptors left for another process. */
  private start(): ChildProcess | undefined {
    // The child's messages go to the daemon's log. When the daemon exits for any reason, the channel closes and the
    // child exits.
    const child = fork(PROGRAM, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], execArgv: [] });
    // The child can emit several errors, and an error without a listener would crash the daemon.
    child.on('error', (error) => {
      this.log.error('the Flight process cannot be reached', { error });
      // A process that failed to spawn emits no exit event.
      if (child.pid === undefined && this.child === child) this.child = undefined;
    });
    if (!child.connected) return undefined;
    const start: ProxyStartMessage = { settings: this.settings, workerProgram: WORKER_PROGRAM.href };
    child.send(start);
    child.once('exit', (code, signal) => {
      if (this.child !== child) return;
      // The next connection restarts the proxy process.
      this.child = undefined;
      this.log.error('the Flight process has exited', { code, signal });
    });
    return child;
  }
}
