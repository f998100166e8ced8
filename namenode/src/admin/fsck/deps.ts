import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { AuditLog, ClientCallConfig, FsckRepairDeps } from '../../clients/index.js';

/** The dependencies of fsck. */
export interface FsckDeps extends FsckRepairDeps {
  readonly clock: Clock;
  readonly config: Pick<ClientCallConfig, 'corruptFilesLimit'>;
  readonly audit?: AuditLog | undefined;
  readonly poolId: () => string;
  /** Refuses while the namespace is damaged, because the block map may then lack intact blocks. */
  readonly checkState?: () => Failure | undefined;
}
