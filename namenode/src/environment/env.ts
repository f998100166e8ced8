import type { Config, OptionTable } from '@rfs/base/config';
import type { Clock, Disk, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Tracer } from '@rfs/base/tracing';
import type { DaemonCertificates } from '@rfs/protocol/http';
import type { Credentials } from '@rfs/protocol/rpc';
import type { Defer } from '../consensus/replicator/index.js';
import type { RemoteStoreDriver } from '../store/index.js';

/** The environment of a namenode: clock, disk and the rest of the outside world. */
export interface NamenodeEnv {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly log: Logger;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
  readonly defer: Defer;
  /** The superuser and owner of the root: the user of this process or, after login, of its Kerberos principal. */
  readonly user: string;
  /** Set at the start, from the keytab and the certificate. */
  readonly credentials?: Credentials | undefined;
  readonly certificates?: DaemonCertificates;
  /**
   * Reads the configuration again from its sources, for settings that can be refreshed. Throws ConfigError if it is
   * invalid.
   */
  readonly reread: () => Config;
  /** Called when this node becomes the leader or steps down. */
  readonly roleChanged?: () => void;
  /** Restarts the timeout after which a stopping process is terminated. */
  readonly extendStop?: () => void;
  /** Called when the node cannot continue and the process must exit. */
  readonly fatal: (error: Error) => void;
  /** The settings of optional features, for the pages that show the configuration. */
  readonly featureSettings?: OptionTable;
  /** Undefined in a build without remote stores. */
  readonly storeDriver?: RemoteStoreDriver | undefined;
}

/** What a command needs that works on the directories of a stopped namenode. */
export type OfflineCommandEnv = Pick<
  NamenodeEnv,
  'clock' | 'random' | 'disk' | 'log' | 'user' | 'fatal' | 'storeDriver'
>;
