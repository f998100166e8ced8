export { MAX_WINDOW_MS } from './call-window.js';
// Decides whose call is served next.

export { type CallQueueUsage, FairCallQueue } from './fair-call-queue.js';
export type { CallQueueSettings } from './settings.js';
export { readUserRateLimits } from './throttles.js';
