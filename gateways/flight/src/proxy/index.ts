export { FLIGHT_METHODS, FLIGHT_SERVICE, type FlightMethod, MAX_BATCH_BYTES } from './methods.js';
export { FlightProxy } from './proxy.js';
export { WORKER_RSS_TRAILER, type WorkerStartMessage } from './worker-process.js';
export { initWorkerProcess } from './worker-side.js';
