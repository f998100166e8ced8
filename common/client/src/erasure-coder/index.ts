export type { StripeCell } from './cell-multiplier.js';
export { ErasureCoder, requireSupportedEcCodec, type Stripe } from './coder.js';
