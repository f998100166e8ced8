import { posix } from 'node:path';
import { blake3 } from '@rfs/base/checksum';
import type { DfsClient } from '@rfs/client/dfs';
import { AclScope, AclType } from '@rfs/protocol/attributes';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { type AccessRight, stringifyAllFields } from './access-result.fixture.js';
import {
  AUTHZ_CACHE_POOL_NAME,
  AUTHZ_EC_POLICY_NAME,
  AUTHZ_TEST_USER,
  type AuthzHarness,
  callExpectingSuccess,
  type UserClients,
  WORLD_WRITABLE_DIRECTORY,
} from './harness.fixture.js';

/** The names that the user under test knows without listing the directory. */
export const KNOWN_FILE_NAME = 'known.arrow';
/** No snapshot has this file, so it can be renamed to another nameservice. */
export const UNSNAPSHOTTED_FILE_NAME = 'known-second';
/** A copy of FILE in a directory without subdirectories, for which scans take shortcuts. */
export const FILE_IN_LEAF_DIRECTORY = 'known-leaf/copy';
export const KNOWN_OPEN_FILE_NAME = 'known-open';
export const KNOWN_SUBDIRECTORY_NAME = 'known-directory';
export const KNOWN_EMPTY_DIRECTORY_NAME = 'known-empty';
export const KNOWN_SYMLINK_NAME = 'known-link';
export const KNOWN_SNAPSHOT_NAME = 'known-snapshot';
export const KNOWN_LEASE_HOLDER = 'known-holder';
export const SAMPLE_XATTR_NAME = { namespace: 0, name: 'note' } as const;
export const SAMPLE_S3_TAGGING = { Tagging: { TagSet: [{ Key: 'a', Value: 'b' }] } };
export const SAMPLE_S3_CORS = {
  CORSConfiguration: { CORSRules: [{ AllowedOrigins: ['*'], AllowedMethods: ['GET'] }] },
};
export const SAMPLE_S3_LIFECYCLE = {
  LifecycleConfiguration: { Rules: [{ Status: 'Enabled' as const, Filter: {}, Expiration: { Days: 9 } }] },
};

/** The right that protects each secret. */
export const REQUIRED_RIGHT_BY_SECRET: Readonly<Record<keyof ProtectedTree['secrets'], AccessRight>> = {
  content: 'file',
  digest: 'file',
  partEtag: 'file',
  attribute: 'file',
  blockToken: 'file',
  name: 'directory',
  deletedName: 'directory',
  linkTarget: 'status',
  aclName: 'status',
};

/** A protected directory, with an entry of each kind. Its secrets occur nowhere else in the cluster. */
export interface ProtectedTree extends Awaited<ReturnType<typeof createProtectedTree>> {}

export interface ProtectedTreeOptions {
  /** Creates the entries that do not belong to the user under test: the open file, the upload and the deleted file. */
  readonly writer: UserClients;
  /** Sets the permissions of the directory, before its snapshot is made. */
  readonly protect?: ((admin: DfsClient, directory: string) => Promise<void>) | undefined;
}

/** Makes a tree in which the user under test owns the known entries, and their modes allow everything. */
export async function createProtectedTree(
  harness: AuthzHarness,
  dir: string,
  { writer, protect }: ProtectedTreeOptions,
) {
  const admin = harness.admin.dfs;
  const id = dir.replaceAll('/', '-');
  const secret = (kind: string): string => `${kind}${id}-secret`;
  const content = tableToIPC(tableFromArrays({ text: [secret('content')] }), 'file');
  const secrets = {
    content: secret('content'),
    digest: Buffer.from(blake3(content)).toString('hex', 0, 8),
    attribute: secret('attribute'),
    blockToken: 'HDFS_BLOCK_TOKEN',
    name: secret('name'),
    deletedName: secret('deleted'),
    linkTarget: secret('target'),
    aclName: secret('acl'),
  };
  const at = (name: string): string => `${dir}/${name}`;
  const put = async (client: DfsClient, name: string, bytes: Uint8Array = content): Promise<void> => {
    const stream = await client.create(at(name));
    await stream.write(bytes);
    await stream.close();
  };
  const giveAway = async (path: string): Promise<void> => {
    await admin.setOwner(path, AUTHZ_TEST_USER, undefined);
    await admin.setPermission(path, 0o777);
  };
  const [, Bucket = '', ...above] = at(KNOWN_FILE_NAME).split('/');
  const object = { Bucket, Key: above.join('/') };

  await admin.mkdirs(at(KNOWN_EMPTY_DIRECTORY_NAME));
  await admin.mkdirs(at(`${KNOWN_SUBDIRECTORY_NAME}/${secrets.name}`));
  await callExpectingSuccess(harness.admin, 'setErasureCodingPolicy', {
    src: at(KNOWN_SUBDIRECTORY_NAME),
    ecPolicyName: AUTHZ_EC_POLICY_NAME,
  });
  await put(admin, KNOWN_FILE_NAME);
  await put(admin, FILE_IN_LEAF_DIRECTORY);
  await put(admin, `${secrets.name}.arrow`, tableToIPC(tableFromArrays({ text: ['other'] }), 'file'));
  await harness.admin.s3.putObjectTagging({
    ...object,
    Tagging: { TagSet: [{ Key: 'note', Value: secrets.attribute }] },
  });
  if (harness.publicBuckets.includes(Bucket)) await harness.admin.s3.putObjectAcl({ ...object, ACL: 'public-read' });
  for (const name of [KNOWN_FILE_NAME, FILE_IN_LEAF_DIRECTORY])
    await admin.attributes.setXAttr(at(name), { ...SAMPLE_XATTR_NAME, value: Buffer.from(secrets.attribute) });
  await admin.attributes.modifyAcl(at(KNOWN_FILE_NAME), [userAclEntry(secrets.aclName, 4)]);
  if (above.length === 1) await configureBucket(harness, Bucket);
  await admin.createSymlink(secrets.linkTarget, at(KNOWN_SYMLINK_NAME));
  for (const path of [dir, at(KNOWN_FILE_NAME), at(KNOWN_SUBDIRECTORY_NAME), posix.dirname(at(FILE_IN_LEAF_DIRECTORY))])
    await giveAway(path);
  if (above.length === 1 && writer === harness.admin) await harness.moveAway(dir);
  await protect?.(admin, dir);
  // The upload is older than the snapshot and its part is newer, so a snapshot diff contains the part.
  const upload = { ...object, UploadId: (await writer.s3.createMultipartUpload(object)).UploadId };
  await admin.snapshots.allow(dir);
  await admin.snapshots.create(dir, KNOWN_SNAPSHOT_NAME);
  await put(admin, UNSNAPSHOTTED_FILE_NAME, Buffer.from('second'));
  await giveAway(at(UNSNAPSHOTTED_FILE_NAME));
  await admin.mkdirs(at(`${secrets.name}-later`));
  await callExpectingSuccess(harness.admin, 'setQuota', {
    path: at(`${secrets.name}-later`),
    namespaceQuota: 9,
    storagespaceQuota: 1e9,
  });

  await put(writer.dfs, secrets.deletedName, Buffer.from('deleted'));
  const deletedId = (await admin.getFileInfo(at(secrets.deletedName)))!.fileId;
  await writer.dfs.delete(at(secrets.deletedName), false);
  const { ETag } = await writer.s3.uploadPart({ ...upload, PartNumber: 1, Body: content });
  await openFile(writer, at(`${secrets.name}-open`));
  const out = `${WORLD_WRITABLE_DIRECTORY}/${id}`;
  await admin.mkdirs(out);
  await giveAway(out);
  const directive = { info: { path: at(KNOWN_FILE_NAME), pool: AUTHZ_CACHE_POOL_NAME, replication: 1 } };
  return {
    ...{ dir, parent: posix.dirname(dir), out, object, upload, deletedId },
    secrets: { ...secrets, partEtag: ETag!.replaceAll('"', '') },
    /** A free path outside of the directory, in the same nameservice if there is such a path. */
    restored: posix.join(above.length === 1 && harness.isFederated ? dir : posix.dirname(dir), `restored${id}`),
    parts: [{ PartNumber: 1, ETag }],
    isBucket: above.length === 1,
    dirId: (await admin.getFileInfo(dir))!.fileId,
    open: await openFile(writer, at(KNOWN_OPEN_FILE_NAME)),
    directiveId: (await callExpectingSuccess(harness.admin, 'addCacheDirective', directive)).id,
  };
}

export function userAclEntry(name: string, access: number) {
  return { scope: AclScope.ACCESS, type: AclType.USER, name, access };
}

async function configureBucket({ admin: { s3 } }: AuthzHarness, Bucket: string): Promise<void> {
  await s3.putBucketTagging({ Bucket, ...SAMPLE_S3_TAGGING });
  await s3.putBucketCors({ Bucket, ...SAMPLE_S3_CORS });
  await s3.putBucketLifecycleConfiguration({ Bucket, ...SAMPLE_S3_LIFECYCLE });
}

/** Creates a file with one allocated block, and leaves it open. */
async function openFile(writer: UserClients, src: string) {
  const { fs } = await callExpectingSuccess(writer, 'create', createFileRequest(src));
  const fileId = fs!.fileId!;
  const lists = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { block } = await callExpectingSuccess(writer, 'addBlock', {
    src,
    clientName: KNOWN_LEASE_HOLDER,
    fileId,
    ...lists,
  });
  return { fileId, block };
}

/** A request to create or overwrite a file. */
export function createFileRequest(src: string) {
  const layout = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  return {
    src,
    masked: { perm: 0o644 },
    clientName: KNOWN_LEASE_HOLDER,
    createFlag: 3,
    createParent: false,
    ...layout,
  };
}

/** Everything that a request could change in a tree, as the superuser sees it. */
export async function captureTreeState({ admin }: AuthzHarness, { dir, out }: ProtectedTree): Promise<string[]> {
  const { dfs } = admin;
  const state = [stringifyAllFields(await callExpectingSuccess(admin, 'getSnapshotListing', { snapshotRoot: dir }))];
  state.push(
    stringifyAllFields(
      (
        await callExpectingSuccess(admin, 'getBlockLocations', {
          src: `${dir}/${KNOWN_OPEN_FILE_NAME}`,
          offset: 0,
          length: 9,
        })
      ).locations?.lastBlock?.b,
    ),
  );
  for await (const { path } of dfs.list(out)) state.push(path);
  const pending = [dir];
  for (const path of pending) {
    const status = (await dfs.getFileLinkInfo(path))!;
    // A user who may write the directory can stage a file there, which changes its time.
    state.push(JSON.stringify(path === dir ? { ...status, modifiedMs: 0 } : status));
    if (status.kind === 'link') continue;
    state.push(stringifyAllFields([path, await dfs.attributes.aclEntries(path), await dfs.attributes.xattrs(path)]));
    if (status.kind === 'directory') for await (const child of dfs.list(path)) pending.push(child.path);
  }
  return state;
}
