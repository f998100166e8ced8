export { WasmPanicGuard } from './panic-guard.js';
export { readParquet, rowGroupOffsets } from './reading.js';
