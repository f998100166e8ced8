export {
  acceptAtDataPort,
  type DataLogin,
  type DataPortPolicy,
  encryptedLogin,
  HANDSHAKE_MAGIC,
  type HandshakeChannel,
  HandshakeRefused,
  logInAtDataPort,
  MAX_HANDSHAKE_BYTES,
  parseEncryptedLogin,
} from './data-handshake.js';
export type { DigestCipher } from './digest-layer.js';
export {
  type ChallengeResponse,
  type DigestCredentials,
  type DigestOptions,
  type DigestResponse,
  DigestServer,
  digestCredentials,
  respondToDigestChallenge,
} from './digest-md5.js';
export { isWeaker, parseQop, QOP_OF_PROTECTION, QOPS, type Qop, SaslError, type SecurityLayer } from './layer.js';
export type { StreamProtection } from './stream-protection.js';
