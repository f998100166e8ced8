export { EncodedReplicas } from './encoded-replicas.js';
export { FakeDatanode, startFakeDatanodes } from './fake-datanode.js';
export { ReportingDatanode } from './reporting-datanode.js';
