import { posix } from 'node:path';
import { blake3 } from '@rfs/base/checksum';
import type { DfsClient } from '@rfs/client/dfs';
import { AclScope, AclType } from '@rfs/protocol/attributes';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { type Right, textOf } from './answer.fixture.js';
import { CACHE_POOL, type Clients, CODING_POLICY, must, OPEN_DIRECTORY, type Site, USER } from './site.fixture.js';

/** The names that the user under test knows without listing the directory. */
export const FILE = 'known.arrow';
/** No snapshot has this file, so it can be renamed to another nameservice. */
export const SECOND_FILE = 'known-second';
/** A copy of FILE in a directory without subdirectories, for which scans take shortcuts. */
export const LEAF_FILE = 'known-leaf/copy';
export const OPEN_FILE = 'known-open';
export const SUBDIRECTORY = 'known-directory';
export const EMPTY_DIRECTORY = 'known-empty';
export const LINK = 'known-link';
export const SNAPSHOT = 'known-snapshot';
export const LEASE_HOLDER = 'known-holder';
export const XATTR = { namespace: 0, name: 'note' } as const;
export const TAGGING = { Tagging: { TagSet: [{ Key: 'a', Value: 'b' }] } };
export const CORS = { CORSConfiguration: { CORSRules: [{ AllowedOrigins: ['*'], AllowedMethods: ['GET'] }] } };
export const LIFECYCLE = {
  LifecycleConfiguration: { Rules: [{ Status: 'Enabled' as const, Filter: {}, Expiration: { Days: 9 } }] },
};

/** The right that protects each secret. */
export const PROTECTED_BY: Readonly<Record<keyof Tree['secrets'], Right>> = {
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
export interface Tree extends Awaited<ReturnType<typeof makeTree>> {}

export interface TreeOptions {
  /** Creates the entries that do not belong to the user under test: the open file, the upload and the deleted file. */
  readonly writer: Clients;
  /** Sets the permissions of the directory, before its snapshot is made. */
  readonly protect?: ((admin: DfsClient, directory: string) => Promise<void>) | undefined;
}

/** Makes a tree in which the user under test owns the known entries, and their modes allow everything. */
export async function makeTree(site: Site, dir: string, { writer, protect }: TreeOptions) {
  const admin = site.admin.dfs;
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
    await admin.setOwner(path, USER, undefined);
    await admin.setPermission(path, 0o777);
  };
  const [, Bucket = '', ...above] = at(FILE).split('/');
  const object = { Bucket, Key: above.join('/') };

  await admin.mkdirs(at(EMPTY_DIRECTORY));
  await admin.mkdirs(at(`${SUBDIRECTORY}/${secrets.name}`));
  await must(site.admin, 'setErasureCodingPolicy', { src: at(SUBDIRECTORY), ecPolicyName: CODING_POLICY });
  await put(admin, FILE);
  await put(admin, LEAF_FILE);
  await put(admin, `${secrets.name}.arrow`, tableToIPC(tableFromArrays({ text: ['other'] }), 'file'));
  await site.admin.s3.putObjectTagging({ ...object, Tagging: { TagSet: [{ Key: 'note', Value: secrets.attribute }] } });
  if (site.publicBuckets.includes(Bucket)) await site.admin.s3.putObjectAcl({ ...object, ACL: 'public-read' });
  for (const name of [FILE, LEAF_FILE])
    await admin.attributes.setXAttr(at(name), { ...XATTR, value: Buffer.from(secrets.attribute) });
  await admin.attributes.modifyAcl(at(FILE), [userEntry(secrets.aclName, 4)]);
  if (above.length === 1) await configureBucket(site, Bucket);
  await admin.createSymlink(secrets.linkTarget, at(LINK));
  for (const path of [dir, at(FILE), at(SUBDIRECTORY), posix.dirname(at(LEAF_FILE))]) await giveAway(path);
  if (above.length === 1 && writer === site.admin) await site.moveAway(dir);
  await protect?.(admin, dir);
  // The upload is older than the snapshot and its part is newer, so a snapshot diff contains the part.
  const upload = { ...object, UploadId: (await writer.s3.createMultipartUpload(object)).UploadId };
  await admin.snapshots.allow(dir);
  await admin.snapshots.create(dir, SNAPSHOT);
  await put(admin, SECOND_FILE, Buffer.from('second'));
  await giveAway(at(SECOND_FILE));
  await admin.mkdirs(at(`${secrets.name}-later`));
  await must(site.admin, 'setQuota', {
    path: at(`${secrets.name}-later`),
    namespaceQuota: 9,
    storagespaceQuota: 1e9,
  });

  await put(writer.dfs, secrets.deletedName, Buffer.from('deleted'));
  const deletedId = (await admin.getFileInfo(at(secrets.deletedName)))!.fileId;
  await writer.dfs.delete(at(secrets.deletedName), false);
  const { ETag } = await writer.s3.uploadPart({ ...upload, PartNumber: 1, Body: content });
  await openFile(writer, at(`${secrets.name}-open`));
  const out = `${OPEN_DIRECTORY}/${id}`;
  await admin.mkdirs(out);
  await giveAway(out);
  const directive = { info: { path: at(FILE), pool: CACHE_POOL, replication: 1 } };
  return {
    ...{ dir, parent: posix.dirname(dir), out, object, upload, deletedId },
    secrets: { ...secrets, partEtag: ETag!.replaceAll('"', '') },
    /** A free path outside of the directory, in the same nameservice if there is such a path. */
    restored: posix.join(above.length === 1 && site.isFederated ? dir : posix.dirname(dir), `restored${id}`),
    parts: [{ PartNumber: 1, ETag }],
    isBucket: above.length === 1,
    dirId: (await admin.getFileInfo(dir))!.fileId,
    open: await openFile(writer, at(OPEN_FILE)),
    directiveId: (await must(site.admin, 'addCacheDirective', directive)).id,
  };
}

export function userEntry(name: string, access: number) {
  return { scope: AclScope.ACCESS, type: AclType.USER, name, access };
}

async function configureBucket({ admin: { s3 } }: Site, Bucket: string): Promise<void> {
  await s3.putBucketTagging({ Bucket, ...TAGGING });
  await s3.putBucketCors({ Bucket, ...CORS });
  await s3.putBucketLifecycleConfiguration({ Bucket, ...LIFECYCLE });
}

/** Creates a file with one allocated block, and leaves it open. */
async function openFile(writer: Clients, src: string) {
  const { fs } = await must(writer, 'create', createRequest(src));
  const fileId = fs!.fileId!;
  const lists = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { block } = await must(writer, 'addBlock', { src, clientName: LEASE_HOLDER, fileId, ...lists });
  return { fileId, block };
}

/** A request to create or overwrite a file. */
export function createRequest(src: string) {
  const layout = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  return { src, masked: { perm: 0o644 }, clientName: LEASE_HOLDER, createFlag: 3, createParent: false, ...layout };
}

/** Everything that a request could change in a tree, as the superuser sees it. */
export async function stateOf({ admin }: Site, { dir, out }: Tree): Promise<string[]> {
  const { dfs } = admin;
  const state = [textOf(await must(admin, 'getSnapshotListing', { snapshotRoot: dir }))];
  state.push(
    textOf(
      (await must(admin, 'getBlockLocations', { src: `${dir}/${OPEN_FILE}`, offset: 0, length: 9 })).locations
        ?.lastBlock?.b,
    ),
  );
  for await (const { path } of dfs.list(out)) state.push(path);
  const pending = [dir];
  for (const path of pending) {
    const status = (await dfs.getFileLinkInfo(path))!;
    // A user who may write the directory can stage a file there, which changes its time.
    state.push(JSON.stringify(path === dir ? { ...status, modifiedMs: 0 } : status));
    if (status.kind === 'link') continue;
    state.push(textOf([path, await dfs.attributes.aclEntries(path), await dfs.attributes.xattrs(path)]));
    if (status.kind === 'directory') for await (const child of dfs.list(path)) pending.push(child.path);
  }
  return state;
}
