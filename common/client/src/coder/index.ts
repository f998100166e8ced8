export { ErasureCoder, requireCodec, type Stripe } from './coder.js';
export type { Cell } from './kernel.js';
