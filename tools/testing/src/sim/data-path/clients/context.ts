import type { Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { DfsClient } from '@rfs/client/dfs';
import type { SimProcess } from '../../world/process.js';
import type { Ledger } from '../checks/ledger.js';
import type { ProgressChecker } from '../checks/progress.js';
import type { SimThreadNetwork } from '../machines/sockets.js';
import type { DataPathWorld } from '../world.js';

/** What all clients of a run share. */
export interface ClientEnvironment {
  readonly world: DataPathWorld;
  readonly ledger: Ledger;
  readonly progress: ProgressChecker;
}

/** What a job has of the client that runs it. */
export interface ClientContext extends ClientEnvironment {
  readonly process: SimProcess;
  readonly network: SimThreadNetwork;
  readonly dfs: DfsClient;
  readonly random: Random;
  readonly log: Logger;
  /** Aborted when the client is to finish its job and exit. */
  readonly ending: AbortSignal;
  /** Resolves to the error of `work`, unless that shows a bug. */
  attempt(work: Promise<unknown>): Promise<Error | undefined>;
}
