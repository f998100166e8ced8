// Where the time of a transfer or a call went, and the record of the slow ones.
export {
  countAboveThreshold,
  type SlowOperation,
  type SlowOperationList,
  SlowOperationLog,
  type SlowOperationSink,
  type TimeRange,
} from './slow-operation-log.js';
export { longestStep, STEP_NAMES, Step, type StepName, StepTimer } from './step-timer.js';
