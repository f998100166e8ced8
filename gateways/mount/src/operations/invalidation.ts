import type { MountContext } from './context.js';

/** The fields of an event of the change feed that matter here (docs/data/events.md). */
export interface ChangeEvent {
  readonly type: string;
  /** Null for the source of a rename that the user may not see. */
  readonly path: string | null;
  readonly destination?: string;
  readonly overwrite?: boolean;
  readonly time?: number;
  /** In an event of the type `attributes`: the file was truncated to this length. */
  readonly length?: number;
}

/**
 * Invalidates the kernel's cache for whatever an event has changed. The kernel caches no negative entries, so a new
 * name needs no notification.
 */
export async function invalidateKernelCache(
  context: MountContext,
  rootPath: string,
  event: ChangeEvent,
): Promise<void> {
  const { inodes, kernel } = context;
  const { type, path, destination, overwrite = false, time = 0, length } = event;
  const changesNames = ['mkdir', 'create', 'rename', 'delete'].includes(type);

  async function changedAt(path: string | null | undefined, isNameGone: boolean): Promise<void> {
    const prefix = rootPath === '/' ? rootPath : `${rootPath}/`;
    if (path == null || !`${path}/`.startsWith(prefix)) return;
    const names = path.length > prefix.length ? path.slice(prefix.length).split('/') : [];
    const inode = inodes.find(names);
    for (const changed of [inode, changesNames ? inodes.find(names.slice(0, -1)) : undefined]) {
      if (changed === undefined) continue;
      inodes.changed(changed);
      kernel.invalidateAttributes(changed.id);
    }
    // Not awaited, so that pending calls on this file do not delay other events.
    if (type === 'attributes' && length !== undefined) void context.openFileOf(inode)?.truncated(length, time);
    if (isNameGone && inode?.place !== undefined) await kernel.invalidateName(inode.place.parent.id, inode.place.name);
  }

  await changedAt(path, type === 'rename' || type === 'delete' || overwrite);
  await changedAt(destination, overwrite);
}
