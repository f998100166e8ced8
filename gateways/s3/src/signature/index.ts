export { claimOf } from './claim.js';
export { type DeclaredChecksum, declaredChecksum, Payload } from './payload.js';
export { Verifier } from './signer.js';
