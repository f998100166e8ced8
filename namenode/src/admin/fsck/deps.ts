import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { AuditLog, ClientsConfig, RepairDeps } from '../../clients/index.js';
import type { ClientScheduler } from '../../runtime/index.js';

/** The dependencies of fsck. */
export interface FsckDeps extends RepairDeps {
  readonly scheduler: ClientScheduler;
  readonly clock: Clock;
  readonly config: Pick<ClientsConfig, 'corruptFilesLimit'>;
  readonly audit?: AuditLog | undefined;
  readonly poolId: () => string;
  /** Refuses while the namespace is damaged, because the block map may then lack intact blocks. */
  readonly checkState?: () => Failure | undefined;
}
