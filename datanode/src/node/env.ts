import type { Address, Config } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Tracer } from '@rfs/base/tracing';
import type { Credentials } from '@rfs/protocol/rpc';
import type { DatanodePlatform } from './platform.js';

/** The external dependencies of a datanode. */
export interface DatanodeEnv {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly platform: DatanodePlatform;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
  readonly defer: (action: () => void) => void;
  /** Reads the configuration again from its files. Throws ConfigError if it is invalid. */
  readonly reread: () => Config;
  /** The user that runs this process. With Kerberos, it is replaced at startup by the principal's short name. */
  readonly user: string;
  /** Set at startup, from the keytab and the certificate. */
  readonly credentials?: Credentials | undefined;
  /** Called when the datanode cannot continue and the process must exit. */
  readonly fatal: (error: Error) => void;
  /** The number of threads of this process for disk calls. */
  readonly threads: number;
  /**
   * Registers a function that reports whether a hung disk blocks a thread. A normal exit would wait for that thread.
   */
  readonly mayHang: (isHeld: () => boolean) => void;
  /** Shuts the process down, because an operator requested it over RPC. */
  readonly shutDown?: () => void;
  /** Where Arrow Flight is served for this datanode. */
  readonly flight?: Address | undefined;
}
