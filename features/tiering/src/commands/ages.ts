import { types } from '@rfs/base/config';
import { VerbArgumentError } from '@rfs/cli/commands/dfsadmin';

/** The value of an option such as `-after 30d`, in ms. Throws Mistake. */
export function parseAge(option: string, text: string): number {
  // A unit is required, because a bare number is ambiguous.
  const ageMs = /[a-z]$/.test(text) ? types.durationSetting('ms').parse(text) : undefined;
  if (ageMs === undefined)
    throw new VerbArgumentError(`${option} needs a duration with a unit, such as 30d or 12h, not ${text}.`);
  return ageMs;
}
