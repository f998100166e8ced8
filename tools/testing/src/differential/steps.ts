import type { MessageOf, protocols } from '@rfs/protocol/rpc';
import * as fc from 'fast-check';

type Methods = typeof protocols.client.methods;

/** One call of ClientProtocol. "@" in strings stands for the directory of the run. */
export interface DifferentialCall {
  /** The user that makes the call. `SUPERUSER_PLACEHOLDER` is the user that runs the namenodes. */
  readonly user: string;
  readonly name: keyof Methods & string;
  readonly request: object;
}

export const SUPERUSER_PLACEHOLDER = '';
const USERS = [SUPERUSER_PLACEHOLDER, SUPERUSER_PLACEHOLDER, 'ann', 'bob'];
const GROUPS = ['ann', 'staff', 'supergroup'];

function call<Name extends keyof Methods & string>(
  name: Name,
  request: {
    [Field in keyof MessageOf<Methods[Name]['request']>]: fc.Arbitrary<MessageOf<Methods[Name]['request']>[Field]>;
  },
): fc.Arbitrary<DifferentialCall> {
  return fc.record({ user: fc.constantFrom(...USERS), name: fc.constant(name), request: fc.record(request) });
}

/** Only a few names, so that calls affect each other’s files. */
const name = fc.constantFrom('a', 'b', 'c');
const plainPath = fc.array(name, { maxLength: 3 }).map((parts) => ['@', ...parts].join('/'));
/** Unusual values for a name; some are invalid. */
const oddName = fc.constantFrom(
  'ü',
  '漢字',
  'a b',
  'a%20b',
  'a:b',
  '..',
  '.',
  '',
  '.snapshot',
  '.reserved',
  'a\\b',
  'n'.repeat(255),
  'n'.repeat(256),
);
/**
 * None of these paths may stand for the root: parallel runs and other users of the namenodes have their files below it.
 */
const oddPath = fc.oneof(
  fc.tuple(plainPath, oddName).map((parts) => parts.join('/')),
  fc.tuple(plainPath, oddName, name).map((parts) => parts.join('/')),
  plainPath.map((text) => `/.reserved/raw${text}`),
  fc.constantFrom('', 'a', '/.reserved', '/.reserved/.inodes', '/.reserved/a', '/.reserved/.inodes/1'),
);
const path = fc.oneof({ weight: 24, arbitrary: plainPath }, { weight: 1, arbitrary: oddPath });
const snapshotName = fc.constantFrom('s1', 's2');
/** Usually the same directory, so that it gets several snapshots with changes between them. */
const snapshotRoot = fc.oneof({ weight: 2, arbitrary: fc.constant('@') }, { weight: 1, arbitrary: path });
/** Sometimes a path in a snapshot. */
const anyPath = fc.oneof(
  { weight: 9, arbitrary: path },
  {
    weight: 1,
    arbitrary: fc
      .tuple(snapshotRoot, snapshotName, name)
      .map(([root, snapshot, below]) => `${root}/.snapshot/${snapshot}/${below}`),
  },
);
const permission = fc.constantFrom(0o755, 0o700, 0o777, 0o1777, 0o640, 0o000).map((perm) => ({ perm }));
const yes = fc.boolean();
/** The mode before the client’s umask is applied. */
const unmasked = fc.option(permission, { nil: undefined });
const clientName = fc.constantFrom('one@', 'one@', 'one@', 'two@');
const quota = fc.constantFrom(-1, 1, 3, 6, 2 ** 63 - 1, 0, -2);

const aclEntry = fc.record({
  type: fc.constantFrom(0, 1, 2, 3),
  scope: fc.constantFrom(0, 0, 1),
  permissions: fc.constantFrom(0, 4, 5, 7),
  name: fc.constantFrom(undefined, 'ann', 'bob', 'staff'),
});
const aclSpec = fc.array(aclEntry, { minLength: 1, maxLength: 5 });
const attribute = fc.record({
  namespace: fc.constantFrom(0, 0, 0, 1, 2, 3, 4),
  name: fc.constantFrom('x', 'x', 'y', 'y', '', 'ü', 'n'.repeat(300)),
  value: fc.constantFrom(undefined, new Uint8Array(0), Uint8Array.of(1, 2), new Uint8Array(16_384)),
});
const CREATE = 1;
const OVERWRITE = 2;

/** Any call that reads or changes the tree and needs no datanode. */
export const arbitraryNamespaceCall: fc.Arbitrary<DifferentialCall> = fc.oneof(
  { weight: 6, arbitrary: call('mkdirs', { src: path, masked: permission, createParent: yes, unmasked }) },
  {
    weight: 6,
    arbitrary: call('create', {
      src: path,
      masked: permission,
      unmasked,
      clientName: clientName,
      createFlag: fc.constantFrom(CREATE, CREATE | OVERWRITE, OVERWRITE),
      createParent: yes,
      replication: fc.constantFrom(1, 3),
      blockSize: fc.constantFrom(1024, 1024 * 1024),
      cryptoProtocolVersion: fc.constant([]),
    }),
  },
  { weight: 4, arbitrary: call('complete', { src: path, clientName: clientName }) },
  { weight: 3, arbitrary: call('delete', { src: anyPath, recursive: yes }) },
  { weight: 3, arbitrary: call('rename', { src: anyPath, dst: anyPath }) },
  { weight: 4, arbitrary: call('rename2', { src: anyPath, dst: anyPath, overwriteDest: yes }) },
  { weight: 2, arbitrary: call('setPermission', { src: anyPath, permission }) },
  {
    weight: 2,
    arbitrary: call('setOwner', {
      src: anyPath,
      username: fc.constantFrom(undefined, 'ann', 'bob'),
      groupname: fc.constantFrom(undefined, ...GROUPS),
    }),
  },
  {
    weight: 1,
    arbitrary: call('setTimes', { src: path, mtime: fc.constantFrom(-1, 5), atime: fc.constantFrom(-1, 7) }),
  },
  { weight: 1, arbitrary: call('setReplication', { src: path, replication: fc.constantFrom(0, 1, 2, 1000) }) },
  {
    weight: 2,
    arbitrary: call('setQuota', {
      path,
      namespaceQuota: quota,
      storagespaceQuota: quota,
      storageType: fc.constantFrom(undefined, undefined, undefined, 1, 2),
    }),
  },
  {
    weight: 1,
    arbitrary: call('setStoragePolicy', { src: path, policyName: fc.constantFrom('HOT', 'COLD', 'ALL_SSD', 'NONE') }),
  },
  { weight: 1, arbitrary: call('unsetStoragePolicy', { src: path }) },
  { weight: 1, arbitrary: call('concat', { trg: path, srcs: fc.array(path, { maxLength: 2 }) }) },
  { weight: 2, arbitrary: call('modifyAclEntries', { src: anyPath, aclSpec }) },
  { weight: 2, arbitrary: call('setAcl', { src: path, aclSpec }) },
  { weight: 1, arbitrary: call('removeAclEntries', { src: path, aclSpec }) },
  { weight: 1, arbitrary: call('removeDefaultAcl', { src: path }) },
  { weight: 1, arbitrary: call('removeAcl', { src: path }) },
  { weight: 2, arbitrary: call('setXAttr', { src: path, xAttr: attribute, flag: fc.constantFrom(1, 2, 3) }) },
  { weight: 1, arbitrary: call('removeXAttr', { src: path, xAttr: attribute }) },
  { weight: 2, arbitrary: call('allowSnapshot', { snapshotRoot }) },
  { weight: 1, arbitrary: call('disallowSnapshot', { snapshotRoot }) },
  { weight: 3, arbitrary: call('createSnapshot', { snapshotRoot, snapshotName }) },
  { weight: 1, arbitrary: call('deleteSnapshot', { snapshotRoot, snapshotName }) },
  {
    weight: 1,
    arbitrary: call('renameSnapshot', {
      snapshotRoot,
      snapshotOldName: snapshotName,
      snapshotNewName: snapshotName,
    }),
  },
  { weight: 1, arbitrary: call('getSnapshotListing', { snapshotRoot }) },
  { weight: 2, arbitrary: call('truncate', { src: path, newLength: fc.constantFrom(0, 0, 5, -1), clientName }) },
  {
    weight: 1,
    arbitrary: call('createSymlink', {
      target: path,
      link: path,
      dirPerm: permission,
      createParent: yes,
    }),
  },
  {
    weight: 1,
    arbitrary: call('fsync', { src: path, client: clientName, lastBlockLength: fc.constantFrom(-1, 5) }),
  },
  { weight: 1, arbitrary: call('recoverLease', { src: path, clientName }) },
  { weight: 1, arbitrary: call('isFileClosed', { src: anyPath }) },
  { weight: 1, arbitrary: call('getPreferredBlockSize', { filename: anyPath }) },
  { weight: 1, arbitrary: call('getLinkTarget', { path: anyPath }) },
  { weight: 1, arbitrary: call('getEZForPath', { src: anyPath }) },
  { weight: 1, arbitrary: call('getErasureCodingPolicy', { src: anyPath }) },
  { weight: 1, arbitrary: call('getLocatedFileInfo', { src: anyPath }) },
  {
    weight: 1,
    arbitrary: call('getBlockLocations', {
      src: anyPath,
      offset: fc.constantFrom(0, 0, 10, -1),
      length: fc.constantFrom(0, 10, 10, -1),
    }),
  },
  {
    weight: 2,
    arbitrary: call('getBatchedListing', {
      paths: fc.array(anyPath, { maxLength: 3 }),
      startAfter: fc.constant(new Uint8Array(0)),
      needLocation: yes,
    }),
  },
  { weight: 3, arbitrary: call('getFileInfo', { src: anyPath }) },
  { weight: 1, arbitrary: call('getFileLinkInfo', { src: anyPath }) },
  {
    weight: 3,
    arbitrary: call('getListing', { src: anyPath, startAfter: fc.constant(new Uint8Array(0)), needLocation: yes }),
  },
  { weight: 3, arbitrary: call('getContentSummary', { path: anyPath }) },
  { weight: 2, arbitrary: call('getQuotaUsage', { path }) },
  { weight: 1, arbitrary: call('getStoragePolicy', { path: anyPath }) },
  { weight: 2, arbitrary: call('getAclStatus', { src: anyPath }) },
  { weight: 1, arbitrary: call('getXAttrs', { src: anyPath, xAttrs: fc.constant([]) }) },
  { weight: 1, arbitrary: call('listXAttrs', { src: anyPath }) },
  { weight: 2, arbitrary: call('checkAccess', { path: anyPath, mode: fc.constantFrom(0, 1, 2, 4, 7) }) },
  {
    weight: 2,
    arbitrary: call('getSnapshotDiffReport', {
      snapshotRoot,
      fromSnapshot: snapshotName,
      toSnapshot: fc.constantFrom('', 's1', 's2'),
    }),
  },
  {
    weight: 1,
    arbitrary: call('getSnapshotDiffReportListing', {
      snapshotRoot,
      fromSnapshot: snapshotName,
      toSnapshot: fc.constantFrom('', 's1', 's2'),
      cursor: fc.constant({ startPath: new Uint8Array(0), index: -1 }),
    }),
  },
);
