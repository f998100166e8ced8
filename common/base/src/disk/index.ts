export { hasCode, unlessAbsent } from './absent.js';
export { descriptorLimit } from './descriptor-limit.js';
export { type DirectoryLock, lockDirectory } from './directory-lock.js';
export { makeDurableDirectory } from './durable-directory.js';
export { type DiskFault, type DiskOperation, type FaultPlan, PowerLost } from './faults.js';
export { nodeDisk } from './node-disk.js';
export { setPermissions } from './permissions.js';
export { readPrivateText, writePrivateFile } from './private-file.js';
export { SimulatedDisk, type SimulatedDiskOptions } from './simulated-disk.js';
