export { mayTryAgain, type ProcessResult, summarize } from './results.js';
export { runProcess, type TestProcess } from './test-process.js';
