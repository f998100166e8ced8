import type { InodeId } from '@rfs/base/ids';

/** What the block manager knows of the nameservices that share its datanodes. It always shows the applied log. */
export interface FederationFacts {
  /** This nameservice has promised to give files away. Their new owner may be working on them before this one learns the decision. */
  readonly isExporting: boolean;
  /** This nameservice still has rows of files that it has given away. */
  readonly isEvicting: boolean;
  /** True for a file that is being imported or evicted; undefined while a remote store does not answer. */
  isHidden(inode: InodeId): boolean | undefined;
  /** True for a generation stamp that this nameservice has given out or will give out, and no other one. */
  issues(stamp: number): boolean;
  /** True in the root group for a generation stamp of a removed nameservice. */
  inherits(stamp: number): boolean;
}
