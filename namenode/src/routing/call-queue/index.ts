// Decides whose call is served next.

export { FairCallQueue } from './fair-call-queue.js';
export type { CallQueueSettings } from './settings.js';
export { throttlesIn } from './throttles.js';
