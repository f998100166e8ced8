import type { Random } from '@rfs/base/env';

const KIB = 1024;
/** The replication factors that files get. */
export const REPLICATION_FACTORS = [2, 3, 4];
/** The directory of the workload, which is a bucket and the root of the mount too. */
export const WORKLOAD_ROOT = '/mixed';
/** The directories that get files. workload.sh gives them their policies. */
export const WORKLOAD_DIRECTORIES = [
  'plain',
  'lz4',
  'both',
  'both/rs',
  'xor',
  'snap',
  'snap/rs',
  'ruled',
  'zone',
  'zone/rs',
].map((name) => `${WORKLOAD_ROOT}/${name}`);
export const SNAPSHOTTABLE_DIRECTORY_PATH = `${WORKLOAD_ROOT}/snap`;
export const ENCRYPTION_ZONE_PATH = `${WORKLOAD_ROOT}/zone`;

/** A wrong answer, or a cluster that does not heal. A call that is refused or fails is no fault by itself. */
export class WorkloadCheckError extends Error {
  override readonly name = 'WorkloadCheckError';
}

export function pick<T>(random: Random, among: readonly T[]): T {
  return among[random.below(among.length)] as T;
}

export function isInSnapshot(path: string): boolean {
  return path.includes('/.snapshot/');
}

/** Throws a WorkloadCheckError unless the bytes are equal. `how` is the subject of its message. */
export function assertSameBytes(how: string, path: string, got: Buffer, wanted: Buffer): void {
  if (got.equals(wanted)) return;
  let at = 0;
  while (at < got.length && got[at] === wanted[at]) at++;
  throw new WorkloadCheckError(
    `${how} of ${path} has ${got.length} bytes for ${wanted.length}, which differ from byte ${at} on`,
  );
}

/** What the file system must hold. */
export class ExpectedFileSystem {
  /** The content of each file by its path, also of those in snapshots. */
  readonly files = new Map<string, Buffer>();
  readonly snapshots: string[] = [];

  /** The paths of the files outside snapshots. */
  get current(): string[] {
    return [...this.files.keys()].filter((path) => !isInSnapshot(path));
  }

  bytesOf(path: string): Buffer {
    return this.files.get(path) as Buffer;
  }

  addSnapshot(name: string): void {
    this.snapshots.push(name);
    for (const path of this.current.filter((each) => each.startsWith(`${SNAPSHOTTABLE_DIRECTORY_PATH}/`))) {
      this.files.set(
        path.replace(SNAPSHOTTABLE_DIRECTORY_PATH, `${SNAPSHOTTABLE_DIRECTORY_PATH}/.snapshot/${name}`),
        this.bytesOf(path),
      );
    }
  }

  removeSnapshot(name: string): void {
    this.snapshots.splice(this.snapshots.indexOf(name), 1);
    for (const path of this.files.keys()) if (path.includes(`/.snapshot/${name}/`)) this.files.delete(path);
  }
}

/** A length near that of a chunk, a cell, a stripe, a block or a group. 4093 is the size that marks a compressed replica. */
export function randomBoundaryLength(random: Random): number {
  const kibs = [32, 64, 128, 192, 256, 512, 768, 1024];
  const base = pick(random, [0, 512, 4093, ...kibs.map((each) => each * KIB)]);
  return Math.max(0, base + pick(random, [0, 0, 0, -1, 1, random.below(70_000)]));
}

/** Mostly one of three texts, so that blocks can be compressed and many are equal. No byte is zero, so padding shows. */
export function randomFileContent(random: Random, length: number): Buffer {
  if (random.below(5) === 0) return Buffer.from(random.bytes(length).map((byte) => byte || 1));
  const bytes = Buffer.alloc(length);
  for (let at = 0, state = 1 + random.below(3); at < length;) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    at += bytes.write(`INFO the request number ${state >>> 8} of this log was answered without any delay\n`, at);
  }
  return bytes;
}
