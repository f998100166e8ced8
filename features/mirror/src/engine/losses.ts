// What a failover and a failback lose. These functions take no lock and change nothing.
import { createLossReport, type LossReport, type LossReportEntry } from '@rfs/base/loss-report';
import { UNMIRRORED_TRASH_NAME } from '@rfs/protocol/attributes';
import type { ClusterDirectory } from './cluster-directory.js';
import { checkTargetMirrorsSource, commonSnapshotAtPromotion } from './pairing.js';
import { parseSnapshotName } from './snapshot-names.js';
import { type CommonSnapshot, type MirrorState, readState } from './state.js';
import {
  fetchUnplannedTargetChanges,
  type MirrorEnvironment,
  requireMirrorTarget,
  snapshotAtPromotion,
} from './target.js';
import { listSubtreeAsLost, unsentChanges } from './unsent-changes.js';

const NOT_COPIED =
  'Quotas, storage and erasure coding policies of directories, tiering and lifecycle rules, and snapshots were not copied.';

/**
 * What the target lacks if it is promoted now. The paths are those of the target. Throws MirrorRefused and FailureError.
 * @param source the source if it is reachable. Only the source knows the changes after the recovery point
 */
export async function promotionLosses(
  source: ClusterDirectory | undefined,
  target: ClusterDirectory,
  environment: MirrorEnvironment,
): Promise<LossReport> {
  const state = requireMirrorTarget(target, await readState(target));
  const checkpoint = snapshotAtPromotion(target, state);
  const local = state.isPromoted ? [] : await changedAtTarget(target, state);
  if (source === undefined) {
    const unknown = `Changes at ${state.source} after the recovery point, and its ${UNMIRRORED_TRASH_NAME}, are lost but not listed. To list them, also name the source.`;
    return { ...reportOf(target, checkpoint, local, [unknown, NOT_COPIED]), isIncomplete: true };
  }
  await checkTargetMirrorsSource(source, target, state);
  const unsent = await unsentChanges(source, checkpoint, undefined, environment);
  const trash = await listSubtreeAsLost(source, UNMIRRORED_TRASH_NAME, 'the trash is not copied');
  return reportOf(target, checkpoint, [...local, ...unsent, ...trash], [NOT_COPIED]);
}

/**
 * What a failback removes from the old source: its changes that never reached the promoted copy. The report is the same before
 * the failback and during its first round, and empty afterwards. Throws MirrorRefused and FailureError.
 */
export async function failbackLosses(
  promoted: ClusterDirectory,
  oldSource: ClusterDirectory,
  environment: MirrorEnvironment,
): Promise<LossReport> {
  const state = await readState(oldSource);
  const begun = state?.isPromoted === false ? state : undefined;
  if (begun !== undefined && (begun.saved === undefined || begun.complete === undefined))
    return createLossReport(
      undefined,
      [],
      [`${oldSource.uri} is already the target of a mirror from ${begun.source}.`],
    );
  const common = begun?.complete ?? (await commonSnapshotAtPromotion(promoted, oldSource, await readState(promoted)));
  const unsent = await unsentChanges(oldSource, common, begun?.saved, environment);
  const kept = `The snapshot ${begun?.saved ?? 'before-mirror-TIME'} of ${oldSource.uri} keeps these changes until it is deleted.`;
  return reportOf(oldSource, common, unsent, [kept]);
}

/** Builds a loss report from `losses`, which have relative paths, and from the round's open and skipped files. */
function reportOf(
  tree: ClusterDirectory,
  round: CommonSnapshot,
  losses: readonly LossReportEntry[],
  caveats: readonly string[],
): LossReport {
  const all: LossReportEntry[] = [
    ...losses,
    ...round.openFiles.map(
      (path): LossReportEntry => ({ kind: 'open', path, reason: 'being written at the recovery point' }),
    ),
    ...round.skipped.map((path): LossReportEntry => ({ kind: 'lost', path, reason: 'skipped by the mirror' })),
  ];
  return createLossReport(
    parseSnapshotName(round.snapshot)?.timeMs,
    all.map((loss) => ({ ...loss, path: tree.absolute(loss.path) })),
    caveats,
  );
}

/** The entries of the copy that another client has changed since the last round. */
async function changedAtTarget(target: ClusterDirectory, state: MirrorState): Promise<LossReportEntry[]> {
  const base = state.saved ?? state.complete?.snapshot;
  if (base === undefined) return [];
  const copy = target.snapshot(base);
  const losses: LossReportEntry[][] = [];
  for (const { kind, path } of await fetchUnplannedTargetChanges(target, state)) {
    const reason = `${kind} at the target by another client`;
    if (kind === 'deleted' || kind === 'renamed') losses.push(await listSubtreeAsLost(copy, path, reason));
    else if (kind === 'modified' && (await copy.status(path))?.kind === 'file')
      losses.push([{ kind: 'replaced', path, reason }]);
  }
  return losses.flat();
}
