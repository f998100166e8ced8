export { hasFailed, type ProcessResult, summarize } from './results.js';
export { interruption, runConcurrently, supervise } from './supervise.js';
export { findTestFiles, missingFeatures } from './test-files.js';
export { type ProcessOptions, runProcess, type TestProcess } from './test-process.js';
