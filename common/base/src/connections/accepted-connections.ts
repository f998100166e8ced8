import { stripIpv4MappedPrefix } from '../address/index.js';
import { descriptorLimit } from '../disk/index.js';
import { FairConnectionLimit } from './limit.js';

/** All datanodes of a large cluster log in at once after a restart. */
const MAX_ANONYMOUS = 16_384;
const MAX_OF_USERS = 100_000;
/**
 * The fractions of a process's descriptors that callers may use. The rest is for its files and outgoing connections.
 */
const ANONYMOUS_SHARE = 1 / 4;
const USERS_SHARE = 1 / 2;

/** What is needed of a socket. */
interface Socket {
  readonly remoteAddress?: string | undefined;
  destroy(): void;
  once(event: 'close', listener: () => void): unknown;
}

export type ConnectionCounter = Pick<AcceptedConnections, 'add' | 'logIn' | 'remove'>;

/** The connections that callers have opened. Each counts for its address until its first login, and then for that user. */
export class AcceptedConnections {
  readonly anonymous = new FairConnectionLimit(MAX_ANONYMOUS, 'oldest');
  readonly ofUsers = new FairConnectionLimit(MAX_OF_USERS, 'newest');
  private readonly findLimit: () => Promise<number | undefined>;
  private hasSentRequest = false;
  private other: ConnectionCounter | undefined;

  /** @param findLimit returns the descriptor limit of the process. It is called at the first connection */
  constructor(findLimit: () => Promise<number | undefined>) {
    this.findLimit = findLimit;
  }

  /** Lets `other` do all counting. A worker thread passes its connections to the main thread in this way. */
  forwardTo(other: ConnectionCounter): void {
    this.other = other;
  }

  /** Counts a new connection until `remove` is called with it. May close this one or another. */
  add(connection: object, address: string, close: () => void): void {
    if (this.other !== undefined) {
      this.other.add(connection, address, close);
      return;
    }
    if (!this.hasSentRequest) void this.adoptLimit();
    this.anonymous.add(connection, address, close);
  }

  /** Like `add`, for a socket, which is removed automatically when it closes. */
  addSocket(socket: Socket): void {
    socket.once('close', () => this.remove(socket));
    this.add(socket, stripIpv4MappedPrefix(socket.remoteAddress), () => socket.destroy());
  }

  /**
   * Attributes a connection to a user after login. May close this connection or another. Does nothing unless the
   * connection is anonymous.
   * @param user for a proxy user, the real user, because the impersonated name is freely chosen
   */
  logIn(connection: object, user: string): void {
    this.other?.logIn(connection, user);
    const close = this.anonymous.remove(connection);
    if (close !== undefined) this.ofUsers.add(connection, user, close);
  }

  /** Does nothing for a connection that is not counted. */
  remove(connection: object): void {
    this.other?.remove(connection);
    this.anonymous.remove(connection);
    this.ofUsers.remove(connection);
  }

  private async adoptLimit(): Promise<void> {
    this.hasSentRequest = true;
    // Reading the limit needs a descriptor itself. If that fails, the next connection tries again.
    const descriptors = await this.findLimit().catch(() => {
      this.hasSentRequest = false;
    });
    if (descriptors === undefined) return;
    this.anonymous.max = Math.min(MAX_ANONYMOUS, Math.ceil(descriptors * ANONYMOUS_SHARE));
    this.ofUsers.max = Math.min(MAX_OF_USERS, Math.ceil(descriptors * USERS_SHARE));
  }
}

/** Descriptors belong to the process, so all its ports count here. */
export const acceptedConnections = new AcceptedConnections(descriptorLimit);
