export { describeReplicas } from './describe.js';
export { Rewriter } from './rewriter.js';
