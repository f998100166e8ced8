export { addon, addonUnavailableReason, type PollerFunctions, type SocketFunctions } from './addon.js';
export { bootId } from './boot-id.js';
export { memoryHeadroom } from './cgroups.js';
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
export { fractionOfUsableMemory, freeArrayBuffer, maxWorkersForMemory, usableMemory } from './memory.js';
export { nativePackageRequire } from './native-require.js';
export { lowerThreadPriority } from './priority.js';
export { seededRandom, systemRandom } from './random.js';
export { SocketDescriptor } from './socket-descriptor.js';
export { SOCKET_OPTIONS, sendFile, sendNonBlocking, setReceiveLowWatermark } from './sockets.js';
export { loadTcpSystemCalls, type TcpPeerInfo } from './tcp.js';
export { VirtualClock } from './virtual-clock.js';
