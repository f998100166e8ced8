import type { Clock } from '@rfs/base/env';
import type { Tracer } from '@rfs/base/tracing';
import type { NamenodeCalls } from '../namenodes/index.js';
import type { DatanodeDialer } from '../network/index.js';
import type { InProcessReplicas } from '../reading/index.js';
import type { ClientSettings } from '../settings/index.js';

/** The datanodes that a client prefers for its blocks. Those that cannot take a block are skipped. */
export interface ClientPlacementHints {
  /** Preferred datanodes as `host:port` of their data port, the most preferred first. */
  readonly favoredNodes?: readonly string[];
  /** Avoids this host if there are others. */
  readonly avoidLocalNode?: boolean;
  /** Ignores the location of the client, as if it were on no host of the cluster. */
  readonly ignoreLocality?: boolean;
}

/** The file that is being written, and how its blocks are sent to datanodes. */
export interface StreamerOptions {
  readonly path: string;
  readonly fileId: number;
  readonly clientName: string;
  readonly replication: number;
  readonly blockSizeBytes: number;
  readonly bytesPerChecksum: number;
  readonly lazyPersist: boolean;
  /** The datanodes sync each block to disk when it ends. */
  readonly syncBlocks: boolean;
  readonly isAppend: boolean;
  readonly placement: ClientPlacementHints;
  readonly namenodes: NamenodeCalls;
  readonly dialer: DatanodeDialer;
  readonly settings: ClientSettings;
  readonly clock: Clock;
  /** The data port of this same process, if it has one. */
  readonly localReplicas: InProcessReplicas | undefined;
  readonly tracer: Tracer | undefined;
}
