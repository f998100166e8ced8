export { addon, addonAbsence } from './addon.js';
export { systemClock, unrefClock } from './clock.js';
export { usableCores } from './cores.js';
export { loadKoffi } from './koffi.js';
export {
  closeOnExec,
  createSharedMemory,
  peerUserId,
  receiveDescriptor,
  type SharedMemory,
  sendDescriptors,
  socketPair,
} from './local-ipc.js';
export { type MemoryLocker, systemMemoryLocker } from './locked-memory.js';
export { freeMemory, memoryShare, usableMemory, workersThatFit } from './memory.js';
export { ownRequire } from './packages.js';
export { lowerThreadPriority } from './priority.js';
export { seededRandom, systemRandom } from './random.js';
export { SocketDescriptor } from './socket-descriptor.js';
export { send, sendFile, wakeAfter } from './sockets.js';
export { systemTcp, type TcpState } from './tcp.js';
export { VirtualClock } from './virtual-clock.js';
