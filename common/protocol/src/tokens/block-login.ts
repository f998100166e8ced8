import type { TokenProto } from '../messages/index.js';
import { type DataTransferLogin, digestCredentials, isWeakerQop, type Qop } from '../sasl/index.js';
import { decodeBlockTokenIdentifier } from './block-token-identifier.js';

/**
 * The login at a data port with a block token. It requests the quality of protection that the token specifies
 * (HDFS-13541), unless that is weaker than all of `qops`, the caller's own dfs.data.transfer.protection.
 */
export function blockTokenLogin(token: TokenProto, qops: readonly Qop[]): DataTransferLogin {
  const credentials = digestCredentials(token);
  const { qop, poolId = '' } = decodeBlockTokenIdentifier(token.identifier) ?? {};
  if (qop === undefined || qops.every((own) => isWeakerQop(qop, own))) return { ...credentials, qops };
  return { ...credentials, qops: [qop], handshakeSecret: { secret: Buffer.from(qop), bpid: poolId } };
}
