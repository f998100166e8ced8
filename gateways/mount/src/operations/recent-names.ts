import type { Clock } from '@rfs/base/env';
import type { Inode } from '../files/index.js';
import type { FuseRequestOf } from '../fuse/index.js';

/** The most threads whose names are remembered. */
const MAX_LISTERS = 64;

type Caller = Pick<FuseRequestOf<'lookup'>, 'uid' | 'threadId'>;

/** When the namenode was asked. */
export interface AskedAt {
  /** `InodeTable.version` */
  readonly version: number;
  /** On the monotonic clock. */
  readonly askedMs: number;
}

/** A thread that has listed a directory. */
interface Lister {
  readonly names: WeakMap<Inode, AskedAt & { readonly parentId: number; readonly name: string }>;
  /** The time of its last listing or lookup. */
  activeMs: number;
}

/**
 * The names that the namenode has recently shown to each thread that lists directories (rule 10 of
 * docs/contributing/mount.md). Each user has their own, because the namenode has checked only that user's permissions.
 */
export class RecentNames {
  private readonly listers = new Map<string, Lister>();
  private readonly clock: Clock;
  private readonly lifetimeMs: number;

  /** @param lifetimeMs applies to each name, and to a thread that neither lists nor looks up anything */
  constructor(clock: Clock, lifetimeMs: number) {
    this.clock = clock;
    this.lifetimeMs = lifetimeMs;
  }

  /** Begins to remember the names of a thread, unless too many others are listing. */
  listing(caller: Caller): void {
    if (this.activeLister(caller) !== undefined) return;
    for (const [key, { activeMs }] of this.listers) if (this.remainingMs(activeMs) <= 0) this.listers.delete(key);
    if (this.listers.size >= MAX_LISTERS) return;
    this.listers.set(keyOf(caller), { names: new WeakMap(), activeMs: this.clock.monotonicMs() });
  }

  /** Records that the namenode has shown the caller an inode under its present name. */
  remember(caller: Caller, inode: Inode, asked: AskedAt): void {
    if (inode.place === undefined) return;
    const { parent, name } = inode.place;
    this.activeLister(caller)?.names.set(inode, { ...asked, parentId: parent.id, name });
  }

  /** The inode that the caller saw under a name, and for how much longer it may be used. Undefined after a known change. */
  recall(caller: Caller, parent: Inode, name: string): { inode: Inode; validMs: number } | undefined {
    const inode = parent.children?.get(name);
    const seen = inode && this.activeLister(caller)?.names.get(inode);
    if (inode === undefined || seen?.parentId !== parent.id || seen.name !== name) return undefined;
    const validMs = this.remainingMs(seen.askedMs);
    return validMs > 0 && Math.max(inode.changedAt, parent.changedAt) <= seen.version ? { inode, validMs } : undefined;
  }

  /** The caller's record, which this use keeps alive. */
  private activeLister(caller: Caller): Lister | undefined {
    const lister = this.listers.get(keyOf(caller));
    if (lister === undefined || this.remainingMs(lister.activeMs) <= 0) return undefined;
    lister.activeMs = this.clock.monotonicMs();
    return lister;
  }

  private remainingMs(sinceMs: number): number {
    return sinceMs + this.lifetimeMs - this.clock.monotonicMs();
  }
}

function keyOf({ uid, threadId }: Caller): string {
  return `${uid}/${threadId}`;
}
