import type { ExceptionCode } from '@rfs/protocol/exceptions';
import type { ExtendedBlockProto, LocatedBlockProto, TokenProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import {
  addBlockRequest,
  BLOCK_BYTES,
  createRequest,
  type LargeNamespace,
  MODE,
  type WrittenFile,
} from './large-namespace.fixture.js';

/** One call of a method. Unless it says otherwise, it succeeds, and the rows that it touches do not grow with the namespace. */
export interface CostCase<M extends ClientMethod> {
  /** The calls that this function makes are not measured. */
  readonly request: RequestOf<M> | ((namespace: LargeNamespace) => RequestOf<M>);
  /** By default, a superuser. */
  readonly user?: string;
  readonly refusal?: ExceptionCode;
  /** What the call must read in time slices. Its rows grow, but not those of one step. */
  readonly scans?: string;
  /** Why the rows of one step grow, and what limits them. docs/reference/limits.md lists these calls. */
  readonly unsliced?: string;
}

const FILE_BLOCKS = 'handles all blocks of a file: dfs.namenode.fs-limits.max-blocks-per-file';
const SNAPSHOTTABLE =
  'checks all snapshottable directories, which only superusers create, if the subtree has more inodes';
const PERMISSIONS = "the permissions of the caller's subtree";

const NO_BYTES = new Uint8Array(0);
const BLOCKS = '/history/blocks';
const user = 'alice';
const query = { xattrNames: [] };
const aclSpec = [{ type: 0, scope: 0, permissions: 7, name: 'bob' }] as const;
const ownAcl = ([0, 1, 3] as const).map((type) => ({ type, scope: 0, permissions: 7 }) as const);
const xAttr = { namespace: 0, name: 'x', value: NO_BYTES } as const;
const ecPolicyName = 'XOR-2-1-1024k';

/** A file and a directory, both large and in snapshots. */
const LIVE_PATHS = [BLOCKS, '/history/grown'];
const PATHS = [...LIVE_PATHS, '/history/.snapshot/s0/changed', '/history/.snapshot/s9/changed'];
/** Directories whose first page is full. */
const FULL_DIRECTORIES = ['/wide', '/wide/.snapshot/s', '/history/.snapshot', '/history/.snapshot/s0/shrunk'];
/** Directories of snapshots with many rows that they must not show. */
const SPARSE_DIRECTORIES = ['/history/.snapshot/s0/grown', '/history/.snapshot/s9/shrunk'];

const each = <Request>(paths: readonly string[], request: (path: string) => Request) =>
  paths.map((path) => ({ request: request(path) }));
const ofSrc = each(PATHS, (src) => ({ src }));
const ofPath = each(PATHS, (path) => ({ path }));
const plain = [{ request: {} }];
const lastOf = ({ last }: WrittenFile): ExtendedBlockProto => last as ExtendedBlockProto;

function listings<Request>(request: (path: string) => Request) {
  const sparse = each(SPARSE_DIRECTORIES, request).map((one) => ({
    ...one,
    scans: 'the entries that the snapshot lacks',
  }));
  return [...each([...FULL_DIRECTORIES, '/history/.snapshot/s0', '/history/.snapshot/s9'], request), ...sparse];
}

const summaries = [
  ...each(['/history/quiet', '/history/changed', '/open', '/wide/.snapshot/s'], (path) => ({ path })),
  { request: { path: '/history/quiet' }, user },
  { request: { path: '/history' }, scans: 'the changes of its subtree' },
  { request: { path: '/history/.snapshot/s0' }, user, scans: PERMISSIONS },
];

const diffs = [
  { request: { snapshotRoot: '/history/quiet', fromSnapshot: 's0', toSnapshot: '' } },
  { request: { snapshotRoot: '/history/shrunk', fromSnapshot: 's8', toSnapshot: 's12' } },
  {
    request: { snapshotRoot: '/history', fromSnapshot: 's0', toSnapshot: 's1' },
    user,
    scans: 'the changes, and the permissions',
  },
];

/** The second page of a large diff. Since the first page, the namespace has changed and another diff has begun. */
function secondDiffPage(toSnapshot: string, caller: string) {
  return (namespace: LargeNamespace): RequestOf<'getSnapshotDiffReportListing'> => {
    const request = { snapshotRoot: '/history', fromSnapshot: 's0', toSnapshot };
    const { cursor } = namespace.must('getSnapshotDiffReportListing', request, caller).diffReport;
    namespace.must('setTimes', { src: '/history/changed', mtime: 1, atime: -1 });
    namespace.must('getSnapshotDiffReportListing', { ...request, toSnapshot: 's2' }, caller);
    return { ...request, cursor };
  };
}

function snapshottable(namespace: LargeNamespace, snapshotRoot = namespace.directory()): string {
  namespace.must('allowSnapshot', { snapshotRoot });
  return snapshotRoot;
}

function deleted(namespace: LargeNamespace, src: string): { src: string } {
  namespace.must('delete', { src, recursive: true });
  return { src };
}

const largeFile = (namespace: LargeNamespace, src?: string): WrittenFile => namespace.write(src, namespace.size);
const newToken = (namespace: LargeNamespace) => ({
  token: namespace.must('getDelegationToken', { renewer: 'root' }).token as TokenProto,
});
const newS3Key = (namespace: LargeNamespace) => namespace.must('rfsCreateS3Key', {});
const newDirective = (namespace: LargeNamespace) =>
  namespace.must('addCacheDirective', { info: { pool: 'pool1', path: '/cached' } });
const DIRECTIVES = 'the rescan of the cache directives, which it waits for';

/** The cases run in this order, on one namespace. */
export const COST_CASES: { readonly [M in ClientMethod]: readonly CostCase<M>[] } = {
  getFileInfo: ofSrc,
  getFileLinkInfo: ofSrc,
  rfsGetEntry: each(PATHS, (src) => ({ src, query })),
  rfsIsInMirrorTarget: ofSrc,
  isFileClosed: [{ request: { src: BLOCKS } }],
  getPreferredBlockSize: [{ request: { filename: BLOCKS } }],
  checkAccess: each(PATHS, (path) => ({ path, mode: 4 }) as const),
  getBlockLocations: [
    { request: { src: BLOCKS, offset: 0, length: 1 } },
    {
      request: ({ size }) => ({ src: BLOCKS, offset: (size - 2) * BLOCK_BYTES, length: 1 }),
      unsliced: `the first such call ${FILE_BLOCKS}`,
    },
    { request: ({ size }) => ({ src: BLOCKS, offset: (size - 9) * BLOCK_BYTES, length: 1 }) },
    { request: ({ size }) => ({ src: '/history/.snapshot/s0/blocks', offset: (size - 9) * BLOCK_BYTES, length: 1 }) },
  ],
  getLocatedFileInfo: [{ request: { src: '/history/changed' } }, { request: { src: BLOCKS }, unsliced: FILE_BLOCKS }],
  getListing: [
    ...listings((src) => ({ src, startAfter: NO_BYTES, needLocation: false })),
    { request: { src: '/open', startAfter: Buffer.from('3'), needLocation: true } },
    { request: { src: '/history', startAfter: NO_BYTES, needLocation: true }, unsliced: FILE_BLOCKS },
  ],
  getBatchedListing: listings((path) => ({
    paths: [path, '/open'],
    startAfter: NO_BYTES,
    needLocation: false,
  })),
  rfsListEntries: listings((src) => ({ src, range: { query, prefix: '', from: '', limit: 50 } })),
  getContentSummary: [
    ...summaries,
    { request: { path: '/wide' }, user, scans: PERMISSIONS },
    { request: { path: '/' }, unsliced: SNAPSHOTTABLE },
  ],
  getQuotaUsage: summaries,
  listOpenFiles: [
    { request: { id: 0, types: [1] } },
    { request: { id: 0, types: [1], path: '/wide' }, scans: 'the open files in other paths' },
  ],
  listCorruptFileBlocks: [{ request: { path: '/' } }],

  getSnapshotDiffReport: diffs,
  getSnapshotDiffReportListing: [
    ...diffs,
    ...['s1', ''].flatMap((toSnapshot) =>
      ['root', user].map((caller) => ({ request: secondDiffPage(toSnapshot, caller), user: caller })),
    ),
  ],
  getSnapshotListing: [{ request: { snapshotRoot: '/history' } }],
  getSnapshottableDirListing: [{ request: {}, user, scans: 'the snapshottable directories' }],
  allowSnapshot: [{ request: (namespace) => ({ snapshotRoot: namespace.fill(namespace.newPath(), 3) }) }],
  disallowSnapshot: [{ request: (namespace) => ({ snapshotRoot: snapshottable(namespace) }) }],
  createSnapshot: [
    { request: { snapshotRoot: '/history', snapshotName: 'new' }, scans: 'the open files' },
    { request: (namespace) => ({ snapshotRoot: snapshottable(namespace, namespace.fill(namespace.newPath(), 3)) }) },
    {
      request: (namespace) => ({ snapshotRoot: snapshottable(namespace, '/open'), snapshotName: 's' }),
      unsliced: 'records the flushed lengths of its open files: 10,000',
    },
  ],
  renameSnapshot: [{ request: { snapshotRoot: '/history', snapshotOldName: 'new', snapshotNewName: 'newer' } }],
  deleteSnapshot: [
    { request: { snapshotRoot: '/open', snapshotName: 's' } },
    ...each(['s8', 'newer'], (snapshotName) => ({ snapshotRoot: '/history', snapshotName })),
  ],

  create: [
    { request: createRequest('/wide/file') },
    { request: (namespace) => createRequest(largeFile(namespace).src) },
  ],
  addBlock: [{ request: (namespace) => addBlockRequest(namespace.open(undefined, namespace.size)) }],
  complete: [{ request: (namespace) => namespace.open(undefined, namespace.size) }],
  append: [{ request: { src: BLOCKS, clientName: 'appender' } }],
  fsync: [{ request: { src: BLOCKS, client: 'appender' } }],
  renewLease: [{ request: { clientName: 'appender', namespaces: [] } }],
  recoverLease: [{ request: { src: BLOCKS, clientName: 'another' } }],
  rfsAdoptReplicas: [{ request: { src: BLOCKS, clientName: 'another' }, refusal: 'IOException' }],
  abandonBlock: [
    {
      request: (namespace) => {
        const file = namespace.open();
        return { ...file, holder: file.clientName, b: lastOf(file) };
      },
    },
  ],
  getAdditionalDatanode: [
    {
      request: (namespace) => {
        const file = namespace.open();
        return {
          ...file,
          blk: lastOf(file),
          existings: [],
          excludes: [],
          existingStorageUuids: [],
          numAdditionalNodes: 1,
        };
      },
    },
  ],
  updateBlockForPipeline: [
    {
      request: (namespace) => {
        const file = namespace.open();
        return { ...file, block: lastOf(file) };
      },
    },
  ],
  updatePipeline: [
    {
      request: (namespace) => {
        const file = namespace.open();
        const { b } = namespace.must('updateBlockForPipeline', { ...file, block: lastOf(file) }).block;
        return { ...file, oldBlock: lastOf(file), newBlock: b, newNodes: [], storageIDs: [] };
      },
    },
  ],
  reportBadBlocks: [
    {
      request: (namespace) => {
        const { locations } = namespace.must('getBlockLocations', { src: namespace.write().src, offset: 0, length: 1 });
        return { blocks: locations?.blocks as LocatedBlockProto[] };
      },
    },
  ],
  setReplication: [
    { request: { src: '/history/changed', replication: 2 } },
    { request: { src: BLOCKS, replication: 2 }, unsliced: FILE_BLOCKS },
  ],
  truncate: [
    { request: ({ size }) => ({ src: BLOCKS, newLength: (size - 1) * BLOCK_BYTES, clientName: 'c' }) },
    { request: { src: BLOCKS, newLength: BLOCK_BYTES, clientName: 'c' }, unsliced: FILE_BLOCKS },
  ],
  concat: [
    { request: (namespace) => ({ trg: largeFile(namespace, '/new/joined').src, srcs: [namespace.write().src] }) },
    { request: (namespace) => ({ trg: namespace.write().src, srcs: ['/new/joined'] }), unsliced: FILE_BLOCKS },
  ],
  rfsPublish: [
    { request: (namespace) => ({ ...largeFile(namespace), xAttrs: [], dst: '/new/published', mode: 1 }) },
    {
      request: (namespace) => ({ ...namespace.open(), xAttrs: [], dst: '/new/published', mode: 3 }),
      unsliced: FILE_BLOCKS,
    },
  ],
  rfsSwapBlocks: [
    {
      request: (namespace) => {
        const file = largeFile(namespace);
        return { ...file, copyId: largeFile(namespace, `/new/${file.fileId}.1`).fileId };
      },
      unsliced: FILE_BLOCKS,
    },
  ],

  mkdirs: [{ request: { src: '/wide/a/b', masked: MODE, createParent: true } }],
  createSymlink: [{ request: { link: '/wide/link', target: BLOCKS, dirPerm: MODE, createParent: false } }],
  getLinkTarget: [{ request: { path: '/wide/link' } }],
  setPermission: each(LIVE_PATHS, (src) => ({ src, permission: MODE })),
  setOwner: each(LIVE_PATHS, (src) => ({ src, username: 'new user', groupname: 'new group' })),
  setTimes: each(LIVE_PATHS, (src) => ({ src, mtime: 1, atime: 1 })),
  setQuota: [{ request: { path: '/history', namespaceQuota: 1e9, storagespaceQuota: 1e15 } }],
  setAcl: each(LIVE_PATHS, (src) => ({ src, aclSpec: [...ownAcl, ...aclSpec] })),
  modifyAclEntries: each(LIVE_PATHS, (src) => ({ src, aclSpec: [...aclSpec] })),
  getAclStatus: ofSrc,
  removeAclEntries: each(LIVE_PATHS, (src) => ({ src, aclSpec: [...aclSpec] })),
  removeDefaultAcl: each(LIVE_PATHS, (src) => ({ src })),
  removeAcl: each(LIVE_PATHS, (src) => ({ src })),
  setXAttr: each(LIVE_PATHS, (src) => ({ src, xAttr, flag: 3 })),
  getXAttrs: each(PATHS, (src) => ({ src, xAttrs: [] })),
  listXAttrs: ofSrc,
  removeXAttr: each(LIVE_PATHS, (src) => ({ src, xAttr })),
  setStoragePolicy: each(LIVE_PATHS, (src) => ({ src, policyName: 'COLD' })),
  getStoragePolicy: ofPath,
  satisfyStoragePolicy: each(LIVE_PATHS, (src) => ({ src })),
  unsetStoragePolicy: each(LIVE_PATHS, (src) => ({ src })),
  getStoragePolicies: plain,

  addErasureCodingPolicies: [{ request: { ecPolicies: [] } }],
  enableErasureCodingPolicy: [{ request: { ecPolicyName } }],
  setErasureCodingPolicy: [{ request: { src: '/wide', ecPolicyName } }],
  getErasureCodingPolicy: ofSrc,
  unsetErasureCodingPolicy: [{ request: { src: '/wide' } }],
  disableErasureCodingPolicy: [{ request: { ecPolicyName } }],
  removeErasureCodingPolicy: [{ request: { ecPolicyName }, refusal: 'HadoopIllegalArgumentException' }],
  getErasureCodingPolicies: plain,
  getErasureCodingCodecs: plain,
  getECTopologyResultForPolicies: [{ request: { policies: [] } }],

  createEncryptionZone: [{ request: (namespace) => ({ src: namespace.directory(), keyName: 'key' }) }],
  listEncryptionZones: [{ request: { id: 0 } }],
  listReencryptionStatus: [{ request: { id: 0 }, scans: 'the zones that were never re-encrypted' }],
  reencryptEncryptionZone: [{ request: { zone: '/homes/0', action: 2 } }],
  getEZForPath: ofSrc,
  getEnclosingRoot: each(PATHS, (filename) => ({ filename })),

  rename: [
    { request: { src: '/history/quiet', dst: '/history/moved' } },
    { request: { src: '/open', dst: '/new/open' } },
  ],
  rename2: [
    { request: { src: '/new/open', dst: '/open', overwriteDest: false } },
    { request: { src: '/history/grown', dst: '/new/grown', overwriteDest: false }, unsliced: SNAPSHOTTABLE },
    {
      request: { src: BLOCKS, dst: '/wide/blocks', overwriteDest: false },
      unsliced: `a truncated file in a snapshot: ${FILE_BLOCKS}`,
    },
  ],
  rfsListDeleted: [{ request: { src: '/history/shrunk' } }],
  rfsFindDeleted: [{ request: { src: '/open' }, scans: 'the retained deletions in other paths' }],
  rfsUndelete: [
    { request: (namespace) => deleted(namespace, namespace.write().src) },
    { request: { src: '/history/shrunk/0' }, unsliced: 'checks all encryption zones, which only superusers create' },
  ],
  delete: [
    { request: { src: '/history/moved', recursive: true }, user },
    { request: (namespace) => ({ src: largeFile(namespace, '/history/large').src, recursive: false }) },
    { request: { src: '/open', recursive: true } },
    { request: { src: '/new/grown', recursive: true }, unsliced: SNAPSHOTTABLE },
  ],
  rfsPurgeDeleted: each(['/open', '/history/large'], (src) => ({ src })).map((one) => ({
    ...one,
    scans: 'the retained deletions in other paths',
  })),
  getCurrentEditLogTxid: plain,
  getEditsFromTxid: [{ request: { txid: 1 } }],

  addCachePool: [{ request: { info: { poolName: 'new' } }, unsliced: 'counts the cache pools: 10,000' }],
  modifyCachePool: [{ request: { info: { poolName: 'new', mode: 0o700 } } }],
  addCacheDirective: [{ request: { info: { pool: 'pool1', path: '/wide' } } }],
  modifyCacheDirective: [{ request: (namespace) => ({ info: { ...newDirective(namespace), replication: 2 } }) }],
  removeCacheDirective: [{ request: newDirective }],
  listCachePools: [{ request: { prevPoolName: '' }, scans: DIRECTIVES }, { request: { prevPoolName: 'pool2' } }],
  listCacheDirectives: [
    { request: { prevId: 0, filter: {} } },
    { request: { prevId: 0, filter: { pool: 'pool2' } }, scans: 'the directives of other pools' },
  ],
  removeCachePool: [{ request: { poolName: 'pool0' }, unsliced: 'reads all cache directives: 100,000' }],

  getDelegationToken: [{ request: { renewer: '' } }],
  renewDelegationToken: [{ request: newToken }],
  cancelDelegationToken: [
    { request: newToken },
    { request: (namespace) => ({ ...newToken(namespace), rfsOwner: 'user0' }) },
  ],
  rfsListTokens: [{ request: {} }, { request: {}, user }],
  rfsListRevocations: [{ request: { sinceMs: 0 }, user, scans: 'the revocations' }],
  rfsCreateS3Key: [{ request: {}, user }],
  rfsListS3Keys: [{ request: {} }, { request: {}, user }],
  rfsGetS3Secret: [{ request: newS3Key }],
  rfsRevokeS3Key: [{ request: newS3Key }],

  getServerDefaults: plain,
  getDataEncryptionKey: plain,
  getHAServiceState: plain,
  msync: plain,
  getFsStats: plain,
  getFsReplicatedBlockStats: plain,
  getFsECBlockGroupStats: plain,
  getDatanodeReport: [{ request: { type: 1 } }],
  getDatanodeStorageReport: [{ request: { type: 1 } }],
  getSlowDatanodeReport: plain,
  setBalancerBandwidth: [{ request: { bandwidth: 1 } }],
  refreshNodes: plain,
  metaSave: [{ request: { filename: 'dump' }, scans: 'the block map' }],
  restoreFailedStorage: [{ request: { arg: 'check' } }],
  rollEdits: [{ request: {}, refusal: 'IOException' }],
  rollingUpgrade: [{ request: { action: 1 } }],
  upgradeStatus: plain,
  finalizeUpgrade: [{ request: {}, refusal: 'IOException' }],
  rfsGetTrial: plain,
  rfsFinalizeTrial: [{ request: {}, refusal: 'IOException' }],
  rfsCheckStorageReports: plain,
  rfsDeclareLost: [{ request: { name: 'dn' } }],

  // These calls need several nameservices to do their work.
  rfsFederationStatus: plain,
  rfsAddNameservice: [{ request: { address: '' }, refusal: 'HadoopIllegalArgumentException' }],
  rfsMove: [{ request: { kind: 1, path: '/wide', nameservice: 'ns2' }, refusal: 'HadoopIllegalArgumentException' }],
  rfsCancelMove: [{ request: { id: 1 }, refusal: 'HadoopIllegalArgumentException' }],
  rfsFollowAdvice: [{ request: { id: '' }, refusal: 'HadoopIllegalArgumentException' }],
  rfsRemoveNameservice: [{ request: { name: 'ns2' }, refusal: 'HadoopIllegalArgumentException' }],
  rfsRecoverFederation: [{ request: { isConfirmed: false }, refusal: 'HadoopIllegalArgumentException' }],

  setSafeMode: [{ request: { action: 2 } }],
  saveNamespace: plain,
};
