import type { Failure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import type { ExceptionCode } from '@rfs/protocol/exceptions';
import { type Directory, type Inode, InodeKind, RETAINED_DELETIONS_ROOT_ID, STICKY_BIT } from '../inodes/inode.js';
import { entryNameInRowKey, RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { visitEntriesOrPause } from '../snapshots/snapshot-rows.js';
import { resolvedPathOf } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import { Access } from './access.js';
import { denyOthersStagedFiles, policyVerdictFor } from './access-decisions.js';
import {
  auditAndEnforceAccess,
  authorize,
  checkModeAndAclFallback,
  findAuthorizerDenial,
  findUntraversableDirectory,
} from './authorization.js';
import type { Caller } from './caller.js';
import { modeOrAclRefusal } from './modes.js';
import { checkSticky } from './permissions.js';

/** A directory that a scan still has to check, with its path. */
interface Waiting {
  readonly directory: Directory;
  readonly path: string;
  /** Under an authorizer, the first ancestor whose mode or ACL denies traversal to the caller. */
  readonly closed: Directory | undefined;
}

/**
 * The purpose of a subtree check. A removal skips empty directories, and checks the owner of each entry in a sticky
 * directory. In a snapshot, Ranger leaves a content summary to modes and ACLs, so these must allow it in addition to
 * the policies.
 */
type Purpose = 'removal' | 'summary' | 'diff';

/**
 * Checks the access to a directory and to every directory below it (FSPermissionChecker.checkSubAccess), a limited
 * number of entries at a time. The cost for a directory does not depend on the number of its ancestors.
 */
export class SubtreeAccessScan {
  private readonly tree: InodeTree;
  private readonly store: StoreReader;
  private readonly caller: Caller;
  private readonly access: Access;
  private readonly isRemoval: boolean;
  /** The path of the top directory; empty for the root. */
  private readonly topPath: string;
  private readonly top: Waiting;
  private readonly waiting: Waiting[];
  private readonly keys = new RowKeyBuilder();
  private current: Waiting | undefined;
  private after: string | undefined;
  /** True if modes and ACLs must allow the whole tree, even where a policy allows it. */
  private needsModes: boolean;
  /** The first refusal of modes and ACLs in a directory that the authorizer has allowed. */
  private fallbackRefusal: Failure<ExceptionCode> | undefined;
  /** The id of the directory at which the scan began. */
  readonly inodeId: number;
  /**
   * The uploads of other users, which pass the check although their entries are private. Maps each inode id to the rest
   * of the path after that of the top directory, such as `/a/b`.
   */
  readonly privateDirectories = new Map<number, string>();
  refusal: Failure<ExceptionCode> | undefined;

  /** `store` may be a snapshot of the tree's store, if the scan continues over several event-loop iterations. */
  constructor(
    tree: InodeTree,
    store: StoreReader,
    caller: Caller,
    top: Directory,
    path: string,
    access: Access,
    purpose: Purpose,
  ) {
    this.inodeId = top.id;
    this.tree = tree;
    this.store = store;
    this.caller = caller;
    this.access = access;
    this.isRemoval = purpose === 'removal';
    this.needsModes = purpose === 'summary' && tree.isSnapshot;
    const ancestors = tree.authorizer === undefined ? [] : resolvedPathOf(top).dirs;
    const closed = findUntraversableDirectory(
      tree,
      caller,
      ancestors[0]?.id === RETAINED_DELETIONS_ROOT_ID ? ancestors.slice(1) : ancestors,
    );
    this.topPath = path === '/' ? '' : path;
    this.top = { directory: top, path: this.topPath, closed };
    this.waiting = caller.superuser ? [] : [this.top];
  }

  /**
   * Identifies what the scan depends on, apart from the caller's identity, the authorizer's rules and the snapshot that it
   * reads. If an earlier scan with the same fingerprint has passed, all the directories that it checked still pass.
   */
  fingerprint(): string {
    const { directory, path, closed } = this.top;
    const { authorizer } = this.tree;
    const { call } = this.caller;
    const circumstances = authorizer && [call.address, authorizer.periodOf(call.nowMs()), closed?.id];
    return JSON.stringify([path, directory.id, directory.accessChangedIndex, directory.directoryCount, circumstances]);
  }

  /** Reduces a scan that has not begun to the top directory, whose decision is the one that is audited. */
  skipDescendants(): void {
    if (this.waiting.pop() !== undefined) this.refusal = this.check(this.top);
  }

  /** Checks about `budget` entries. Returns true when the scan has ended and `refusal` is final. */
  step(budget: number): boolean {
    let left = budget;
    while (left > 0 && this.refusal === undefined) {
      if (this.current === undefined) {
        const next = this.waiting.pop();
        if (next === undefined) return true;
        left--;
        if (!this.enter(next)) continue;
      }
      left -= this.scanEntries(left);
    }
    return this.refusal !== undefined;
  }

  /** Checks the directory itself. Returns false when its entries do not have to be checked. */
  private enter(next: Waiting): boolean {
    const { directory } = next;
    const empty = directory.childCount === 0;
    if (empty && this.isRemoval) {
      // A delete of the directory itself would be refused too.
      const { tree, caller } = this;
      this.refusal =
        tree.authorizer &&
        auditAndEnforceAccess(caller, findAuthorizerDenial(tree, caller, directory, next.path || '/', Access.EXECUTE));
      return false;
    }
    this.refusal = this.check(next);
    if (empty || this.refusal !== undefined) return false;
    this.current = next;
    this.after = undefined;
    return true;
  }

  private check({ directory, path: prefix, closed }: Waiting): Failure<ExceptionCode> | undefined {
    const path = prefix || '/';
    const { tree, caller, access } = this;
    if (tree.authorizer === undefined) {
      return caller.mayByMode(directory, access, tree)
        ? undefined
        : modeOrAclRefusal(tree.names, caller, directory, path, access);
    }
    const subject = { inode: directory, path, resource: path, dirs: closed === undefined ? [] : [closed] };
    // Another user's upload must not stop a recursive delete, a content summary or a snapshot diff.
    let outcome = authorize(tree, caller, subject, access, policyVerdictFor);
    if (denyOthersStagedFiles(outcome.request))
      this.privateDirectories.set(directory.id, prefix.slice(this.topPath.length));
    // As in Ranger, modes and ACLs must allow a whole removal if one directory is undecided. Unlike in Ranger, denials
    // below that directory also apply.
    if ((this.isRemoval || this.needsModes) && outcome.allowed) {
      this.needsModes ||= outcome.verdict === undefined;
      this.fallbackRefusal ??= checkModeAndAclFallback(tree, caller, subject, access);
      const refusal = this.needsModes ? this.fallbackRefusal : undefined;
      if (refusal !== undefined) outcome = { ...outcome, allowed: false, verdict: undefined, refusal };
    }
    return outcome.allowed && directory.id !== this.inodeId ? undefined : auditAndEnforceAccess(caller, outcome);
  }

  private scanEntries(budget: number): number {
    const { directory, path, closed: above } = this.current as Waiting;
    const closed = above ?? (this.tree.authorizer && findUntraversableDirectory(this.tree, this.caller, [directory]));
    const sticky = this.isRemoval && (directory.mode & STICKY_BIT) !== 0;
    let seen = 0;
    let stopped = false;
    const pausedAt = visitEntriesOrPause(
      this.store,
      directoryScanStartKey(this.keys, directory.id, this.after),
      this.keys.to(TablePrefix.ENTRIES, directory.id),
      (key, value) => {
        if (seen >= budget) {
          stopped = true;
          return false;
        }
        seen++;
        const name = entryNameInRowKey(key);
        this.after = name;
        if (value[0] !== InodeKind.DIRECTORY && !sticky) return true;
        const child: Inode = this.tree.peek(directory, name, value);
        if (sticky) {
          this.refusal = checkSticky(this.tree.names, this.caller, directory, child, `${path}/${name}`);
          if (this.refusal !== undefined) return false;
        }
        if (child.kind === InodeKind.DIRECTORY)
          this.waiting.push({ directory: child, path: `${path}/${name}`, closed });
        return true;
      },
    );
    if (pausedAt !== undefined) {
      this.after = pausedAt;
      return budget;
    }
    if (!stopped) this.current = undefined;
    return Math.max(seen, 1);
  }
}

/** The lower bound of a directory's entries after the one named `after`, or of all entries without `after`. */
export function directoryScanStartKey(keys: RowKeyBuilder, directory: number, after: string | undefined): Uint8Array {
  if (after === undefined || after === '') return keys.from(TablePrefix.ENTRIES, directory);
  const key = keys.entry(directory, after);
  const next = Buffer.alloc(key.length + 1);
  next.set(key);
  return next;
}
