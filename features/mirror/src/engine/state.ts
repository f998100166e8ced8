import { blake3 } from '@rfs/base/checksum';
import { SYSTEM_DIRECTORY } from '@rfs/client/data-movement';
import type { DfsClient } from '@rfs/client/dfs';
import type { ClusterDirectory } from './cluster-directory.js';
import type { SyncPlan } from './plan.js';
import { MirrorRefused } from './refusal.js';
import { parseSnapshotName } from './snapshot-names.js';

/** Contains one directory for each mirror target in the cluster, with its state and locks. */
export const MIRROR_STATE_DIRECTORY = `${SYSTEM_DIRECTORY}/mirror`;

const FORMAT_VERSION = 1;

/** A snapshot that both sides have, or will have. */
export interface CommonSnapshot {
  readonly snapshot: string;
  /** Files that were being written. They may have grown in the source's snapshot, and then no diff shows that. */
  readonly openFiles: readonly string[];
  /** Entries that could not be copied. The target lacks them, or has an older state of them. */
  readonly skipped: readonly string[];
}

/** The persistent state of a mirror, stored in the target cluster. */
export interface MirrorState {
  readonly mirrorId: string;
  /** The inode id of the target. A directory that is recreated at the same path has no state. */
  readonly targetId: number;
  /** The source, for messages only. A directory is identified as the source by having the snapshot `complete`. */
  readonly source: string;
  readonly startedMs: number;
  readonly isPromoted: boolean;
  /** Undefined before the first round has ended. */
  readonly complete?: CommonSnapshot | undefined;
  /** Until the first round has ended: the snapshot that preserves the target's original contents. */
  readonly saved?: string | undefined;
  /** A round that has all its bytes in the target's cluster. Storing it is the commit point. */
  readonly committed?: (CommonSnapshot & { readonly plan: SyncPlan }) | undefined;
}

/** The path of a file of the mirror into `target`. The name of its directory is a digest, because a path may be too long for one. */
export function controlFilePath(target: ClusterDirectory, name: string): string {
  const digest = Buffer.from(blake3(Buffer.from(target.root))).toString('hex', 0, 16);
  return `${MIRROR_STATE_DIRECTORY}/${digest}/${name}`;
}

/** Undefined if no mirror has ever written to this directory. */
export async function readState(target: ClusterDirectory): Promise<MirrorState | undefined> {
  const path = controlFilePath(target, 'state.json');
  if ((await target.client.getFileInfo(path)) === undefined) return undefined;
  const { state } = await readStored(target.client, path);
  return state.targetId === (await target.status(''))?.fileId ? state : undefined;
}

/** The directories of a cluster that are copies, and are not promoted. Only for superusers. */
export async function* listMirrorTargets(client: DfsClient): AsyncGenerator<{ root: string; state: MirrorState }> {
  if ((await client.getFileInfo(MIRROR_STATE_DIRECTORY)) === undefined) return;
  for await (const { path } of client.list(MIRROR_STATE_DIRECTORY)) {
    const file = `${path}/state.json`;
    if ((await client.getFileInfo(file)) === undefined) continue;
    const { target: root, state } = await readStored(client, file);
    if (!state.isPromoted && state.targetId === (await client.getFileLinkInfo(root))?.fileId) yield { root, state };
  }
}

/** The age of the target's newest snapshot, which is what a disaster would lose. Before the first one, the age of the mirror. */
export function lagMsOf({ complete, startedMs }: MirrorState, nowMs: number): number {
  return nowMs - (complete === undefined ? startedMs : parseSnapshotName(complete.snapshot)!.timeMs);
}

/** Replaces the state in one step. It survives a power loss. */
export async function writeState(target: ClusterDirectory, state: MirrorState): Promise<void> {
  const path = controlFilePath(target, 'state.json');
  const out = await target.client.create(`${path}.new`, { overwrite: true, mode: 0o600, syncBlocks: true });
  try {
    await out.write(Buffer.from(JSON.stringify({ version: FORMAT_VERSION, target: target.root, state })));
    await out.close();
  } finally {
    out.abort();
  }
  await target.client.rename2(`${path}.new`, path, { overwrite: true });
}

/**
 * Only superusers can write the state file, and its blocks have checksums. So checking the version is enough
 * validation.
 */
async function readStored(client: DfsClient, path: string): Promise<{ target: string; state: MirrorState }> {
  const stream = await client.open(path);
  const bytes = Buffer.alloc(stream.lengthBytes);
  await stream.read(0, bytes);
  try {
    const stored = JSON.parse(bytes.toString());
    if (stored?.version === FORMAT_VERSION) return stored;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new MirrorRefused(
    `${path} is not the state of a mirror in format ${FORMAT_VERSION}. Use the version of rfs that wrote it, or ` +
      'delete it and start over with --once --overwrite',
  );
}
