import { commandsOf } from '@rfs/cli/commands';
import type { Feature } from '@rfs/cli/contract';
import * as list from './list.js';

export const FEATURES: readonly Feature[] = Object.values(list);

/** The subcommands of the core and of the features. */
export const COMMANDS = commandsOf(FEATURES);
