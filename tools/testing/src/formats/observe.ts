/**
 * Reads all that a cluster stores. The result has only what 1.x promises to keep: messages of the protocols, and the JSON
 * of commands. So it can be compared with what an older release has recorded.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { S3 } from '@aws-sdk/client-s3';
import { KMS_TOKEN_HEADER } from '@rfs/client/kms';
import { type HdfsFileStatusProto, OpenFilesTypeProto } from '@rfs/protocol/messages';
import type { ReleaseArchiveCluster } from './cluster.js';
import { ARCHIVED_S3_OBJECT_KEYS, ARCHIVED_TREE_NAMES, USER_WITHOUT_GROUPS } from './populate.js';

/** HdfsFileStatusProto.FileType */
const [DIRECTORY, FILE] = [1, 2];
/** The times of deleted entries pass, and the reason of `rfs access` is a message. */
const NOT_COMPARED = ['ageMs', 'remainingMs', 'reason'];

/** Changes nothing in the cluster. The result is plain JSON, with bytes in base64. */
export async function captureClusterContents(cluster: ReleaseArchiveCluster): Promise<unknown> {
  const paths = {};
  const [lists, commands, buckets, tokenLogins] = await Promise.all([
    listsOf(cluster),
    commandsOf(cluster),
    Promise.all(ARCHIVED_TREE_NAMES.map((tree) => bucketOf(cluster, tree))),
    Promise.all(ARCHIVED_TREE_NAMES.map((tree) => loginsWithTokens(cluster, tree))),
    walk(cluster, '/', paths),
  ]);
  return JSON.parse(JSON.stringify({ paths, lists, commands, buckets, tokenLogins }, asJson));
}

/** A replacer for JSON.stringify. It looks at the holder, because `value` has been through `Buffer.toJSON` already. */
function asJson(this: Record<string, unknown>, key: string, value: unknown): unknown {
  if (NOT_COMPARED.includes(key)) return undefined;
  const original = this[key];
  if (original instanceof Uint8Array) return Buffer.from(original).toString('base64');
  return typeof value === 'bigint' ? String(value) : value;
}

/** Leaves out the fields that the recorded value does not have, because a later release may add fields. */
export function pickRecordedFields(recorded: unknown, value: unknown): unknown {
  if (typeof recorded !== 'object' || recorded === null || typeof value !== 'object' || value === null) return value;
  const [expected, found] = [recorded, value] as [Record<string, unknown>, Record<string, unknown>];
  if (Array.isArray(value)) return value.map((each, at) => pickRecordedFields(expected[at], each));
  return Object.fromEntries(Object.keys(expected).map((key) => [key, pickRecordedFields(expected[key], found[key])]));
}

async function walk(cluster: ReleaseArchiveCluster, src: string, paths: Record<string, object>): Promise<void> {
  const { namenode } = cluster;
  const status = (await namenode.call('getFileLinkInfo', { src })).fs as HdfsFileStatusProto;
  paths[src] = { status };
  if (status.fileType !== DIRECTORY && status.fileType !== FILE) return;
  paths[src] = {
    status,
    acl: await namenode.call('getAclStatus', { src }),
    xattrs: await namenode.call('getXAttrs', { src, xAttrs: [] }),
    summary: await namenode.call('getContentSummary', { path: src }),
    ...(status.fileType === FILE ? await fileAt(cluster, src) : await directoryAt(cluster, src, paths)),
  };
}

async function directoryAt(
  cluster: ReleaseArchiveCluster,
  src: string,
  paths: Record<string, object>,
): Promise<object> {
  const walkBelow = async (parent: string): Promise<string[]> => {
    const entries: string[] = [];
    for await (const { path } of cluster.client.list(parent)) entries.push(path);
    await Promise.all(entries.map((path) => walk(cluster, path, paths)));
    return entries;
  };
  const hasSnapshots = (await cluster.client.snapshots.directories()).includes(src);
  return { entries: await walkBelow(src), snapshots: hasSnapshots ? await walkBelow(`${src}/.snapshot`) : undefined };
}

async function fileAt(cluster: ReleaseArchiveCluster, path: string): Promise<object> {
  const { blocks, underConstruction } = await cluster.client.blockLocations(path, 0, Number.MAX_SAFE_INTEGER);
  // After a reboot, the last block can be read only when its lease is recovered.
  if (underConstruction) return { blockIds: blocks.map(({ b }) => b.blockId) };
  return {
    blocks: blocks.map(({ b }) => b),
    sha256: createHash('sha256')
      .update(await cluster.read(path))
      .digest('hex'),
  };
}

async function listsOf({ namenode }: ReleaseArchiveCluster): Promise<object> {
  const diff = (tree: string) => ({ snapshotRoot: `/${tree}/snapshots`, fromSnapshot: 'first', toSnapshot: '' });
  const directives = await namenode.call('listCacheDirectives', { prevId: 0, filter: {} });
  const pools = await namenode.call('listCachePools', { prevPoolName: '' });
  return {
    cacheDirectives: directives.elements.map(({ info }) => info),
    cachePools: pools.entries.map(({ info }) => info),
    deleted: await Promise.all(
      ARCHIVED_TREE_NAMES.map((tree) => namenode.call('rfsListDeleted', { src: `/${tree}`, startAfter: '' })),
    ),
    diffs: await Promise.all(ARCHIVED_TREE_NAMES.map((tree) => namenode.call('getSnapshotDiffReport', diff(tree)))),
    ecPolicies: await namenode.call('getErasureCodingPolicies', {}),
    mountPoints: (await namenode.call('rfsFederationStatus', {})).mountPoints,
    openFiles: await namenode.call('listOpenFiles', { id: 0, types: [OpenFilesTypeProto.ALL_OPEN_FILES], path: '/' }),
    reencryptions: await namenode.call('listReencryptionStatus', { id: 0 }),
    revocations: await namenode.call('rfsListRevocations', { sinceMs: 0 }),
    s3Keys: await namenode.call('rfsListS3Keys', {}),
    zones: await namenode.call('listEncryptionZones', { id: 0 }),
  };
}

const COMMANDS = [
  `access ${USER_WITHOUT_GROUPS} /in-journal/files`,
  'events',
  'key list -metadata',
  'lifecycle -get -path /in-store/rules',
  'storagepolicies -getRule -path /in-store/rules',
  'throttle',
  'token list',
];

async function commandsOf(cluster: ReleaseArchiveCluster): Promise<object> {
  const linesOf = async (command: string) => (await cluster.rfs(`${command} --json`)).trimEnd().split('\n');
  const answers = COMMANDS.map(async (command) => [command, (await linesOf(command)).map((line) => JSON.parse(line))]);
  return Object.fromEntries(await Promise.all(answers));
}

/** The secret of the key is derived from the cluster secret, so the derivation is a format too. */
async function bucketOf({ s3, processes }: ReleaseArchiveCluster, tree: string): Promise<object> {
  const objects = ARCHIVED_S3_OBJECT_KEYS.map(async (Key) => {
    const { $metadata: _request, ...head } = await s3.headObject({ Bucket: tree, Key, ChecksumMode: 'ENABLED' });
    return { head, tags: (await s3.getObjectTagging({ Bucket: tree, Key })).TagSet };
  });
  const { secretKey } = processes.description.s3 ?? {};
  return { objects: await Promise.all(objects), upload: await findPendingMultipartUpload(s3, tree), secretKey };
}

/** The multipart upload of a tree that is not completed, with its parts. */
export async function findPendingMultipartUpload(s3: S3, tree: string) {
  const { Key, UploadId } = (await s3.listMultipartUploads({ Bucket: tree })).Uploads?.[0] ?? assert.fail('no upload');
  const upload = { Bucket: tree, Key, UploadId };
  return { ...upload, MultipartUpload: { Parts: (await s3.listParts(upload)).Parts } };
}

/** The home directory tells whom the namenode takes the token for. WebHDFS ignores the old address in the token's file. */
async function loginsWithTokens(cluster: ReleaseArchiveCluster, tree: string): Promise<unknown> {
  const fetchJson = async (url: string, headers = {}): Promise<unknown> => {
    const [response] = await once(get(url, { ca: cluster.ca, headers }), 'response');
    assert.equal(response.statusCode, 200, `the token is refused at ${url}`);
    return json(response);
  };
  const token = (await cluster.rfs('token show --url', join(cluster.directory, `${tree}.token`))).trim();
  const kmsToken = readFileSync(join(cluster.directory, `${tree}.kms-token`), 'utf8');
  return {
    home: await fetchJson(
      `${cluster.processes.description.webhdfs}/webhdfs/v1/?op=GETHOMEDIRECTORY&delegation=${token}`,
    ),
    keys: await fetchJson(`${cluster.kmsUrl}keys/names`, { [KMS_TOKEN_HEADER]: kmsToken }),
  };
}
