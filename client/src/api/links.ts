import type { NameOptions } from './directories.js';
import type { Abortable } from './stats.js';

/** The methods of a `FileSystem` for links. Only `stat`, `realpath` and `cp` follow a symbolic link. The others fail with `ELOOP`. */
export interface LinkCalls {
  /** The absolute path of an existing entry, with all symbolic links resolved. */
  realpath(path: string, options?: BufferEncoding | NameOptions<BufferEncoding>): Promise<string>;
  realpath(path: string, options: 'buffer' | NameOptions<'buffer'>): Promise<Buffer>;
  /** The target of a symbolic link. Fails with `EINVAL` for another kind of entry. */
  readlink(path: string, options?: BufferEncoding | NameOptions<BufferEncoding>): Promise<string>;
  readlink(path: string, options: 'buffer' | NameOptions<'buffer'>): Promise<Buffer>;
  /** Creates a symbolic link at `path`. Fails with `ENOTSUP` unless the cluster has `rfs.namenode.symlinks.enabled`. `type` is ignored, as on Linux. */
  symlink(target: string, path: string, type?: string | null, options?: Abortable): Promise<void>;
  /** Always fails with `EPERM`, as on a local file system without hard links. */
  link(existingPath: string, newPath: string): Promise<void>;
}
