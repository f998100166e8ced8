import type { BlockId } from '@rfs/base/ids';
import type { ReplicaStore } from '@rfs/datanode/store';
import type { SimDisk, SimInode } from '../data-path/machines/disk.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimVolumeHost } from './machine.js';

/** All blocks of a run are in subdir0/subdir0 to subdir0/subdir9. */
const FINALIZED_DATA = /finalized\/subdir0\/subdir(\d)\/blk_(\d+)$/;

/** The content of each file of a disk, by its path. */
type Contents = ReadonlyMap<string, Uint8Array>;

interface Finalized {
  readonly path: string;
  readonly blockId: BlockId;
  readonly stamp: number;
  readonly inode: SimInode;
}

/** Remembers what the mounted disks hold before a start, and checks what the start has made of it. */
export class DatanodeStartupChecker {
  private readonly machine: SimVolumeHost;
  private readonly before: ReadonlyMap<SimDisk, Contents>;
  private readonly finalized: ReadonlyMap<SimDisk, readonly Finalized[]>;

  constructor(machine: SimVolumeHost) {
    const volumes = [...machine.mounts.values()];
    this.machine = machine;
    this.before = new Map(
      volumes.map((volume) => [volume, new Map([...volume.files].map(([path, { bytes }]) => [path, bytes]))]),
    );
    this.finalized = new Map(volumes.map((volume) => [volume, finalizedOn(volume)]));
  }

  /** However a start ends, it destroys no finalized replica. At most it moves one to the trash of its disk. */
  checkNothingLost(): void {
    for (const [volume, replicas] of this.finalized) {
      const left = new Set(volume.files.values());
      for (const { path, inode } of replicas) {
        const isWhole = left.has(inode) && inode.bytes === this.before.get(volume)!.get(path);
        assertInvariant(isWhole, 'deletion', () => `the start has destroyed ${path}`);
      }
    }
  }

  /** A start writes nothing but the lock file to the disks that are not in `used`. */
  checkUnchanged(used: readonly SimDisk[]): void {
    for (const [volume, old] of this.before) {
      if (used.includes(volume)) continue;
      for (const path of new Set([...old.keys(), ...volume.files.keys()])) {
        const isSame = old.get(path) === volume.files.get(path)?.bytes;
        assertInvariant(isSame || path === '/in_use.lock', 'refused disk', () => `the start has changed ${path}`);
      }
    }
  }

  /** Each storage is used once, and of each block that can be read there, the newest replica is served as it is. */
  checkServes(store: ReplicaStore): void {
    const working = store.volumes.filter(({ failure }) => failure === null);
    const used = working.map(({ directory }) => this.machine.mounts.get(directory)!);
    this.checkUnchanged(used);
    for (const { path, blockId, stamp, inode } of used.flatMap((volume) => this.finalized.get(volume)!)) {
      if (inode.isBad) continue;
      const view = store.view(blockId);
      assertInvariant(
        view !== null && view.generationStamp >= stamp,
        'served',
        () => `${path} with stamp ${stamp} is not served`,
      );
      if (view.state !== 'FINALIZED') continue;
      const [volume, inside] = this.machine.resolve(store.pathsAt(view.volume, blockId, view.generationStamp).data);
      const lengthBytes = contentLength(volume.files.get(inside));
      assertInvariant(lengthBytes !== undefined, 'deletion', () => `the replica in use of ${path} has no file`);
      assertInvariant(
        lengthBytes === view.lengthBytes,
        'length',
        () => `${path} has ${lengthBytes} bytes, not ${view.lengthBytes}`,
      );
    }
    const storages = new Set([...this.before].map(([volume, old]) => storageOf(old) ?? volume));
    const damaged = [...storages].filter((storage) => !this.isUsable(storage)).length;
    assertInvariant(
      working.length <= storages.size && working.length >= storages.size - damaged,
      'volumes',
      () => `${working.length} volumes work, of ${storages.size} storages with ${damaged} damaged ones`,
    );
  }

  /** False when a disk of this storage has an empty VERSION file. */
  private isUsable(storage: string | SimDisk): boolean {
    return [...this.before].every(
      ([volume, old]) =>
        (storageOf(old) ?? volume) !== storage ||
        ![...old].some(([path, bytes]) => path.endsWith('/VERSION') && bytes.length === 0),
    );
  }
}

/** The files in a backup with hard links never change. */
export function checkHardLinkBackupUnchanged(linked: ReadonlyMap<SimInode, Uint8Array>): void {
  for (const [{ bytes, number }, saved] of linked) {
    assertInvariant(Buffer.compare(bytes, saved) === 0, 'backup', () => `inode ${number} has changed`);
  }
}

/** A compressed file has the length of its content in its header, unless it was cut short. */
function contentLength(inode: SimInode | undefined): number | undefined {
  if (inode === undefined) return undefined;
  const bytes = Buffer.from(inode.bytes);
  const isCompressed = bytes.length % 4096 === 4093 && bytes.toString('latin1', 0, 8) === 'rfscmp01';
  return isCompressed ? Number(bytes.readBigUInt64BE(16)) : bytes.length;
}

function storageOf(contents: Contents): string | undefined {
  return /storageID=(.*)/.exec(Buffer.from(contents.get('/current/VERSION') ?? []).toString())?.[1];
}

/** The data files that are in their right directory and have checksums. */
function finalizedOn({ files }: SimDisk): Finalized[] {
  return [...files].flatMap(([path, inode]) => {
    const [, subdir, id] = FINALIZED_DATA.exec(path) ?? [];
    if (id === undefined || Number(id) >> 8 !== Number(subdir)) return [];
    const metas = [...files.keys()].filter((other) => other.startsWith(`${path}_`));
    // Of several meta files, any may be the one that matches.
    const stamp = Math.min(...metas.map((meta) => Number.parseInt(meta.slice(path.length + 1), 10)));
    return metas.length === 0 ? [] : [{ path, blockId: Number(id) as BlockId, stamp, inode }];
  });
}
