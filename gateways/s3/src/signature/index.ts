export { type DeclaredChecksum, declaredChecksum, RequestPayload } from './payload.js';
export { headersInQuery, type SignatureChain, SigV4Verifier } from './verifier.js';
export { parseSigV2Fields, verifySigV2 } from './version2.js';
export { parseSigV4Fields } from './version4.js';
