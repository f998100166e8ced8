import type { Random } from '@rfs/base/env';
import { AclScope, AclType, aclToProto } from '@rfs/protocol/attributes';
import { ReencryptActionProto, StorageTypeProto, XAttrProto_XAttrNamespaceProto } from '@rfs/protocol/messages';
import type { ClientMethod } from '@rfs/protocol/service';
import { drawKind, type Mix } from '../world/swarm.js';
import type { ClientProtocolCall } from './calls.js';
import { drawInvalidCall } from './invalid-calls.js';

export const TOP_LEVEL_DIRECTORIES = ['/d0', '/d1', '/d2'];
/** Most files are in these directories. */
export const SIM_WORKLOAD_DIRECTORIES = TOP_LEVEL_DIRECTORIES.flatMap((top) =>
  ['a', 'b', 'c'].map((name) => `${top}/${name}`),
);
/** All paths that the simulated clients use. There are only a few, so that the clients affect each other. */
export const SIM_WORKLOAD_PATHS: readonly string[] = [
  ...TOP_LEVEL_DIRECTORIES,
  ...SIM_WORKLOAD_DIRECTORIES.flatMap((path) => [path, `${path}/x`, `${path}/y`]),
];

export const SNAPSHOT_NAMES = ['s1', 's2'];
const SNAPSHOTS = TOP_LEVEL_DIRECTORIES.flatMap((top) => SNAPSHOT_NAMES.map((name) => `${top}/.snapshot/${name}`));
/** A file in each snapshot. */
const SNAPSHOT_FILES = SNAPSHOTS.map((path) => `${path}/b/x`);
/** Paths in snapshots. Clients only read them. */
export const SNAPSHOT_PATHS: readonly string[] = SNAPSHOTS.flatMap((path, i) => [
  path,
  `${path}/a`,
  SNAPSHOT_FILES[i]!,
  `${path}/c`,
]);

/**
 * What a client does next: one call, or a job of several calls. A coordinated read must be at least as new as what its
 * client has seen.
 */
export type SimClientOperation =
  | { readonly type: 'call'; readonly call: ClientProtocolCall }
  | { readonly type: 'status'; readonly path: string; readonly coordinated: boolean }
  | { readonly type: 'sync' | 'token' | 's3Key' }
  | {
      readonly type: 'write' | 'publish' | 'join' | 'append' | 'truncate' | 'read' | 'look back';
      readonly path: string;
    };

const MODES = [0o755, 0o750, 0o700, 0o777, 0o1777];
/** Leaves a quota as it is (HdfsConstants.QUOTA_DONT_SET). */
const QUOTA_DONT_SET = 2 ** 63;
/** Storage policies that work with datanodes that have only disks. */
const POLICIES = ['HOT', 'ONE_SSD', 'ALL_SSD'];

/** Limits for what clients do. */
export interface WorkloadLimits {
  /** There are datanodes, so clients may write blocks. */
  readonly writes: boolean;
  /** Clients make snapshots and read what is in them. */
  readonly snapshots: boolean;
  /** Clients make encryption zones and re-encrypt them. */
  readonly zones: boolean;
  /** What clients delete is mostly retained, and they undelete it. */
  readonly retains: boolean;
  /** Clients make cache pools and directives. */
  readonly caches: boolean;
  /** Most files are erasure-coded. */
  readonly groups: boolean;
  /** The lowest and the highest replication factor of files. */
  readonly replication: readonly [number, number];
  /** Every second file instead asks for more replicas than there are datanodes. */
  readonly unsatisfiable: boolean;
}

/** Paths of files that were created recently. */
export class RecentFiles {
  /** The path that a client has last tried to delete, for an undelete. */
  lastDeleted = TOP_LEVEL_DIRECTORIES[0]!;
  private readonly paths: string[] = [];

  add(path: string): void {
    this.paths.push(path);
    if (this.paths.length > RECENT_FILES) this.paths.shift();
  }

  /** Recent files in the same directory. */
  beside(path: string): string[] {
    const directory = path.slice(0, path.lastIndexOf('/') + 1);
    const isBeside = (other: string): boolean => other !== path && other.lastIndexOf('/') + 1 === directory.length;
    return [...new Set(this.paths.filter((other) => other.startsWith(directory) && isBeside(other)))];
  }

  pick(random: Random): string | undefined {
    return this.paths.length === 0 ? undefined : pick(random, this.paths);
  }
}

const RECENT_FILES = 8;

/**
 * Draws what the client `holder` does next. `hot` is the path that all clients prefer at the moment; `files` are paths
 * that may have files.
 */
export function drawClientOperation(
  random: Random,
  holder: string,
  hot: string,
  files: RecentFiles,
  { bounds, jobs }: { readonly bounds: WorkloadLimits; readonly jobs: Mix<JobKind> },
): SimClientOperation {
  const file = files.pick(random) ?? hot;
  const path = pick(random, [hot, file, pick(random, SIM_WORKLOAD_PATHS)]);
  const { draw }: Job = JOBS[drawKind(random, jobs)!];
  const drawn = draw(random, { holder, path, file, files, bounds });
  return 'type' in drawn ? drawn : { type: 'call', call: drawn };
}

/** The kinds of jobs that are possible within these limits, with their ordinary weights. */
export function jobWeightsFor(bounds: WorkloadLimits): [JobKind, number][] {
  return (Object.entries(JOBS) as [JobKind, Job][])
    .filter(([, { needs }]) => needs === undefined || bounds[needs])
    .map(([kind, { weight }]) => [kind, weight]);
}

/** Changes a cache pool or a directive. Directives come more often than they go, so that some are there at the end. */
function drawOfCaching(random: Random, path: string): ClientProtocolCall {
  const poolName = pick(random, ['p', 'q']);
  const pool = { poolName, groupName: 'staff', mode: pick(random, [0o775, 0o757]) };
  const directive = { path, pool: poolName, replication: 1 + random.below(3) };
  const id = 1 + random.below(20);
  const draw = random.below(40);
  if (draw === 0) return { method: 'removeCachePool', request: { poolName } };
  if (draw < 4) return { method: 'modifyCachePool', request: { info: pool } };
  if (draw < 14) return { method: 'addCachePool', request: { info: pool } };
  if (draw < 20) return { method: 'removeCacheDirective', request: { id } };
  if (draw < 26) return { method: 'modifyCacheDirective', request: { info: { ...directive, id } } };
  return { method: 'addCacheDirective', request: { info: directive } };
}

/** Reads something in a snapshot, or changes the snapshots of a directory. */
function drawOfSnapshots(random: Random, { writes }: WorkloadLimits): SimClientOperation {
  const draw = random.below(writes ? 14 : 10);
  if (draw >= 10) return { type: 'look back', path: pick(random, SNAPSHOT_FILES) };
  if (draw < 4) return { type: 'status', path: pick(random, SNAPSHOT_PATHS), coordinated: draw < 2 };
  const [snapshotRoot, name, other] = [
    pick(random, TOP_LEVEL_DIRECTORIES),
    pick(random, SNAPSHOT_NAMES),
    pick(random, SNAPSHOT_NAMES),
  ];
  const call = (method: ClientMethod, request: object): SimClientOperation => ({
    type: 'call',
    call: { method, request },
  });
  if (draw < 5) return call('allowSnapshot', { snapshotRoot });
  if (draw < 8) return call('createSnapshot', { snapshotRoot, snapshotName: name });
  if (draw < 9) return call('renameSnapshot', { snapshotRoot, snapshotOldName: name, snapshotNewName: other });
  return call('deleteSnapshot', { snapshotRoot, snapshotName: name });
}

/** Mostly another client undeletes what one has just deleted. */
function drawOfRetention(random: Random, path: string, files: RecentFiles): ClientProtocolCall {
  const draw = random.below(4);
  if (draw > 0) return { method: 'rfsUndelete', request: { src: draw === 1 ? path : files.lastDeleted } };
  files.lastDeleted = path;
  return { method: 'delete', request: { src: path, recursive: true } };
}

/** Only an empty directory can become a zone, so some are made and emptied for it. */
function drawOfZones(random: Random): ClientProtocolCall {
  const src = pick(random, random.below(3) > 0 ? TOP_LEVEL_DIRECTORIES : SIM_WORKLOAD_DIRECTORIES);
  const draw = random.below(20);
  if (draw < 2) return { method: 'delete', request: { src, recursive: true } };
  if (draw < 6) return { method: 'mkdirs', request: { src, masked: { perm: 0o777 }, createParent: true } };
  if (draw < 13) return { method: 'createEncryptionZone', request: { src, keyName: pick(random, ['k', 'l']) } };
  const action = draw < 19 ? ReencryptActionProto.START_REENCRYPT : ReencryptActionProto.CANCEL_REENCRYPT;
  return { method: 'reencryptEncryptionZone', request: { zone: src, action } };
}

/** What a change may refer to. */
interface Subject {
  readonly holder: string;
  readonly path: string;
  readonly file: string;
  readonly files: RecentFiles;
  readonly bounds: WorkloadLimits;
}

interface Job {
  readonly weight: number;
  readonly draw: (random: Random, subject: Subject) => SimClientOperation | ClientProtocolCall;
  readonly needs: keyof WorkloadLimits | undefined;
}

function job(weight: number, draw: Job['draw'], needs?: Job['needs']): Job {
  return { weight, draw, needs };
}

/** All that a client may do, with the ordinary weight of each. */
const JOBS = {
  snapshots: job(150, (random, { bounds }) => drawOfSnapshots(random, bounds), 'snapshots'),
  zones: job(150, drawOfZones, 'zones'),
  retention: job(150, (random, { path, files }) => drawOfRetention(random, path, files), 'retains'),
  caching: job(50, (random, { path }) => drawOfCaching(random, path), 'caches'),
  'coordinated status': job(100, (_random, { path }) => ({ type: 'status', path, coordinated: true })),
  'linearizable status': job(90, (_random, { path }) => ({ type: 'status', path, coordinated: false })),
  msync: job(6, () => ({ type: 'sync' })),
  'S3 key': job(6, () => ({ type: 's3Key' })),
  token: job(6, () => ({ type: 'token' })),
  write: job(70, (_random, { path }) => ({ type: 'write', path })),
  read: job(35, (_random, { file }) => ({ type: 'read', path: file }), 'writes'),
  append: job(45, (_random, { file }) => ({ type: 'append', path: file }), 'writes'),
  truncate: job(25, (_random, { file }) => ({ type: 'truncate', path: file }), 'writes'),
  join: job(18, (random) => ({ type: 'join', path: pick(random, SIM_WORKLOAD_DIRECTORIES) }), 'writes'),
  publish: job(18, (_random, { file }) => ({ type: 'publish', path: file }), 'writes'),
  invalid: job(12, (random, { path, holder, bounds }) => drawInvalidCall(random, path, holder, limitsBytes(bounds))),
  mkdirs: job(12, drawMkdirs),
  complete: job(8, (_random, { path, holder }) => ({ method: 'complete', request: { src: path, clientName: holder } })),
  rename: job(12, drawRename),
  rename2: job(12, drawRename2),
  concat: job(14, drawConcat),
  delete: job(12, (random, { path }) => ({ method: 'delete', request: { src: path, recursive: random.below(4) > 0 } })),
  setPermission: job(8, drawPermission),
  setOwner: job(6, drawOwner),
  setReplication: job(8, drawSetReplication),
  recoverLease: job(10, drawRecoverLease),
  setTimes: job(8, drawTimes),
  setQuota: job(12, drawQuota),
  createSymlink: job(4, drawLink),
  setStoragePolicy: job(6, drawPolicy),
  unsetStoragePolicy: job(2, (_random, { path }) => ({ method: 'unsetStoragePolicy', request: { src: path } })),
  modifyAclEntries: job(8, drawAcl),
  removeAcl: job(2, (_random, { path }) => ({ method: 'removeAcl', request: { src: path } })),
  xattrs: job(6, drawXAttr),
};

export type JobKind = keyof typeof JOBS;

function drawPermission(random: Random, { path }: Subject): ClientProtocolCall {
  return { method: 'setPermission', request: { src: path, permission: mode(random) } };
}

function drawRecoverLease(_random: Random, { file, holder }: Subject): ClientProtocolCall {
  return { method: 'recoverLease', request: { src: file, clientName: holder } };
}

function drawTimes(random: Random, { path }: Subject): ClientProtocolCall {
  return { method: 'setTimes', request: { src: path, mtime: 1 + random.below(1e9), atime: -1 } };
}

function drawRename(random: Random, { path }: Subject): ClientProtocolCall {
  return { method: 'rename', request: { src: path, dst: pick(random, SIM_WORKLOAD_PATHS) } };
}

function drawRename2(random: Random, { path }: Subject): ClientProtocolCall {
  const [overwriteDest, moveToTrash] = [random.below(2) === 0, random.below(4) === 0];
  return {
    method: 'rename2',
    request: { src: path, dst: pick(random, SIM_WORKLOAD_PATHS), overwriteDest, moveToTrash },
  };
}

/** Usually files of one directory. */
function drawConcat(random: Random, { file, files }: Subject): ClientProtocolCall {
  const near = files.beside(file);
  return {
    method: 'concat',
    request: {
      trg: file,
      srcs: near.length > 0 ? near.slice(0, 1 + random.below(2)) : [pick(random, SIM_WORKLOAD_PATHS)],
    },
  };
}

function drawOwner(random: Random, { path }: Subject): ClientProtocolCall {
  const [username, groupname] = [pick(random, ['', 'sim', 'ann', 'bob']), pick(random, ['', 'staff', 'guests'])];
  return { method: 'setOwner', request: { src: path, username, groupname } };
}

/** Adds an entry that grants or denies access. */
function drawAcl(random: Random, { path }: Subject): ClientProtocolCall {
  const [type, name] = pick(random, [
    [AclType.USER, 'ann'],
    [AclType.USER, 'bob'],
    [AclType.GROUP, 'staff'],
    [AclType.GROUP, 'guests'],
  ] as const);
  const scope = random.below(3) === 0 ? AclScope.DEFAULT : AclScope.ACCESS;
  const aclSpec = aclToProto([{ scope, type, name, access: random.below(8) }]);
  return { method: 'modifyAclEntries', request: { src: path, aclSpec } };
}

function drawMkdirs(random: Random, { path }: Subject): ClientProtocolCall {
  const rfsIsImplicit = path.length % 4 === 0;
  return { method: 'mkdirs', request: { src: path, masked: mode(random), createParent: true, rfsIsImplicit } };
}

/** The service allows three extended attributes per inode. */
function drawXAttr(random: Random, { path }: Subject): ClientProtocolCall {
  const xAttr = { namespace: XAttrProto_XAttrNamespaceProto.USER, name: pick(random, ['a', 'b', 'c', 'd']) };
  if (random.below(3) === 0) return { method: 'removeXAttr', request: { src: path, xAttr } };
  const value = random.bytes(random.below(20));
  const xAttrs = [
    { ...xAttr, name: 'a' },
    { ...xAttr, name: 'b', value },
  ];
  const rfsBatch = value.length % 4 === 0 ? { xAttrs, acl: [] } : undefined;
  return {
    method: 'setXAttr',
    request: { src: path, xAttr: { ...xAttr, value }, flag: 1 + random.below(3), rfsBatch },
  };
}

/** So many that such blocks are more urgent than those that have lost one of three replicas. */
const UNSATISFIABLE_REPLICATION = 20;

/** The replication factor for a file. */
export function drawReplication(random: Random, { replication: [least, most], unsatisfiable }: WorkloadLimits): number {
  return unsatisfiable && random.below(2) === 0 ? UNSATISFIABLE_REPLICATION : least + random.below(most - least + 1);
}

function drawSetReplication(random: Random, { file, bounds }: Subject): ClientProtocolCall {
  return { method: 'setReplication', request: { src: file, replication: drawReplication(random, bounds) } };
}

/** Makes links only deep in the tree, so that most paths do not lead over a link. */
function drawLink(random: Random, { path }: Subject): ClientProtocolCall {
  const link = path.lastIndexOf('/') > 3 ? path : pick(random, SIM_WORKLOAD_PATHS.slice(TOP_LEVEL_DIRECTORIES.length));
  return {
    method: 'createSymlink',
    request: { link, target: pick(random, SIM_WORKLOAD_PATHS), dirPerm: mode(random), createParent: true },
  };
}

/** Half of the policies are set on top directories, so that they apply to many files. */
function drawPolicy(random: Random, { path }: Subject): ClientProtocolCall {
  const src = random.below(2) === 0 ? pick(random, TOP_LEVEL_DIRECTORIES) : path;
  return { method: 'setStoragePolicy', request: { src, policyName: pick(random, POLICIES) } };
}

/** The model does not know how many bytes quotas count for blocks that only snapshots have, and for parity. */
function limitsBytes({ writes, snapshots, groups }: WorkloadLimits): boolean {
  return !groups && (!writes || !snapshots);
}

/** Usually removes the quota, so that there is room for other changes. */
function drawQuota(random: Random, subject: Subject): ClientProtocolCall {
  const path = random.below(2) === 0 ? pick(random, TOP_LEVEL_DIRECTORIES) : subject.path;
  const limit = random.below(3) === 0 ? 2 ** (20 + random.below(6)) : -1;
  const storagespaceQuota = limitsBytes(subject.bounds) ? limit : -1;
  if (random.below(3) > 0) {
    const storageType = pick(random, [StorageTypeProto.DISK, StorageTypeProto.SSD]);
    return { method: 'setQuota', request: { path, namespaceQuota: QUOTA_DONT_SET, storagespaceQuota, storageType } };
  }
  const namespaceQuota = random.below(3) === 0 ? 1 + random.below(8) : -1;
  return { method: 'setQuota', request: { path, namespaceQuota, storagespaceQuota } };
}

function mode(random: Random): { perm: number } {
  return { perm: pick(random, MODES) };
}

export function pick<T>(random: Random, list: readonly T[]): T {
  return list[random.below(list.length)]!;
}
