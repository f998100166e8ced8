import { formatWithBinaryPrefix } from '@rfs/base/java-text';
import type { DfsAdminClient } from '@rfs/cli/commands/dfsadmin';
import { formatLayoutVersion } from '@rfs/protocol/layout-versions';
import type { RfsTrialProto } from '@rfs/protocol/messages';

const sizeText = (bytes: number): string => formatWithBinaryPrefix(bytes, 'B', 2);
const dateText = (ms: number): string => new Date(ms).toLocaleString('sv');

/** What `rfs adopt` prints. Throws FailureError. */
export async function describeTrialPeriod({ namenodes }: DfsAdminClient, json: boolean): Promise<string> {
  const { trial } = await namenodes.call('rfsGetTrial', {});
  if (json) return jsonOf(trial);
  if (trial === undefined) return 'This cluster was not migrated from Apache HDFS.';
  const since = `This cluster was migrated from Apache HDFS on ${dateText(trial.startedMs)}`;
  if (trial.finalizedMs !== undefined) return `${since}. Its trial was finalized on ${dateText(trial.finalizedMs)}.`;
  return [
    `${since}, and is in its trial period.`,
    `Its datanodes keep deleted replicas, about ${sizeText(trial.heldBytes)} so far.`,
    `A rollback writes ${formatLayoutVersion(trial.layoutVersion)}.`,
    '',
    '  To finalize and free that space:  rfs adopt --finalize',
    '  To roll back, stop rfs and run:   rfs namenode --export',
  ].join('\n');
}

/** Ends the trial, and returns what to print. Throws FailureError. */
export async function finalizeTrialPeriod(
  { namenodes }: DfsAdminClient,
  force: boolean,
  json: boolean,
): Promise<string> {
  const { trial } = await namenodes.call('rfsFinalizeTrial', { force });
  if (json) return jsonOf(trial);
  return `The trial is finalized. The datanodes empty their trash, which had about ${sizeText(trial?.heldBytes ?? 0)}.`;
}

function jsonOf(trial: RfsTrialProto | undefined): string {
  const state = trial === undefined ? 'none' : trial.finalizedMs === undefined ? 'running' : 'finalized';
  return JSON.stringify({ state, ...trial });
}
