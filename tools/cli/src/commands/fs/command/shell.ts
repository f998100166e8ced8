import type { Clock, Random } from '@rfs/base/env';
import type { FileSystems } from '../files/registry.js';
import type { Item } from '../model/item.js';
import type { Output } from './output.js';

/** Returns the text of a configuration key; undefined when it is not set. */
export type Settings = (key: string) => string | undefined;

/** Everything that a command needs. */
export interface Shell {
  readonly out: Output;
  readonly err: Output;
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly systems: FileSystems;
  readonly settings: Settings;
  readonly clock: Clock;
  readonly random: Random;
  /** Print the response as JSON, if the command supports it. */
  readonly json: boolean;
  /** Files with temporary names. They must be deleted when the command ends. */
  readonly unfinished: Set<Item>;
  /** Called before each of these files is created. */
  readonly onTemporaryFile: (() => void) | undefined;
}
