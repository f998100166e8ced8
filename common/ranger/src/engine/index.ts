// Decisions by Ranger's policies. The code is pure: the namespace calls it while it applies the log.
export { PolicyEngine } from './engine.js';
export { matcherOf } from './paths.js';
export type { AccessRequest, Verdict } from './request.js';
