import type { Clock } from '@rfs/base/env';
import type { BlockManager } from '../../blocks/index.js';
import type { AuditLog, ClientsConfig } from '../../clients/index.js';
import type { StateMachine } from '../../namespace/index.js';
import type { ClientScheduler } from '../../runtime/index.js';

/** The dependencies of fsck. */
export interface FsckDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly scheduler: ClientScheduler;
  readonly clock: Clock;
  readonly config: Pick<ClientsConfig, 'corruptFilesLimit'>;
  readonly audit?: AuditLog | undefined;
  readonly poolId: () => string;
}
