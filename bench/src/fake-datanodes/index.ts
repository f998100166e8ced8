export type { FakeDatanode } from './fake-datanode.js';
export { FakeDatanodeFleet, startFakeDatanodes } from './fleet.js';
export { COPY_OVERHEAD_BYTES, LINK_BYTES_PER_SECOND } from './network.js';
