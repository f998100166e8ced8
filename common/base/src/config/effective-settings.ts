import type { Config } from './config.js';
import type { OptionTable } from './option.js';

/** One setting with its present value. */
export interface EffectiveSetting {
  readonly name: string;
  readonly value: string | null;
  readonly default: string | null;
  /** A file, a flag, an environment variable, or "default". */
  readonly source: string;
  readonly meaning: string;
}

/** All public settings of the table, and all others that are configured, sorted by name. */
export function listEffectiveSettings(config: Config, table: OptionTable): EffectiveSetting[] {
  const options = Object.values(table).filter(({ internal }) => !internal);
  const known = options.map((option) => ({
    name: option.key,
    value: config.redacted(option.key) ?? null,
    default: option.defaultText ?? null,
    source: config.sourceOf(option),
    meaning: option.help,
  }));
  const others = config
    .explicitKeys()
    .filter((name) => !options.some(({ key }) => key === name))
    .map((name) => ({
      name,
      value: config.redacted(name) ?? null,
      default: null,
      source: config.sourceOf({ key: name }),
      meaning: '',
    }));
  return [...known, ...others].sort((a, b) => (a.name < b.name ? -1 : 1));
}
