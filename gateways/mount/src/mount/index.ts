import type { Logger } from '@rfs/base/log';
import type { FileStatus } from '@rfs/client/dfs';
import { Spool, type SpoolOptions } from '../files/index.js';
import {
  createInspectionTest,
  ErrnoError,
  type ErrorMapper,
  FuseDevice,
  FuseSession,
  MAX_FUSE_DATA_BYTES,
  mountDeviceNumberAt,
} from '../fuse/index.js';
import {
  type ChangeEvent,
  createFuseFileSystem,
  errnoOf,
  invalidateKernelCache,
  MountContext,
  type MountContextOptions,
} from '../operations/index.js';

export interface MountOptions extends Omit<MountContextOptions, 'spool' | 'device' | 'isInspecting'> {
  /** The directory in the cluster. */
  readonly root: FileStatus;
  /** The local directory, as an absolute path. */
  readonly directory: string;
  /** What mount(8) and df show as the source. */
  readonly source: string;
  readonly isReadOnly: boolean;
  readonly spool: SpoolOptions;
  /** For starting fusermount3. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly log: Logger;
}

/** A directory of the cluster that is mounted. */
export interface Mount {
  /** Resolves when the directory has been unmounted, by any means, and the last program has closed its files. */
  readonly ended: Promise<void>;
  /** Unmounts lazily: programs can continue to use their open files. Throws StartRefused. */
  unmount(): Promise<void>;
  /** Handles an event of the change feed. Calls must not overlap. */
  changed(event: ChangeEvent): Promise<void>;
}

/** Mounts a directory with FUSE and serves it. Linux only. Throws StartRefused. */
export async function startMount(options: MountOptions): Promise<Mount> {
  const spool = new Spool(options.spool, options.random);
  if (!options.isReadOnly) await spool.prepare();
  const device = await FuseDevice.mount(options.directory, kernelOptions(options), options.environment);
  const session = new FuseSession(device);
  const context = new MountContext(options.root, session, {
    ...options,
    spool,
    isInspecting: createInspectionTest(options.clock),
    device: await mountDeviceNumberAt(options.directory),
  });
  return {
    ended: session.serve(createFuseFileSystem(context), loggingErrors(context, options.log)),
    unmount: () => device.unmount(),
    changed: (event) => invalidateKernelCache(context, options.root.path, event),
  };
}

function kernelOptions({ source, isReadOnly, allowsOthers }: MountOptions): string[] {
  // All users share the kernel's caches, so the kernel must check permissions itself.
  const sharing = allowsOthers ? ['allow_other', 'default_permissions'] : [];
  // INIT limits a request in pages, which can have 64 KiB. That would let a direct read overrun its buffer.
  const common = ['subtype=rfs', `max_read=${MAX_FUSE_DATA_BYTES}`];
  return [`fsname=${source.replace(/[\\,]/g, '\\$&')}`, ...common, isReadOnly ? 'ro' : 'rw', ...sharing];
}

/** A program gets only an errno, so the reason goes to the log. A bug fails only the one system call. */
function loggingErrors({ inodes }: MountContext, log: Logger): ErrorMapper {
  return (error, operation, { nodeId, uid }) => {
    const refusal = errnoOf(error);
    if (refusal?.message === '') return refusal;
    const facts = { operation, path: inodes.pathOf(nodeId), uid };
    if (refusal === undefined) log.error('internal error in a system call', { ...facts, error });
    else log.warn('a system call on the mount failed', { ...facts, errno: refusal.errno, reason: refusal.message });
    return refusal ?? new ErrnoError('EIO');
  };
}
