import { type ChildProcess, fork } from 'node:child_process';
import { createServer, type Socket } from 'node:net';
import type { Address, Config } from '@rfs/base/config';
import { acceptedConnections } from '@rfs/base/connections';
import type { Logger } from '@rfs/base/log';
import { listenOn, type OpenPort } from '@rfs/base/network';

/** The program of the process. The build puts it next to this code, bundled or not. */
const PROGRAM = new URL('./flight-proxy.js', import.meta.url);
const WORKER_PROGRAM = new URL('./flight-worker.js', import.meta.url);

/** The first message to the process: all settings of the daemon, as texts. */
export interface FlightStart {
  readonly settings: Readonly<Record<string, string>>;
  /** The URL of the workers' program. */
  readonly workerProgram: string;
}

/**
 * The Flight port of a daemon. The requests are answered by a separate process, which starts with the first connection
 * and gets each connection from here. So gRPC and Arrow neither slow down the daemon's start nor hold up its event
 * loop.
 */
export class FlightListener {
  private port!: OpenPort;
  private readonly settings: FlightStart['settings'];
  private readonly log: Logger;
  private child: ChildProcess | undefined;

  private constructor(config: Config, log: Logger) {
    this.settings = Object.fromEntries(config.withPrefix(''));
    this.log = log;
  }

  /** Resolves when the port is open. */
  static async open(address: Address, config: Config, log: Logger): Promise<FlightListener> {
    const listener = new FlightListener(config, log);
    // Only the process may read from the connections.
    const server = createServer({ pauseOnConnect: true }, (socket) => listener.pass(socket));
    listener.port = await listenOn(server, address);
    return listener;
  }

  get address(): Address {
    const { host, port } = this.port;
    return { host, port };
  }

  /** Closes the port and ends the process with its connections. */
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
    // While the process is slow, the descriptors wait here.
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
    // The child's messages go to the daemon's log. When the daemon ends in any way, the channel closes and the process ends.
    const child = fork(PROGRAM, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], execArgv: [] });
    // There can be several errors, and one without a listener would end the daemon.
    child.on('error', (error) => {
      this.log.error('the Flight process cannot be reached', { error });
      // A process that has not started does not end either.
      if (child.pid === undefined && this.child === child) this.child = undefined;
    });
    if (!child.connected) return undefined;
    const start: FlightStart = { settings: this.settings, workerProgram: WORKER_PROGRAM.href };
    child.send(start);
    child.once('exit', (code, signal) => {
      if (this.child !== child) return;
      // The next connection starts it again.
      this.child = undefined;
      this.log.error('the Flight process has ended', { code, signal });
    });
    return child;
  }
}
