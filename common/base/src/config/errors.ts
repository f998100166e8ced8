import { redactUrlPassword } from './secrets.js';

/** One reason why a configuration cannot be used. */
export interface ConfigProblem {
  /** Empty when a whole file or directory cannot be used. */
  readonly key: string;
  readonly value: string;
  /** Where the value was set: a file, a flag, an environment variable or the defaults. */
  readonly source: string;
  /** What a correct value would be. Without a key, what is wrong with the source. */
  readonly expected: string;
}

/** A configuration that the process cannot start with. The message names every wrong key with its value and source. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly problems: readonly ConfigProblem[];

  constructor(problems: readonly ConfigProblem[]) {
    super(
      problems
        .map(({ key, value, source, expected }) =>
          key === '' ? `${source}: ${expected}` : `${key} = "${redactUrlPassword(value)}" (${source}): ${expected}`,
        )
        .join('\n'),
    );
    this.problems = problems;
  }

  /** A whole file or directory cannot be used. */
  static ofSource(source: string, wrong: string): ConfigError {
    return new ConfigError([{ key: '', value: '', source, expected: wrong }]);
  }
}
