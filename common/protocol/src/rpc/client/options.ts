import type { Clock } from '@rfs/base/env';
import type { Network } from '@rfs/base/network';
import type { Span } from '@rfs/base/tracing';
import type { HdfsFailure } from '../../exceptions/index.js';
import type { Credentials } from '../credentials.js';
import type { ClusterSecret } from '../handshake/index.js';
import type { RpcClientIdentity } from '../identity.js';
import type { MessageOf, Protocol, RpcMethodSet } from '../protocol.js';

export interface RpcClientOptions {
  readonly host: string;
  readonly port: number;
  /** The local address to connect from. By default the system chooses one. */
  readonly bindAddress?: string | undefined;
  /** See `ConnectOptions` of @rfs/base/network. */
  readonly avoidsIpv6?: boolean;
  /** The user for whom the calls are made. */
  readonly user: string;
  /** The user who authenticated, when they act for `user`. */
  readonly realUser?: string | undefined;
  /** The protocol that the connection announces. Calls of other protocols are possible too. */
  readonly protocol: { readonly name: string };
  readonly identity: RpcClientIdentity;
  readonly clock: Clock;
  /** By default that of this machine, which connections with TLS always use. */
  readonly network?: Network | undefined;
  /** If set, both sides must prove that they know this secret before the connection can be used. */
  readonly secret?: ClusterSecret | undefined;
  /** The credentials for authentication. Without them, the client only sends the user name. */
  readonly credentials?: Credentials | undefined;
  /** The time limit for connecting, and again for the login (ipc.client.connect.timeout). Name resolution has its own. */
  readonly connectTimeoutMs?: number;
  /** If set, this limit replaces `connectTimeoutMs` for the TLS handshake and for the login. */
  readonly handshakeTimeoutMs?: number;
  /** The timeout of a call (ipc.client.rpc-timeout.ms). */
  readonly callTimeoutMs?: number;
  /** A client with pending calls sends a ping after receiving nothing for this long (ipc.ping.interval). */
  readonly pingMs?: number;
  /** How to detect a server that is connected but does not react. Without it a call waits until its own timeout. */
  readonly livenessProbe?: LivenessProbe | undefined;
  /** The maximum length of a response in bytes (ipc.maximum.response.length). */
  readonly maxFrameBytes?: number;
  /** The connection does not keep the process alive. */
  readonly unref?: boolean | undefined;
  /** Called once, when an open connection has ended. */
  readonly onClosed?: (reason: HdfsFailure) => void;
}

/** A request to which a running server responds immediately, even while earlier calls are pending. */
export interface LivenessProbe {
  /** When calls are pending and the server sends nothing for this long, the client sends the probe. */
  readonly silenceMs: number;
  /**
   * If the server then sends nothing for this long, the client closes the connection. Its calls fail with EOFException.
   */
  readonly responseMs: number;
  readonly probe: (client: UnresponsiveConnection, done: RpcCallback<unknown>, timeoutMs: number) => void;
}

/** The connection to a server that has been silent. */
export interface UnresponsiveConnection extends RpcCaller {
  /** When the server has last sent something, on the monotonic clock. */
  readonly lastReceivedMs: number;
  close(): void;
}

/** Options of a single call. */
export interface CallOptions {
  readonly timeoutMs?: number;
  /** The id of an earlier attempt, so that the server's retry cache recognizes the call. */
  readonly callId?: number;
  readonly retryCount?: number;
  readonly callerContext?: string;
  /** The span for which the call is made. Its server continues the trace. */
  readonly span?: Span | undefined;
  /**
   * The response does not depend on the state that its state id identifies (an uncoordinated call), so the client
   * ignores that id.
   */
  readonly isStateless?: boolean;
  /** The call only checks the server's health. If only such calls are pending, no liveness probe is sent. */
  readonly isProbe?: boolean;
  /**
   * If it has aborted when the connection is ready, the call is not sent and fails with InterruptedIOException. A call that was
   * already sent still gets its response.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Receives the response and its state id (NO_STATE_ID if it has none). Called once. */
export type RpcCallback<Response> = (result: Response | HdfsFailure, stateId: number) => void;

/** Something that can make calls. */
export interface RpcCaller {
  call<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
    done: RpcCallback<MessageOf<Methods[Name]['response']>>,
    options?: CallOptions,
  ): void;
}
