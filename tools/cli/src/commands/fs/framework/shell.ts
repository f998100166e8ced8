import type { Clock, Random } from '@rfs/base/env';
import type { FileSystemRegistry } from '../filesystems/registry.js';
import type { OpenWrites } from './open-writes.js';
import type { ShellOutputStream } from './output.js';
import type { StatusLine } from './status-line.js';

/** Returns the text of a configuration key; undefined when it is not set. */
export type ConfigLookup = (key: string) => string | undefined;

/** Everything that a command needs. */
export interface FsShellContext {
  readonly out: ShellOutputStream;
  readonly err: ShellOutputStream;
  readonly status: StatusLine;
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly systems: FileSystemRegistry;
  readonly settings: ConfigLookup;
  readonly clock: Clock;
  readonly random: Random;
  /** Print the response as JSON, if the command supports it. */
  readonly json: boolean;
  readonly writes: OpenWrites;
}
