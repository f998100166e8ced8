import { isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { DelegationTokenRegistry } from '../clients/index.js';
import type { Nameservice } from '../generated/mounts.js';
import type { StateMachine } from '../namespace/index.js';
import { runTask } from '../runtime/index.js';
import { type NameserviceLeaderCache, unreachableNameserviceRefusal } from './links/index.js';

/** Only the root group has delegation tokens, S3 keys and revocations. The other nameservices query its leader. */
export function rootGroupTokenRegistry(
  machine: StateMachine,
  leaders: NameserviceLeaderCache,
): DelegationTokenRegistry {
  return {
    get isElsewhere() {
      return (machine.federation?.self ?? ROOT_GROUP) > ROOT_GROUP;
    },
    expiryOf: (token, done) => {
      const root = machine.federation?.table.nameservices[ROOT_GROUP] as Nameservice;
      runTask(leaders.call(root, 'tokenExpiry', token), (response) =>
        done(isFailure(response) ? unreachableNameserviceRefusal(root.name, response) : response.expiryMs),
      );
    },
  };
}
