import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { FailureError } from '@rfs/base/failure';
import { failure, type HdfsFailure } from '../../exceptions/index.js';
import {
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
  type RpcSaslProto,
  RpcSaslProto_SaslState as SaslState,
  type UserInformationProto,
} from '../../messages/index.js';
import type { ClientSaslExchange } from './client-handshake.js';
import { type ClusterSecret, nonce, SECRET_PROOF_BYTES } from './cluster-secret.js';
import { FatalRpcRefusal, readSaslMessage, writeSaslResponse } from './negotiation.js';

/**
 * The exception for a client that does not know the cluster's secret. At a port for members, no call is refused with
 * this exception.
 */
export const NOT_A_MEMBER_EXCEPTION = 'AuthorizationException';

/**
 * Mutual authentication of cluster members, once per connection. It uses Hadoop's SASL messages: INITIATE contains the
 * client's nonce, CHALLENGE the server's nonce and proof, and RESPONSE the client's proof.
 */
const MECHANISM = { method: 'MEMBER', mechanism: 'RFS-HMAC-SHA256' };

/** The server's side. */
export class ClusterSecretSaslServer {
  private readonly secret: ClusterSecret;
  private clientNonce: Uint8Array | null = null;
  private serverNonce: Uint8Array | null = null;

  constructor(secret: ClusterSecret) {
    this.secret = secret;
  }

  /**
   * Responds to the next message. Returns true when the client has proven that it is a member. Throws Refusal and
   * MalformedBytes.
   */
  receive(reader: ByteReader, writer: ByteWriter): boolean {
    const { state, token, auths } = readSaslMessage(reader);
    const { clientNonce, serverNonce } = this;
    if (clientNonce === null || serverNonce === null) {
      const requestsThisMechanism = state === SaslState.INITIATE && auths[0]?.mechanism === MECHANISM.mechanism;
      if (!requestsThisMechanism || token?.length !== SECRET_PROOF_BYTES) throw notAMemberRefusal();
      this.clientNonce = token;
      this.serverNonce = nonce();
      const response = new Uint8Array(2 * SECRET_PROOF_BYTES);
      response.set(this.serverNonce);
      response.set(this.secret.prove('server', token, this.serverNonce), SECRET_PROOF_BYTES);
      writeSaslResponse(writer, { state: SaslState.CHALLENGE, token: response, auths: [] });
      return false;
    }
    const proven = state === SaslState.RESPONSE && token !== undefined;
    if (!proven || !this.secret.isProof(token, 'client', clientNonce, serverNonce)) throw notAMemberRefusal();
    return true;
  }
}

/** The refusal for a client that does not prove that it belongs to the cluster. */
export function notAMemberRefusal(): FatalRpcRefusal {
  const text = 'This port is only for members of this cluster, which must prove that they know its secret';
  return new FatalRpcRefusal(NOT_A_MEMBER_EXCEPTION, text, ErrorCode.FATAL_UNAUTHORIZED);
}

/** The client's side. */
export class ClusterSecretSaslClient implements ClientSaslExchange {
  result: ClientSaslExchange['result'];
  private readonly userInfo: UserInformationProto;
  private readonly secret: ClusterSecret;
  private readonly clientNonce = nonce();

  constructor(secret: ClusterSecret, userInfo: UserInformationProto) {
    this.userInfo = userInfo;
    this.secret = secret;
  }

  /** The first message. */
  get opening() {
    return { state: SaslState.INITIATE, token: this.clientNonce, auths: [{ ...MECHANISM }] };
  }

  /** Responds to the server's challenge, which includes its own proof. */
  async receive({ state, token }: RpcSaslProto): Promise<RpcSaslProto> {
    if (state === SaslState.CHALLENGE && token?.length === 2 * SECRET_PROOF_BYTES) {
      const serverNonce = token.subarray(0, SECRET_PROOF_BYTES);
      if (this.secret.isProof(token.subarray(SECRET_PROOF_BYTES), 'server', this.clientNonce, serverNonce)) {
        const proof = this.secret.prove('client', this.clientNonce, serverNonce);
        this.result = { layer: null, userInfo: this.userInfo };
        return { state: SaslState.RESPONSE, token: proof, auths: [] };
      }
    }
    throw new FailureError(notOfThisCluster());
  }
}

function notOfThisCluster(): HdfsFailure {
  return failure(NOT_A_MEMBER_EXCEPTION, 'the server at this address does not know the cluster secret of this node');
}
