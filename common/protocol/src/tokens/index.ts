export { ANONYMOUS_S3_KEY } from './anonymous.js';
export {
  isRevokedIn,
  type TokenAuthority,
  type TokenConsistency,
  type TokenOwner,
  type TokenRevocations,
  type ValidToken,
} from './authority.js';
export { ACCESS_MODE_BY_OPERATION, type BlockGrant, type BlockOperation } from './block-grant.js';
export { type BlockAccessRequest, BlockKeys, BlockTokenRefusal, blockTokenGrantOf, EMPTY_TOKEN } from './block-keys.js';
export { blockTokenLogin } from './block-login.js';
export { type BlockTokenFormat, blockTokenFormatOf, findBlockTokenIncompatibility } from './block-token-format.js';
export {
  DELEGATION_TOKEN_KIND,
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  describeDelegationToken,
  encodeDelegationTokenIdentifier,
  fitsHadoopTokenFormat,
  fitsJavaSaslResponse,
  readTokenIdentifier,
} from './delegation.js';
export { encodeTokenGroups, MAX_TOKEN_GROUP_BYTES } from './groups.js';
export { isSamePassword, tokenPassword } from './password.js';
export { tokenFromUrlString, tokenUrlString } from './token.js';
export { readTokenFile, writeTokenFile } from './token-file.js';
export { readHadoopText, readLengthPrefixed, readVariableLong } from './writable.js';
