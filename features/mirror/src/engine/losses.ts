// What a failover and a failback lose. These functions take no lock and change nothing.
import { type Loss, type LossReport, lossReport } from '@rfs/base/losses';
import { UNMIRRORED_TRASH } from '@rfs/protocol/attributes';
import { parseSnapshotName } from './names.js';
import { checkSource, commonCheckpoint } from './pairing.js';
import { type Checkpoint, readState, type State } from './state.js';
import { checkTarget, foreignChangesOf, type MirrorEnvironment, promotedCheckpoint } from './target.js';
import type { Tree } from './tree.js';
import { lostTree, unsentChanges } from './unsent.js';

const NOT_COPIED =
  'Quotas, storage and erasure coding policies of directories, tiering and lifecycle rules, and snapshots were not copied.';

/**
 * What the target lacks if it is promoted now. The paths are those of the target. Throws MirrorRefused and FailureError.
 * @param source the source if it is reachable. Only the source knows the changes after the recovery point
 */
export async function promotionLosses(
  source: Tree | undefined,
  target: Tree,
  environment: MirrorEnvironment,
): Promise<LossReport> {
  const state = checkTarget(target, await readState(target));
  const checkpoint = promotedCheckpoint(target, state);
  const local = state.isPromoted ? [] : await changedAtTarget(target, state);
  if (source === undefined) {
    const unknown = `Changes at ${state.source} after the recovery point, and its ${UNMIRRORED_TRASH}, are lost but not listed. To list them, also name the source.`;
    return { ...reportOf(target, checkpoint, local, [unknown, NOT_COPIED]), isIncomplete: true };
  }
  await checkSource(source, target, state);
  const unsent = await unsentChanges(source, checkpoint, undefined, environment);
  const trash = await lostTree(source, UNMIRRORED_TRASH, 'the trash is not copied');
  return reportOf(target, checkpoint, [...local, ...unsent, ...trash], [NOT_COPIED]);
}

/**
 * What a failback removes from the old source: its changes that never reached the promoted copy. The report is the same before
 * the failback and during its first round, and empty afterwards. Throws MirrorRefused and FailureError.
 */
export async function failbackLosses(
  promoted: Tree,
  oldSource: Tree,
  environment: MirrorEnvironment,
): Promise<LossReport> {
  const state = await readState(oldSource);
  const begun = state?.isPromoted === false ? state : undefined;
  if (begun !== undefined && (begun.saved === undefined || begun.complete === undefined))
    return lossReport(undefined, [], [`${oldSource.uri} is already the target of a mirror from ${begun.source}.`]);
  const common = begun?.complete ?? (await commonCheckpoint(promoted, oldSource, await readState(promoted)));
  const unsent = await unsentChanges(oldSource, common, begun?.saved, environment);
  const kept = `The snapshot ${begun?.saved ?? 'before-mirror-TIME'} of ${oldSource.uri} keeps these changes until it is deleted.`;
  return reportOf(oldSource, common, unsent, [kept]);
}

/** Builds a loss report from `losses`, which have relative paths, and from the round's open and skipped files. */
function reportOf(tree: Tree, round: Checkpoint, losses: readonly Loss[], caveats: readonly string[]): LossReport {
  const all: Loss[] = [
    ...losses,
    ...round.openFiles.map((path): Loss => ({ kind: 'open', path, reason: 'being written at the recovery point' })),
    ...round.skipped.map((path): Loss => ({ kind: 'lost', path, reason: 'skipped by the mirror' })),
  ];
  return lossReport(
    parseSnapshotName(round.snapshot)?.timeMs,
    all.map((loss) => ({ ...loss, path: tree.absolute(loss.path) })),
    caveats,
  );
}

/** The entries of the copy that another client has changed since the last round. */
async function changedAtTarget(target: Tree, state: State): Promise<Loss[]> {
  const base = state.saved ?? state.complete?.snapshot;
  if (base === undefined) return [];
  const copy = target.snapshot(base);
  const losses: Loss[][] = [];
  for (const { kind, path } of await foreignChangesOf(target, state)) {
    const reason = `${kind} at the target by another client`;
    if (kind === 'deleted' || kind === 'renamed') losses.push(await lostTree(copy, path, reason));
    else if (kind === 'modified' && (await copy.status(path))?.kind === 'file')
      losses.push([{ kind: 'replaced', path, reason }]);
  }
  return losses.flat();
}
