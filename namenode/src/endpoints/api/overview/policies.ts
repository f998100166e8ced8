import { approximateDuration } from '@rfs/base/text';
import type { NamenodeStatusSnapshot } from '../../http/index.js';
import type { ClusterOverview, StatusSeverity } from '../schemas/overview.js';

/** Policies are reported as outdated after this many missed polls. Occasional failures are normal. */
const MISSED_POLLS = 3;
/** The maximum number of policies that a status message names. */
const MAX_NAMED = 5;

/** What is wrong with the access policies. */
export function accessPolicyProblems({
  policies,
  nowMs,
}: NamenodeStatusSnapshot): (readonly [kind: string, StatusSeverity, text: string])[] {
  if (policies === undefined) return [];
  const { source, intervalMs, error, inForce } = policies;
  const cause = error === undefined ? '' : ` The last attempt has failed: ${error}.`;
  if (inForce === undefined) {
    return [
      ['policies-missing', 'danger', `Only superusers are served until policies are loaded from ${source}.${cause}`],
    ];
  }
  const problems: ReturnType<typeof accessPolicyProblems> = [];
  const ageMs = nowMs - inForce.confirmedMs;
  const old = `The access policies are ${approximateDuration(ageMs)} old, and stay in effect.`;
  if (source === undefined) problems.push(['policies-unmanaged', 'warning', `${old} No policy source is configured.`]);
  else if (error !== undefined || ageMs > Math.max(60_000, MISSED_POLLS * intervalMs)) {
    problems.push(['policies-old', 'warning', old + cause]);
  }
  const { undecidable, warnings } = inForce;
  if (warnings.length > 0) {
    const named = warnings.slice(0, MAX_NAMED).join('; ');
    problems.push(['policies-ignored', 'warning', `Parts of the access policies have no effect: ${named}.`]);
  }
  if (undecidable.length > 0) {
    const more = undecidable.length > MAX_NAMED ? ` and ${undecidable.length - MAX_NAMED} more` : '';
    const named = undecidable.slice(0, MAX_NAMED).join(', ') + more;
    problems.push([
      'policies-undecidable',
      'warning',
      `rfs cannot evaluate parts of these policies, so those parts only deny: ${named}.`,
    ]);
  }
  return problems;
}

export function accessPolicyOverview({ policies, nowMs }: NamenodeStatusSnapshot): ClusterOverview['policies'] {
  if (policies?.inForce === undefined) return null;
  const { version, count, confirmedMs } = policies.inForce;
  return { version, count, ageMs: Math.max(0, nowMs - confirmedMs) };
}
