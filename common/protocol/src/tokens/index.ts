export { ANONYMOUS_S3_KEY } from './anonymous.js';
export type { Revocations, TokenAuthority, TokenOwner, ValidToken } from './authority.js';
export { type BlockGrant, type BlockOperation, MODE_OF_OPERATION } from './block-grant.js';
export type { BlockTokenFormat } from './block-identifier.js';
export { type BlockAccess, BlockKeys, BlockTokenRefusal, EMPTY_TOKEN, grantOf } from './block-keys.js';
export { blockTokenLogin } from './block-login.js';
export {
  DELEGATION_TOKEN_KIND,
  type DelegationToken,
  delegationTokenOf,
  describeDelegationToken,
  encodeDelegationToken,
  fitsHadoop,
  readIdentifier,
} from './delegation.js';
export { isSamePassword, tokenPassword } from './password.js';
export { tokenFromUrlString, tokenUrlString } from './token.js';
export { readTokenFile, writeTokenFile } from './token-file.js';
export { readSized, readText, readVariableLong } from './writable.js';
