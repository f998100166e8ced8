import type { ByteWriter } from '@rfs/base/bytes';
import {
  encodeIpcConnectionContextProto,
  encodeRpcSaslProto,
  type RpcSaslProto,
  type UserInformationProto,
} from '../../messages/index.js';
import type { SecurityLayer } from '../../sasl/index.js';
import { NO_STATE_ID } from '../../service/index.js';
import {
  CALL_ID_CONNECTION_CONTEXT,
  CALL_ID_SASL,
  NO_CLIENT_ID,
  NO_RETRY_COUNT,
  RPC_MAGIC,
  RPC_VERSION,
} from '../constants.js';
import { writeRequestHeader } from '../headers.js';
import type { RpcClientIdentity } from '../identity.js';

/** Writes the first seven bytes of a connection. @param auth AUTH_NONE or AUTH_SASL */
export function writeConnectionHeader(writer: ByteWriter, auth: number): void {
  writer.uint32(RPC_MAGIC);
  writer.uint8(RPC_VERSION);
  writer.uint8(0);
  writer.uint8(auth);
}

/** Writes a SASL message of the client as a frame. */
export function writeSaslRequest(writer: ByteWriter, message: RpcSaslProto): void {
  writeFrame(writer, CALL_ID_SASL, NO_CLIENT_ID, () => encodeRpcSaslProto(writer, message));
}

/** The client's side of a SASL exchange. */
export interface ClientSaslExchange {
  readonly opening: RpcSaslProto;
  /** Set when the exchange is complete. `userInfo` is for the connection context. */
  readonly result:
    | { readonly layer: SecurityLayer | null; readonly userInfo: UserInformationProto | undefined }
    | undefined;
  /** Returns the reply to a message of the server, if it needs one. Throws FailureError and SaslError. */
  receive(message: RpcSaslProto): Promise<RpcSaslProto | undefined>;
  /** Set while the server has a Kerberos ticket that it has not accepted yet. See `KerberosLogin.discardTicket`. */
  readonly discardTicket?: (() => Promise<boolean>) | undefined;
  dispose?(): void;
}

/** Writes the connection context, which identifies the user of a connection's calls. */
export function writeConnectionContext(
  writer: ByteWriter,
  { protocol, identity }: { readonly protocol: { readonly name: string }; readonly identity: RpcClientIdentity },
  userInfo: UserInformationProto | undefined,
): void {
  const context = { userInfo, protocol: protocol.name };
  writeFrame(writer, CALL_ID_CONNECTION_CONTEXT, identity.clientId, () =>
    encodeIpcConnectionContextProto(writer, context),
  );
}

function writeFrame(writer: ByteWriter, callId: number, clientId: Uint8Array, encode: () => void): void {
  const start = writer.offset;
  writer.uint32(0);
  writeRequestHeader(writer, callId, clientId, NO_RETRY_COUNT, NO_STATE_ID, undefined);
  const body = writer.beginDelimited();
  encode();
  writer.endDelimited(body);
  writer.setUint32(start, writer.offset - start - 4);
}
