import { type ByteReader, type ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { javaClassOf } from '../../exceptions/index.js';
import {
  decodeRpcSaslProto,
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
  encodeRpcSaslProto,
  type RpcSaslProto,
  RpcSaslProto_SaslState as SaslState,
} from '../../messages/index.js';
import { NO_STATE_ID } from '../../service/index.js';
import {
  AUTH_NONE,
  AUTH_SASL,
  CALL_ID_SASL,
  MAGIC_HTTP_GET,
  NO_CLIENT_ID,
  NO_RETRY_COUNT,
  RPC_MAGIC,
  RPC_VERSION,
} from '../constants.js';
import { writeResponseHeader } from '../headers.js';
import { TLS_HANDSHAKE_BYTE } from '../tls.js';

const HTTP_RESPONSE =
  'HTTP/1.1 404 Not Found\r\nContent-type: text/plain\r\n\r\nThis port speaks Hadoop RPC, not HTTP.\r\n';

/** The methods of a login as both sides name them (SaslRpcServer.AuthMethod). */
export const TOKEN_AUTH = { method: 'TOKEN', mechanism: 'DIGEST-MD5', protocol: '', serverId: 'default' };
export const KERBEROS_AUTH = { method: 'KERBEROS', mechanism: 'GSSAPI' };
export const SIMPLE_AUTH = { method: 'SIMPLE', mechanism: '' };
export const TOKEN_DIGEST_OPTIONS = { protocol: TOKEN_AUTH.protocol, serverName: TOKEN_AUTH.serverId };

/** An error that closes the connection. It is reported to the client. */
export class FatalRpcRefusal extends Error {
  readonly code: string;
  readonly javaClass: string;
  /** RpcErrorCodeProto. */
  readonly detail: number;
  /** True if the response was already written. */
  readonly hasResponded: boolean;

  constructor(code: string, message: string, detail: number, hasResponded = false) {
    super(message);
    this.code = code;
    this.javaClass = javaClassOf(code);
    this.detail = detail;
    this.hasResponded = hasResponded;
  }
}

/** The refusal for a client that is not authenticated, or may not impersonate the user that it specifies. */
export function unauthorizedRefusal(code: string, message: string): FatalRpcRefusal {
  return new FatalRpcRefusal(code, message, ErrorCode.FATAL_UNAUTHORIZED);
}

/**
 * Checks the first seven bytes: "hrpc", version, service class, authentication. Returns true when the client wants
 * SASL. Throws Refusal. A client that speaks HTTP gets its response in HTTP before that.
 */
export function checkConnectionHeader(header: Buffer, writer: ByteWriter): boolean {
  const magic = header.readUInt32BE(0);
  const version = header[4] as number;
  const auth = header[6] as number;
  if (magic === MAGIC_HTTP_GET) {
    writer.utf8(HTTP_RESPONSE);
    throw new FatalRpcRefusal('RpcServerException', 'an HTTP request', ErrorCode.FATAL_INVALID_RPC_HEADER, true);
  }
  if (header[0] === TLS_HANDSHAKE_BYTE) {
    const message = 'the client speaks TLS, but this port does not. Give all members the same security settings';
    throw new FatalRpcRefusal('VersionMismatch', message, ErrorCode.FATAL_VERSION_MISMATCH);
  }
  if (magic !== RPC_MAGIC || version !== RPC_VERSION) {
    throw new FatalRpcRefusal(
      'VersionMismatch',
      `Server IPC version ${RPC_VERSION} cannot communicate with client version ${version}`,
      ErrorCode.FATAL_VERSION_MISMATCH,
    );
  }
  if (auth !== AUTH_NONE && auth !== AUTH_SASL) {
    throw new FatalRpcRefusal(
      'IpcException',
      `Unknown auth protocol:${(auth << 24) >> 24}`,
      ErrorCode.FATAL_UNAUTHORIZED,
    );
  }
  return auth === AUTH_SASL;
}

/**
 * Responds to the first SASL message like a server without security: with SUCCESS at once, which tells the client to
 * continue with SIMPLE (Server.Connection.processSaslMessage).
 */
export function respondWithSimpleFallback(reader: ByteReader, writer: ByteWriter): void {
  const { state, auths } = readSaslMessage(reader);
  if (state !== SaslState.NEGOTIATE && state !== SaslState.INITIATE) {
    throw new FatalRpcRefusal(
      'AccessControlException',
      `SASL state ${state} from a client`,
      ErrorCode.FATAL_UNAUTHORIZED,
    );
  }
  if (state === SaslState.INITIATE && auths.length === 1 && auths[0]?.method === 'SIMPLE') return;
  writeSaslResponse(writer, { state: SaslState.SUCCESS, auths: [] });
}

/** Reads a SASL message, which must be the whole rest of a frame. Throws MalformedBytes. */
export function readSaslMessage(reader: ByteReader): RpcSaslProto {
  const end = reader.delimitedEnd();
  if (end !== reader.end) throw new MalformedBytes('bytes after the SASL message');
  return decodeRpcSaslProto(reader, end);
}

/** Writes a SASL message of the server as a frame. */
export function writeSaslResponse(writer: ByteWriter, message: RpcSaslProto): void {
  const start = writer.offset;
  writer.uint32(0);
  writeResponseHeader(writer, CALL_ID_SASL, NO_CLIENT_ID, NO_RETRY_COUNT, NO_STATE_ID, null);
  const at = writer.beginDelimited();
  encodeRpcSaslProto(writer, message);
  writer.endDelimited(at);
  writer.setUint32(start, writer.offset - start - 4);
}
