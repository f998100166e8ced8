export { AsyncDeleter } from './async-deleter.js';
export { CommandProcessor, type IssuingNamenodeLookup } from './command-processor.js';
export { type RepairLimits, RepairQueue, type RepairQueueOptions, type RepairTask } from './repair-queue.js';
