// The controller: advice about subtrees and members, from the load of all nameservices.

export { type ControlDeps, controlHandlers } from './calls.js';
export { Controller } from './controller.js';
export { REPORT_LIFETIME_MS } from './survey.js';
