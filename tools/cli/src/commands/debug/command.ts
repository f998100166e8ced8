import type { CommandContext } from '../../contract/index.js';
import type { GenericOptions } from '../../hadoop/index.js';

/** One command of `rfs debug`. */
export interface DebugSubcommand {
  readonly usage: string;
  readonly help: string;
  /** Returns the exit code. Throws UsageError and errors of the system about files. */
  run(args: readonly string[], context: CommandContext & { readonly generic: GenericOptions }): Promise<number>;
}
