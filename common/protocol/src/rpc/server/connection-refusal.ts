import { MalformedBytes } from '@rfs/base/bytes';
import { javaClassOf } from '../../exceptions/index.js';
import { RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode } from '../../messages/index.js';
import { SaslError } from '../../sasl/index.js';
import type { FailedLogin } from '../../users/index.js';
import { FatalRpcRefusal, type ServerHandshake, unauthorizedRefusal } from '../handshake/index.js';
import type { CallDispatcher, DispatchContext } from './dispatcher.js';

/** The other end of a connection. */
export interface ClientEndpoint {
  readonly clientAddress: string;
  readonly clientPort: number;
}

/** What a refusal needs of the server. `RpcServer` documents the members. */
export interface RefusalContext extends Pick<DispatchContext, 'stats' | 'refusalForError'> {
  loginFailed(login: Omit<FailedLogin, 'protocol'>, client: ClientEndpoint): void;
  malformed(client: ClientEndpoint, message: string): void;
}

/** What a refusal needs of the connection. `RpcConnection` documents the members. */
export interface RefusedConnection extends ClientEndpoint {
  readonly handshake: ServerHandshake;
  readonly calls: CallDispatcher;
  shutDown(): void;
}

/** Closes a connection because of invalid input or a failed login, and counts it. Sends a final error response if possible. */
export function refuseConnection(server: RefusalContext, connection: RefusedConnection, thrown: unknown): void {
  const error = thrown instanceof SaslError ? unauthorizedRefusal('SaslException', thrown.message) : thrown;
  const isClientError = error instanceof FatalRpcRefusal || error instanceof MalformedBytes;
  const { message } = isClientError ? error : server.refusalForError('a frame', error);
  if (error instanceof FatalRpcRefusal && error.detail === ErrorCode.FATAL_UNAUTHORIZED)
    countFailedLogin(server, connection, error);
  else server.malformed(connection, message);
  if (!(error instanceof FatalRpcRefusal)) {
    connection.calls.sendFatal(javaClassOf('RpcServerException'), message, ErrorCode.FATAL_DESERIALIZING_REQUEST);
  } else if (!error.hasResponded) connection.calls.sendFatal(error.javaClass, message, error.detail);
  connection.shutDown();
}

function countFailedLogin(
  server: RefusalContext,
  connection: RefusedConnection,
  { code, message }: FatalRpcRefusal,
): void {
  // The client tries again, here or at another server.
  if (code === 'StandbyException' || code === 'RetriableException') return;
  server.stats[code === 'AuthorizationException' ? 'authorizationFailures' : 'authenticationFailures']++;
  const { clientAddress, handshake } = connection;
  const user = handshake.login?.identity.user;
  server.loginFailed({ user, authMethod: handshake.method, clientAddress, cause: message }, connection);
}
