export { hasFailedTest, summarizeTestResults, type TestProcessResult } from './results.js';
export { createInterruptSignal, runConcurrently, superviseProcess } from './supervise.js';
export { findTestFiles, missingFeaturesForTest } from './test-files.js';
export { runTestProcess, type TestProcessOptions, type TestProcessSpec } from './test-process.js';
