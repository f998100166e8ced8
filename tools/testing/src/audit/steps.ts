import type { MessageOf, protocols } from '@rfs/protocol/rpc';

type Methods = typeof protocols.client.methods;

/** One request whose lines in the audit log are compared with Apache's. */
export type AuditedRequest =
  | {
      /** The user that makes the call. `AUDIT_SUPERUSER_PLACEHOLDER` is the user that runs the namenode. */
      readonly user: string;
      readonly method: keyof Methods & string;
      readonly request: object;
      readonly callerContext?: string;
    }
  | {
      readonly verb: 'GET' | 'PUT' | 'POST' | 'DELETE';
      /** Path and query on the HTTP port. `AUDIT_SUPERUSER_PLACEHOLDER` in it stands for the user that runs the namenode. */
      readonly url: string;
    };

export const AUDIT_SUPERUSER_PLACEHOLDER = 'SUPERUSER';

function call<Name extends keyof Methods & string>(
  method: Name,
  request: MessageOf<Methods[Name]['request']>,
  user = AUDIT_SUPERUSER_PLACEHOLDER,
): AuditedRequest {
  return { user, method, request };
}

function web(
  verb: 'GET' | 'PUT' | 'POST' | 'DELETE',
  path: string,
  operation: string,
  user = AUDIT_SUPERUSER_PLACEHOLDER,
): AuditedRequest {
  return { verb, url: `/webhdfs/v1${path}?user.name=${user}&op=${operation}` };
}

const startAfter = new Uint8Array(0);
const directoryMode = { perm: 0o755 };
const openMode = { perm: 0o777 };
const clientName = 'audit';
const acl = [{ type: 0, scope: 0, permissions: 7, name: 'ann' }] as const;
const xAttr = { namespace: 0, name: 'x', value: Uint8Array.of(1) } as const;
/** FSConstants.QUOTA_DONT_SET and QUOTA_RESET. */
const [KEEP_QUOTA, NO_QUOTA] = [2 ** 63 - 1, -1];

function makeFile(src: string): AuditedRequest[] {
  return [
    call('create', {
      src,
      masked: { perm: 0o644 },
      clientName,
      createFlag: 1,
      createParent: true,
      replication: 1,
      blockSize: 1024 * 1024,
      cryptoProtocolVersion: [],
    }),
    call('complete', { src, clientName }),
  ];
}

/** Requests of every kind that Apache's namenode writes to its audit log, and some that it leaves out. */
export const AUDITED_REQUESTS: readonly AuditedRequest[] = [
  call('mkdirs', { src: '/a/b', masked: directoryMode, createParent: true }),
  call('mkdirs', { src: '/open', masked: openMode, createParent: true }),
  call('setPermission', { src: '/open', permission: { perm: 0o1777 } }),
  call('mkdirs', { src: '/a/odd é\t"name"', masked: directoryMode, createParent: true }),
  call('mkdirs', { src: '/refused', masked: directoryMode, createParent: true }, 'ann'),
  call('mkdirs', { src: '/a/b/c/d', masked: directoryMode, createParent: false }),
  ...makeFile('/a/f'),
  ...makeFile('/a/g'),
  { ...call('getFileInfo', { src: '/a/f' }), callerContext: 'job_1,task "2"' },
  call('getFileInfo', { src: '/missing' }),
  call('getFileInfo', { src: '/a/f/below' }, 'ann'),
  call('getFileLinkInfo', { src: '/a/f' }),
  call('getLocatedFileInfo', { src: '/a/f', needBlockToken: false }),
  call('getLocatedFileInfo', { src: '/a/f', needBlockToken: true }),
  call('getBlockLocations', { src: '/a/f', offset: 0, length: 10 }),
  call('getBlockLocations', { src: '/missing', offset: 0, length: 10 }),
  call('getListing', { src: '/a', startAfter, needLocation: false }),
  call('getListing', { src: '/missing', startAfter, needLocation: false }),
  call('getBatchedListing', { paths: ['/a', '/missing', '/open'], startAfter, needLocation: false }),
  call('isFileClosed', { src: '/a/f' }),
  call('checkAccess', { path: '/a/f', mode: 2 }, 'ann'),
  call('checkAccess', { path: '/a/f', mode: 4 }, 'ann'),
  call('getContentSummary', { path: '/a' }),
  call('getQuotaUsage', { path: '/a' }),
  call('getPreferredBlockSize', { filename: '/a/f' }),
  call('setPermission', { src: '/a/b', permission: { perm: 0o700 } }),
  call('setPermission', { src: '/a/b', permission: openMode }, 'ann'),
  call('getListing', { src: '/a/b', startAfter, needLocation: false }, 'ann'),
  call('getBatchedListing', { paths: ['/a', '/a/b'], startAfter, needLocation: false }, 'ann'),
  call('setOwner', { src: '/a/b', username: 'ann', groupname: 'staff' }),
  call('setOwner', { src: '/a/b', username: 'bob' }, 'ann'),
  call('setTimes', { src: '/a/f', mtime: 1000, atime: 2000 }),
  call('setReplication', { src: '/a/f', replication: 1 }),
  call('setReplication', { src: '/a', replication: 1 }),
  call('setQuota', { path: '/a', namespaceQuota: 100, storagespaceQuota: KEEP_QUOTA }),
  call('setQuota', { path: '/a', namespaceQuota: KEEP_QUOTA, storagespaceQuota: 2 ** 40 }),
  call('setQuota', { path: '/a', namespaceQuota: NO_QUOTA, storagespaceQuota: KEEP_QUOTA }),
  call('setQuota', { path: '/a', namespaceQuota: KEEP_QUOTA, storagespaceQuota: NO_QUOTA }),
  call('setQuota', { path: '/a', namespaceQuota: 5, storagespaceQuota: KEEP_QUOTA }, 'ann'),
  call('setStoragePolicy', { src: '/a/f', policyName: 'COLD' }),
  call('getStoragePolicy', { path: '/a/f' }),
  call('unsetStoragePolicy', { src: '/a/f' }),
  call('setAcl', {
    src: '/a/f',
    aclSpec: [
      ...acl,
      { type: 0, scope: 0, permissions: 6 },
      { type: 1, scope: 0, permissions: 4 },
      { type: 3, scope: 0, permissions: 4 },
    ],
  }),
  call('modifyAclEntries', { src: '/a/f', aclSpec: [...acl] }),
  call('getAclStatus', { src: '/a/f' }),
  call('removeAclEntries', { src: '/a/f', aclSpec: [...acl] }),
  call('removeDefaultAcl', { src: '/a/f' }),
  call('removeAcl', { src: '/a/f' }),
  call('removeAcl', { src: '/a/f' }, 'ann'),
  call('setXAttr', { src: '/a/f', xAttr, flag: 1 }),
  call('getXAttrs', { src: '/a/f', xAttrs: [] }),
  call('listXAttrs', { src: '/a/f' }),
  call('removeXAttr', { src: '/a/f', xAttr }),
  call('append', { src: '/a/f', clientName, flag: 1 }),
  call('complete', { src: '/a/f', clientName }),
  call('truncate', { src: '/a/f', newLength: 0, clientName }),
  call('concat', { trg: '/a/f', srcs: ['/missing'] }),
  call('rename', { src: '/a/f', dst: '/a/h' }),
  call('rename', { src: '/a/h', dst: '/open' }),
  call('rename', { src: '/missing', dst: '/open' }),
  call('rename', { src: '/open/h', dst: '/a/h' }, 'ann'),
  call('rename2', { src: '/open/h', dst: '/a/f', overwriteDest: false }),
  call('rename2', { src: '/a/f', dst: '/a/g', overwriteDest: true }),
  call('rename2', { src: '/a/g', dst: '/open/g', overwriteDest: false, moveToTrash: true }),
  call('rename2', { src: '/open/g', dst: '/a/g', overwriteDest: true, moveToTrash: true }),
  call('rename2', { src: '/a/g', dst: '/open/g', overwriteDest: false }, 'ann'),
  call('delete', { src: '/missing', recursive: true }),
  call('delete', { src: '/a/g', recursive: true }, 'ann'),
  call('allowSnapshot', { snapshotRoot: '/a' }),
  call('allowSnapshot', { snapshotRoot: '/a' }, 'ann'),
  call('createSnapshot', { snapshotRoot: '/a', snapshotName: 's1' }),
  call('createSnapshot', { snapshotRoot: '/a', snapshotName: 's3' }, 'ann'),
  call('renameSnapshot', { snapshotRoot: '/a', snapshotOldName: 's1', snapshotNewName: 's2' }),
  call('getSnapshottableDirListing', {}),
  call('getSnapshotListing', { snapshotRoot: '/a' }),
  call('getSnapshotDiffReport', { snapshotRoot: '/a', fromSnapshot: 's2', toSnapshot: '' }),
  call('getSnapshotDiffReportListing', {
    snapshotRoot: '/a',
    fromSnapshot: 's2',
    toSnapshot: '',
    cursor: { startPath: new Uint8Array(0), index: -1 },
  }),
  call('deleteSnapshot', { snapshotRoot: '/a', snapshotName: 's2' }, 'ann'),
  call('deleteSnapshot', { snapshotRoot: '/a', snapshotName: 's2' }),
  call('disallowSnapshot', { snapshotRoot: '/a' }),
  call('getFsStats', {}),
  call('getServerDefaults', {}),
  call('msync', {}),
  call('renewLease', { clientName, namespaces: [] }),
  call('getDatanodeReport', { type: 1 }),
  call('getDatanodeReport', { type: 1 }, 'ann'),
  call('getDatanodeStorageReport', { type: 1 }),
  call('getSlowDatanodeReport', {}),
  call('listOpenFiles', { id: 0, types: [1], path: '/' }),
  call('listOpenFiles', { id: 0, types: [1], path: '/' }, 'ann'),
  call('listCorruptFileBlocks', { path: '/' }),
  call('setSafeMode', { action: 3, checked: false }),
  call('setSafeMode', { action: 2, checked: false }),
  call('mkdirs', { src: '/safe', masked: directoryMode, createParent: true }),
  call('saveNamespace', {}),
  call('setSafeMode', { action: 1, checked: false }),
  call('setSafeMode', { action: 1, checked: false }, 'ann'),
  call('restoreFailedStorage', { arg: 'check' }),
  call('refreshNodes', {}),
  call('setBalancerBandwidth', { bandwidth: 10_000_000 }),
  call('metaSave', { filename: 'audit.txt' }),
  call('metaSave', { filename: 'audit.txt' }, 'ann'),
  call('rollingUpgrade', { action: 1 }),
  call('getEZForPath', { src: '/a' }),
  call('listEncryptionZones', { id: 0 }),
  call('getErasureCodingPolicies', {}),
  call('getErasureCodingPolicy', { src: '/a' }),
  call('listCachePools', { prevPoolName: '' }),
  web('PUT', '/web', 'MKDIRS'),
  web('PUT', '/refused', 'MKDIRS', 'ann'),
  web('GET', '/a', 'LISTSTATUS'),
  web('GET', '/a/g', 'GETFILESTATUS'),
  web('GET', '/missing', 'GETFILESTATUS'),
  web('GET', '/a', 'GETCONTENTSUMMARY'),
  web('GET', '/a/g', 'OPEN&noredirect=true'),
  web('GET', '/a/g', 'GETFILECHECKSUM&noredirect=true'),
  web('GET', '/a/g', 'GET_BLOCK_LOCATIONS'),
  web('PUT', '/web/new', 'CREATE&noredirect=true'),
  web('PUT', '/web', 'SETPERMISSION&permission=711'),
  web('PUT', '/web', 'SETOWNER&owner=bob', 'ann'),
  web('PUT', '/web', 'RENAME&destination=/web2'),
  web('GET', '/web2', 'GETHOMEDIRECTORY'),
  web('GET', '/web2', 'GETACLSTATUS&doas=ann'),
  web('DELETE', '/web2', 'DELETE&recursive=true'),
  { verb: 'GET', url: '/fsck?ugi=SUPERUSER&path=%2Fa' },
  call('delete', { src: '/a', recursive: true }),
  call('delete', { src: '/open', recursive: true }),
];
