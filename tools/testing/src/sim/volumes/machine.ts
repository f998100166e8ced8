import { posix } from 'node:path';

export interface SimVolumeInode {
  readonly number: number;
  bytes: Uint8Array;
  links: number;
  isSticky: boolean;
  /** It lies on a bad sector: every access gives EIO. */
  isBad: boolean;
}

/** One file system, by paths that begin with `/` at its root. */
export interface SimVolume {
  readonly files: Map<string, SimVolumeInode>;
  readonly directories: Set<string>;
}

/** The file systems of a datanode's machine, and where they are mounted. They outlive its processes. */
export class SimVolumeHost {
  /** By mount point, such as /data0. In this order they are in `dfs.datanode.data.dir`. */
  readonly mounts = new Map<string, SimVolume>();
  bootId = 1;
  /** False for a network file system whose locks do not exclude a second mount. */
  hasSharedLocks = true;
  private inodes = 0;

  newVolume(): SimVolume {
    return { files: new Map(), directories: new Set(['/']) };
  }

  newInode(bytes: Uint8Array): SimVolumeInode {
    return { number: ++this.inodes, bytes, links: 1, isSticky: false, isBad: false };
  }

  /** Like `cp -a`. The bytes of an inode are replaced and never changed, so both can share them. */
  copyOf({ files, directories }: SimVolume): SimVolume {
    const copies = [...files].map(
      ([path, { bytes, isSticky }]) => [path, { ...this.newInode(bytes), isSticky }] as const,
    );
    return { files: new Map(copies), directories: new Set(directories) };
  }

  /** The file system of an absolute path, and the path within it. */
  resolve(path: string): [volume: SimVolume, inside: string] {
    const [, mount = '', inside] = /^(\/[^/]+)(.*)$/.exec(path) ?? [];
    const volume = this.mounts.get(mount);
    if (volume === undefined) throw new Error(`nothing is mounted at ${path}`);
    return [volume, inside || '/'];
  }
}

/** Like `mkdir -p`. */
export function makeSimVolumeDirectory({ directories }: SimVolume, path: string): void {
  for (let at = path; !directories.has(at); at = posix.dirname(at)) directories.add(at);
}
