import type { ModelBlock, ModelInode } from './model-files.js';
import { countSnapshotOnlyInodes } from './model-snapshot-only.js';

const [DISK, SSD] = [1, 2];
/** For each storage policy that clients set: the storage types of the first replica and of all others. */
const TYPES: Readonly<Record<number, readonly [number, number]>> = { 7: [DISK, DISK], 10: [SSD, DISK], 12: [SSD, SSD] };

/** What a change adds below a directory: entries, bytes in all replicas, and these bytes by storage type. */
export class QuotaUsageDelta {
  inodes: number;
  spaceBytes = 0;
  private readonly types = new Map<number, number>();

  constructor(inodes = 0) {
    this.inodes = inodes;
  }

  /** Adds `bytes`, which may be negative, once for each replica. Without a policy, HDFS counts nothing by storage type. */
  add(policy: number, bytes: number, replicas: number): this {
    this.spaceBytes += bytes * replicas;
    const [first, other] = TYPES[policy] ?? [0, 0];
    this.types.set(first, this.ofType(first) + bytes);
    this.types.set(other, this.ofType(other) + bytes * (replicas - 1));
    return this;
  }

  /** Adds the node and everything below it, or subtracts it. `policy` is the storage policy that the node inherits. */
  addTree(node: ModelInode, policy: number, sign: 1 | -1 = 1): this {
    const own = node.policy || policy;
    this.inodes += sign * (1 + countSnapshotOnlyInodes(node.gone));
    this.add(own, sign * fileQuotaBytes(node), node.replication);
    for (const child of node.children?.values() ?? []) this.addTree(child, own, sign);
    return this;
  }

  ofType(type: number): number {
    return this.types.get(type) ?? 0;
  }
}

/**
 * Returns true when all quotas from `from` up to the root have room. Directories from `common` upwards are not checked,
 * because they contain both ends of a move.
 */
export function fitsQuotas(from: ModelInode, growth: QuotaUsageDelta, common?: ModelInode): boolean {
  for (let at: ModelInode | undefined = from; at !== undefined && at !== common; at = at.parent) {
    const used = new QuotaUsageDelta().addTree(at, storagePolicyOf(at));
    if (isOver(at.namespaceQuota, used.inodes, growth.inodes)) return false;
    if (isOver(at.spaceQuotaBytes, used.spaceBytes, growth.spaceBytes)) return false;
    for (const [type, quota] of at.typeQuotas) if (isOver(quota, used.ofType(type), growth.ofType(type))) return false;
  }
  return true;
}

/** Returns true when the quotas have room for this many more bytes in each replica of a file. */
export function fileGrowthFitsQuotas(file: ModelInode, bytes: number): boolean {
  return fitsQuotas(file.parent!, new QuotaUsageDelta().add(storagePolicyOf(file), bytes, file.replication));
}

/**
 * Returns true when `moved` fits into `parent`, where it takes the place of `replaced`. `countsTwice` says whether quotas
 * of a directory that contains both ends need room for what is moved.
 */
export function renameFitsQuotas(
  moved: ModelInode,
  parent: ModelInode,
  replaced: ModelInode | undefined,
  countsTwice: (common: ModelInode, parent: ModelInode) => boolean,
): boolean {
  const growth = new QuotaUsageDelta().addTree(moved, storagePolicyOf(parent));
  if (replaced !== undefined) growth.addTree(replaced, storagePolicyOf(parent), -1);
  const before = new Set<ModelInode>();
  for (let at = moved.parent; at !== undefined; at = at.parent) before.add(at);
  let common: ModelInode | undefined = parent;
  while (common !== undefined && !before.has(common)) common = common.parent;
  return fitsQuotas(parent, growth, common !== undefined && countsTwice(common, parent) ? undefined : common);
}

/** If a quota is already exceeded, only changes that need more are refused. */
function isOver(quota: number, used: number, more: number): boolean {
  return quota >= 0 && more > 0 && used + more > quota;
}

/** Id of the storage policy that applies to the node; 0 if no policy is set. */
export function storagePolicyOf(node: ModelInode): number {
  let at: ModelInode | undefined = node;
  while (at !== undefined && at.policy === 0) at = at.parent;
  return at?.policy ?? 0;
}

/** The bytes that the quota counts for one replica of each block of a file. */
export function fileQuotaBytes({ blocks }: ModelInode): number {
  return blocks.reduce((sum, block) => sum + blockQuotaBytes(block), 0);
}

/** While a block can still grow, it counts as a full block. */
export function blockQuotaBytes({ state, lengthBytes, file }: ModelBlock): number {
  const isFinal = state === 'committed' || state === 'complete';
  return isFinal ? lengthBytes : Math.max(file.blockSizeBytes, lengthBytes);
}
