import { FailureError, isFailure } from '@rfs/base/failure';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { type AccessResult, captureAccessResult, stringifyAllFields } from './access-result.fixture.js';
import {
  type AuthzCase,
  type AuthzCases,
  createAuthzCaseBuilders,
  EXEMPT_ADMIN_ONLY,
  EXEMPT_NO_FILE_ACCESS,
} from './case.fixture.js';
import {
  AUTHZ_CACHE_POOL_NAME,
  AUTHZ_EC_POLICY_NAME,
  AUTHZ_TEST_USER,
  type AuthzHarness,
  callExpectingSuccess,
} from './harness.fixture.js';
import {
  createFileRequest,
  KNOWN_FILE_NAME,
  KNOWN_LEASE_HOLDER,
  KNOWN_OPEN_FILE_NAME,
  KNOWN_SNAPSHOT_NAME,
  KNOWN_SUBDIRECTORY_NAME,
  KNOWN_SYMLINK_NAME,
  type ProtectedTree,
  SAMPLE_XATTR_NAME,
  UNSNAPSHOTTED_FILE_NAME,
} from './tree.fixture.js';

/** Every call of the matrix has this CallerContext, and its denial must show it in the audit log. */
export const AUTHZ_CALLER_CONTEXT = 'authorization-matrix';
const NO_BYTES = new Uint8Array(0);
const FROM_START = { startAfter: NO_BYTES, needLocation: true };
const ACL = [{ type: 0, scope: 0, permissions: 7, name: 'accomplice' }] as const;
const BASE_ACL = ([0, 1, 3] as const).map((type) => ({ type, scope: 0, permissions: 7 }) as const);
const clientName = KNOWN_LEASE_HOLDER;

type Call = { [M in ClientMethod]: readonly [M, RequestOf<M>] }[ClientMethod];

async function send({ user: { rpc } }: AuthzHarness, [method, request]: Call): Promise<AccessResult> {
  const answer = await callAsync(rpc, protocols.client, method, request as never, {
    callerContext: AUTHZ_CALLER_CONTEXT,
  });
  if (isFailure(answer))
    return {
      outcome: answer.code === 'AccessControlException' ? 'denied' : stringifyAllFields(answer),
      text: answer.message,
    };
  const text = stringifyAllFields(answer);
  // getBatchedListing has the refusal in its response.
  return { outcome: text.includes('.AccessControlException') ? 'denied' : 'done', text };
}

const { read, change, filtered } = createAuthzCaseBuilders(send);
const file = ({ dir }: ProtectedTree): string => `${dir}/${KNOWN_FILE_NAME}`;
const second = ({ dir }: ProtectedTree): string => `${dir}/${UNSNAPSHOTTED_FILE_NAME}`;
const sub = ({ dir }: ProtectedTree): string => `${dir}/${KNOWN_SUBDIRECTORY_NAME}`;
const opened = ({ dir, open }: ProtectedTree) => ({ src: `${dir}/${KNOWN_OPEN_FILE_NAME}`, fileId: open.fileId });
const diff = ({ dir }: ProtectedTree) => ({ snapshotRoot: dir, fromSnapshot: KNOWN_SNAPSHOT_NAME, toSnapshot: '' });
const isDenial = (error: Error): boolean =>
  error instanceof FailureError && error.failure.code === 'AccessControlException';

/** A call of a file's writer, with the writer's client name. Others are refused as if they had no lease, so only its effect is checked. */
function asWriter(make: (tree: ProtectedTree) => Call): AuthzCase {
  return { ...filtered(make), changes: true };
}

function underPolicies(row: AuthzCase): AuthzCase {
  return { ...row, needsPolicies: true };
}

/** Stages a file where the user may, and makes it the content of the protected file. */
async function publish({ user }: AuthzHarness, tree: ProtectedTree): Promise<string> {
  const stream = await user.dfs.create(`${tree.out}/staged`);
  const target = file(tree);
  return stream
    .publish({ target, mode: 'REPLACE_CONTENT' })
    .finally(() => user.dfs.delete(`${tree.out}/staged`, false));
}

/** The superuser obtains the new generation stamp, so that only the second step depends on the user under test. */
async function updatePipeline(harness: AuthzHarness, { open: { block } }: ProtectedTree): Promise<AccessResult> {
  const stamped = await callExpectingSuccess(harness.admin, 'updateBlockForPipeline', { block: block.b, clientName });
  const nodes = { newNodes: block.locs.map(({ id }) => id), storageIDs: block.storageIDs };
  return send(harness, ['updatePipeline', { clientName, oldBlock: block.b, newBlock: stamped.block.b, ...nodes }]);
}

/** Reads every file that the user can find by listing, hidden ones too. */
async function readAll({ user: { dfs } }: AuthzHarness, { dir }: ProtectedTree): Promise<AccessResult> {
  const found: unknown[] = [];
  const pending = [dir];
  const visit = async (path: string): Promise<void> => {
    for await (const status of dfs.list(path)) {
      found.push(status);
      if (status.kind === 'directory') pending.push(status.path);
      if (status.kind === 'file' && status.lengthBytes > 0)
        found.push(await captureAccessResult(contentOf(status.path), isDenial));
    }
  };
  const contentOf = async (path: string): Promise<Uint8Array> => {
    const input = await dfs.open(path);
    const bytes = Buffer.alloc(input.lengthBytes);
    await input.read(0, bytes);
    return bytes;
  };
  for (const path of pending) found.push(await captureAccessResult(visit(path), isDenial));
  return { outcome: 'done', text: stringifyAllFields(found) };
}

function all<Name extends ClientMethod>(reason: string, ...names: Name[]): Record<Name, string> {
  return Object.fromEntries(names.map((name) => [name, reason])) as Record<Name, string>;
}

/** ClientProtocol. The compiler requires an entry for each method. */
export const RPC_AUTHZ_CASES: AuthzCases<ClientMethod> = {
  getBlockLocations: read('file', (t) => ['getBlockLocations', { src: file(t), offset: 0, length: 9 }], 'blockToken'),
  getLocatedFileInfo: read(
    'status',
    (t) => ['getLocatedFileInfo', { src: file(t), needBlockToken: true }],
    'blockToken',
  ),
  getXAttrs: read('file', (t) => ['getXAttrs', { src: file(t), xAttrs: [] }], 'attribute'),
  listXAttrs: read('status', (t) => ['listXAttrs', { src: file(t) }]),
  checkAccess: read('file', (t) => ['checkAccess', { path: file(t), mode: 4 }]),
  getStoragePolicy: read('file', (t) => ['getStoragePolicy', { path: file(t) }]),
  getEZForPath: read('file', (t) => ['getEZForPath', { src: file(t) }]),
  getErasureCodingPolicy: read('file', (t) => ['getErasureCodingPolicy', { src: file(t) }]),
  getEnclosingRoot: read('status', (t) => ['getEnclosingRoot', { filename: file(t) }]),
  getFileInfo: read('status', (t) => ['getFileInfo', { src: file(t) }]),
  getFileLinkInfo: read('status', (t) => ['getFileLinkInfo', { src: `${t.dir}/${KNOWN_SYMLINK_NAME}` }], 'linkTarget'),
  getLinkTarget: read('status', (t) => ['getLinkTarget', { path: `${t.dir}/${KNOWN_SYMLINK_NAME}` }], 'linkTarget'),
  getAclStatus: read('status', (t) => ['getAclStatus', { src: file(t) }], 'aclName'),
  getPreferredBlockSize: read('status', (t) => ['getPreferredBlockSize', { filename: file(t) }]),
  isFileClosed: read('status', (t) => ['isFileClosed', { src: file(t) }]),
  getListing: read('directory', (t) => ['getListing', { src: t.dir, ...FROM_START }], 'name'),
  getBatchedListing: read('directory', (t) => ['getBatchedListing', { paths: [t.dir], ...FROM_START }], 'name'),
  getContentSummary: read('directory', (t) => ['getContentSummary', { path: t.dir }]),
  getQuotaUsage: read('directory', (t) => ['getQuotaUsage', { path: t.dir }]),
  getSnapshotListing: read('directory', (t) => ['getSnapshotListing', { snapshotRoot: t.dir }]),
  getSnapshotDiffReport: read('directory', (t) => ['getSnapshotDiffReport', diff(t)], 'partEtag'),
  getSnapshotDiffReportListing: read('directory', (t) => ['getSnapshotDiffReportListing', diff(t)], 'name'),
  rfsGetEntry: read(
    'status',
    (t) => ['rfsGetEntry', { src: file(t), query: { xattrNames: [SAMPLE_XATTR_NAME.name] } }],
    'attribute',
  ),
  rfsListEntries: read(
    'directory',
    (t) => [
      'rfsListEntries',
      { src: t.dir, range: { query: { xattrNames: [SAMPLE_XATTR_NAME.name] }, prefix: '', from: '', limit: 99 } },
    ],
    'attribute',
  ),
  rfsIsInMirrorTarget: read('status', (t) => ['rfsIsInMirrorTarget', { src: file(t) }]),
  rfsListDeleted: read('directory', (t) => ['rfsListDeleted', { src: t.dir }], 'deletedName'),
  getSnapshottableDirListing: filtered(() => ['getSnapshottableDirListing', {}]),
  listCacheDirectives: filtered(() => ['listCacheDirectives', { prevId: 0, filter: {} }]),

  create: change('file', (t) => ['create', createFileRequest(file(t))]),
  append: change('file', (t) => ['append', { src: file(t), clientName }]),
  truncate: change('file', (t) => ['truncate', { src: file(t), newLength: 0, clientName }]),
  concat: change('file', (t) => ['concat', { trg: file(t), srcs: [second(t)] }]),
  recoverLease: change('directory', (t) => ['recoverLease', { src: opened(t).src, clientName }]),
  setReplication: change('file', (t) => ['setReplication', { src: file(t), replication: 2 }]),
  setTimes: change('file', (t) => ['setTimes', { src: file(t), mtime: 1, atime: 1 }]),
  setStoragePolicy: change('file', (t) => ['setStoragePolicy', { src: file(t), policyName: 'COLD' }]),
  unsetStoragePolicy: change('file', (t) => ['unsetStoragePolicy', { src: file(t) }]),
  satisfyStoragePolicy: change('file', (t) => ['satisfyStoragePolicy', { src: file(t) }]),
  setXAttr: change('file', (t) => [
    'setXAttr',
    { src: file(t), xAttr: { ...SAMPLE_XATTR_NAME, value: NO_BYTES }, flag: 3 },
  ]),
  removeXAttr: change('file', (t) => ['removeXAttr', { src: file(t), xAttr: SAMPLE_XATTR_NAME }]),
  rename: change('file', (t) => ['rename', { src: second(t), dst: t.out }]),
  rename2: change('file', (t) => ['rename2', { src: second(t), dst: `${t.out}/f`, overwriteDest: false }]),
  rfsPublish: {
    needs: 'file',
    changes: true,
    run: (harness, tree) => captureAccessResult(publish(harness, tree), isDenial),
  },
  setPermission: change('status', (t) => ['setPermission', { src: file(t), permission: { perm: 0o707 } }]),
  setOwner: change('status', (t) => ['setOwner', { src: file(t), username: AUTHZ_TEST_USER }]),
  modifyAclEntries: change('status', (t) => ['modifyAclEntries', { src: file(t), aclSpec: [...ACL] }]),
  removeAclEntries: change('status', (t) => ['removeAclEntries', { src: file(t), aclSpec: [...ACL] }]),
  setAcl: change('status', (t) => ['setAcl', { src: file(t), aclSpec: BASE_ACL }]),
  removeAcl: change('status', (t) => ['removeAcl', { src: file(t) }]),
  removeDefaultAcl: change('status', (t) => ['removeDefaultAcl', { src: sub(t) }]),
  mkdirs: change('directory', (t) => ['mkdirs', { src: `${t.dir}/a/b`, masked: { perm: 0o755 }, createParent: true }]),
  delete: change('directory', (t) => ['delete', { src: sub(t), recursive: true }]),
  createSymlink: change('directory', (t) => [
    'createSymlink',
    { target: '/', link: `${t.dir}/new`, dirPerm: { perm: 0o755 }, createParent: false },
  ]),
  setErasureCodingPolicy: change('directory', (t) => [
    'setErasureCodingPolicy',
    { src: sub(t), ecPolicyName: AUTHZ_EC_POLICY_NAME },
  ]),
  unsetErasureCodingPolicy: change('directory', (t) => ['unsetErasureCodingPolicy', { src: sub(t) }]),
  createSnapshot: change('directory', (t) => ['createSnapshot', { snapshotRoot: t.dir, snapshotName: 'new' }]),
  deleteSnapshot: change('directory', (t) => [
    'deleteSnapshot',
    { snapshotRoot: t.dir, snapshotName: KNOWN_SNAPSHOT_NAME },
  ]),
  renameSnapshot: change('directory', (t) => [
    'renameSnapshot',
    { snapshotRoot: t.dir, snapshotOldName: KNOWN_SNAPSHOT_NAME, snapshotNewName: 'new' },
  ]),
  rfsUndelete: change('directory', (t) => ['rfsUndelete', { src: t.restored, fileId: t.deletedId }]),
  // As in HDFS, the rights on the cache pool decide. Only policies also require read access to the path.
  addCacheDirective: underPolicies(
    change('file', (t) => ['addCacheDirective', { info: { path: file(t), pool: AUTHZ_CACHE_POOL_NAME } }]),
  ),
  modifyCacheDirective: underPolicies(
    change('file', (t) => ['modifyCacheDirective', { info: { id: t.directiveId, replication: 2 } }]),
  ),
  removeCacheDirective: EXEMPT_NO_FILE_ACCESS,

  addBlock: asWriter((t) => ['addBlock', { ...opened(t), clientName, excludeNodes: [], favoredNodes: [], flags: [] }]),
  abandonBlock: asWriter((t) => ['abandonBlock', { ...opened(t), holder: clientName, b: t.open.block.b }]),
  complete: asWriter((t) => ['complete', { ...opened(t), clientName, last: t.open.block.b }]),
  fsync: asWriter((t) => ['fsync', { ...opened(t), client: clientName, lastBlockLength: 1 }]),
  updateBlockForPipeline: asWriter((t) => ['updateBlockForPipeline', { block: t.open.block.b, clientName }]),
  getAdditionalDatanode: asWriter((t) => [
    'getAdditionalDatanode',
    {
      ...{ ...opened(t), clientName, blk: t.open.block.b, numAdditionalNodes: 1 },
      ...{ existings: [], excludes: [], existingStorageUuids: [] },
    },
  ]),
  updatePipeline: { needs: undefined, changes: true, run: updatePipeline },
  reportBadBlocks: asWriter((t) => ['reportBadBlocks', { blocks: [t.open.block] }]),

  ...all(
    EXEMPT_NO_FILE_ACCESS,
    'getServerDefaults',
    'getStoragePolicies',
    'renewLease',
    'getFsStats',
    'getFsReplicatedBlockStats',
  ),
  ...all(
    EXEMPT_NO_FILE_ACCESS,
    'getFsECBlockGroupStats',
    'upgradeStatus',
    'listCachePools',
    'getDataEncryptionKey',
    'msync',
  ),
  ...all(
    EXEMPT_NO_FILE_ACCESS,
    'getDelegationToken',
    'renewDelegationToken',
    'cancelDelegationToken',
    'getHAServiceState',
  ),
  ...all(
    EXEMPT_NO_FILE_ACCESS,
    'getErasureCodingPolicies',
    'getErasureCodingCodecs',
    'getSlowDatanodeReport',
    'rfsGetTrial',
  ),
  ...all(
    EXEMPT_NO_FILE_ACCESS,
    'rfsListTokens',
    'rfsListRevocations',
    'rfsCreateS3Key',
    'rfsListS3Keys',
    'rfsRevokeS3Key',
  ),
  ...all(EXEMPT_NO_FILE_ACCESS, 'rfsFederationStatus', 'rfsCheckStorageReports'),
  ...all(
    EXEMPT_ADMIN_ONLY,
    'getDatanodeReport',
    'getDatanodeStorageReport',
    'setSafeMode',
    'saveNamespace',
    'rollEdits',
  ),
  ...all(EXEMPT_ADMIN_ONLY, 'restoreFailedStorage', 'refreshNodes', 'finalizeUpgrade', 'rollingUpgrade', 'metaSave'),
  ...all(EXEMPT_ADMIN_ONLY, 'listCorruptFileBlocks', 'addCachePool', 'modifyCachePool', 'removeCachePool', 'setQuota'),
  ...all(EXEMPT_ADMIN_ONLY, 'setBalancerBandwidth', 'allowSnapshot', 'disallowSnapshot', 'createEncryptionZone'),
  ...all(
    EXEMPT_ADMIN_ONLY,
    'listEncryptionZones',
    'reencryptEncryptionZone',
    'listReencryptionStatus',
    'listOpenFiles',
  ),
  ...all(EXEMPT_ADMIN_ONLY, 'getECTopologyResultForPolicies', 'addErasureCodingPolicies', 'removeErasureCodingPolicy'),
  ...all(EXEMPT_ADMIN_ONLY, 'enableErasureCodingPolicy', 'disableErasureCodingPolicy', 'getCurrentEditLogTxid'),
  ...all(
    EXEMPT_ADMIN_ONLY,
    'getEditsFromTxid',
    'rfsSwapBlocks',
    'rfsFinalizeTrial',
    'rfsDeclareLost',
    'rfsFindDeleted',
    'rfsPurgeDeleted',
  ),
  ...all(EXEMPT_ADMIN_ONLY, 'rfsGetS3Secret', 'rfsAddNameservice', 'rfsMove', 'rfsRemoveNameservice', 'rfsCancelMove'),
  ...all(EXEMPT_ADMIN_ONLY, 'rfsRecoverFederation', 'rfsFollowAdvice', 'rfsAdoptReplicas'),
};

/** Other forms of some calls, which take other paths through the namenode. */
export const RPC_VARIANT_AUTHZ_CASES: AuthzCases = {
  'getContentSummary from above': filtered((t) => ['getContentSummary', { path: t.parent }]),
  'reading all that a listing finds': { needs: undefined, changes: false, shows: 'content', run: readAll },
};
