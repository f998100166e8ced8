import {
  InodeKind,
  type InodeTree,
  RetainedDeletionWalk,
  type RetainedDeletionWithSize,
  spaceOfInode,
} from '../namespace/index.js';

const RESOURCES = ['inodes', 'spaceBytes', 'metadataBytes'] as const;

/** What retained entries use: memory for inodes and blocks, space on the datanodes, and space in the store. */
export type RetainedDeletionUsage = Record<(typeof RESOURCES)[number], number>;

/**
 * Selects the retained entries to purge early. The oldest entries of the accounts that use the most of a resource are
 * purged first (max-min fairness), so one user cannot shorten the retention of users who use less. An account is a pair
 * of owner and deleting user, because the trash emptier deletes for all owners and a user can delete what others own. A
 * first pass sums the usage of each account, and a second selects entries. Both run incrementally.
 */
export class EarlyPurgeSelector {
  /** The sum of all accounts, less what was selected so far. Complete once the first pass has ended. */
  readonly total = noUsage();
  /** The inode ids of the selected entries. The caller takes them out. */
  readonly selected: number[] = [];
  private readonly excessOf: (total: RetainedDeletionUsage) => RetainedDeletionUsage;
  /** By account: the usage during the first pass, and what must still be freed during the second. */
  private readonly accounts = new Map<string, RetainedDeletionUsage>();
  private walk = new RetainedDeletionWalk();
  private isSelecting = false;

  /** @param excessOf says how much of each resource must be freed; 0 or less for none */
  constructor(excessOf: (total: RetainedDeletionUsage) => RetainedDeletionUsage) {
    this.excessOf = excessOf;
  }

  /** Does one step. Returns true when no more entries will be selected. */
  step(tree: InodeTree): boolean {
    const { accounts, isSelecting } = this;
    if (isSelecting && accounts.size === 0) return true;
    const entry = this.walk.step(tree, (account) => !isSelecting || accounts.has(account));
    if (entry === undefined) return false;
    if (entry === 'END') {
      if (!isSelecting) this.assignExcess();
      return isSelecting;
    }
    const { account, inode } = entry;
    const [own = noUsage(), usage] = [accounts.get(account), usageOf(entry)];
    if (isSelecting && !RESOURCES.some((resource) => own[resource] > 0 && usage[resource] > 0)) return false;
    for (const resource of RESOURCES) {
      const change = isSelecting ? -usage[resource] : usage[resource];
      own[resource] += change;
      this.total[resource] += change;
    }
    if (isSelecting) this.selected.push(inode.id);
    if (isSelecting && isPaid(own)) accounts.delete(account);
    else accounts.set(account, own);
    return false;
  }

  private assignExcess(): void {
    const excess = this.excessOf(this.total);
    const all = [...this.accounts.values()];
    for (const resource of RESOURCES) {
      const share = fairShare(
        all.map((usage) => usage[resource]),
        excess[resource],
      );
      for (const usage of all) usage[resource] -= share;
    }
    for (const [account, debt] of this.accounts) if (isPaid(debt)) this.accounts.delete(account);
    this.walk = new RetainedDeletionWalk();
    this.isSelecting = true;
  }
}

/** The level at which the portions of `amounts` above it add up to `excess`; infinite if there is no excess. */
function fairShare(amounts: number[], excess: number): number {
  if (excess <= 0) return Number.POSITIVE_INFINITY;
  amounts.sort((a, b) => b - a);
  let sum = 0;
  for (const [index, amount] of amounts.entries()) {
    sum += amount;
    const level = (sum - excess) / (index + 1);
    if (level >= (amounts[index + 1] ?? 0)) return level;
  }
  return 0;
}

function usageOf({ inode, metadataBytes }: RetainedDeletionWithSize): RetainedDeletionUsage {
  const { files, directories, spaceBytes } = spaceOfInode(inode);
  return { inodes: files + directories + (inode.kind === InodeKind.DIRECTORY ? 1 : 0), spaceBytes, metadataBytes };
}

function noUsage(): RetainedDeletionUsage {
  return { inodes: 0, spaceBytes: 0, metadataBytes: 0 };
}

function isPaid(debt: RetainedDeletionUsage): boolean {
  return RESOURCES.every((resource) => debt[resource] <= 0);
}
